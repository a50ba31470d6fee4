package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.core.Effect.SetAddresses;
import dev.starling.core.announce.address.CardAddress;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.speaker.announce.address.AddressWorker;
import dev.starling.speaker.app.SpeakerFeatures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The source that a real kernel selects beside IPs with {@code address: link}, without speakers.
 */
@Tag("links")
@Tag("light")
class CardSourceIT {
  private static final String SETTINGS =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]
      services: [{name: web, ips: [192.0.2.100], address: link}]
      """;

  private final Lab lab = new Lab(LabSetup.of(2, Needs.lab()));
  private final Namespace host = lab.network().node("n1");

  /** The worker's thread inherits the namespace of the thread that starts it. */
  private final AddressWorker worker =
      host.call(
          () ->
              new AddressWorker(
                  settings(), _ -> {}, () -> false, Map::of, SpeakerFeatures::followers));

  private static SpeakerSettings settings() {
    byte[] text = SETTINGS.getBytes(StandardCharsets.UTF_8);
    return Objects.requireNonNull(ConfigFile.read(text, Surroundings.named("n1")).config());
  }

  @AfterEach
  void close() throws InterruptedException {
    worker.close(System.nanoTime());
    lab.close();
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2., 24, 24, del, 198.51.100.1",
    "192.0.2., 24, 24, flush, 198.51.100.1",
    "192.0.2., 24, 23, del, 198.51.100.1",
    "2001:db8::, 64, 64, del, 2001:db8:1::1",
    "2001:db8::, 64, 128, flush, 2001:db8:1::1"
  })
  void theHostsOwnAddressIsTheSourceAgainAfterItWasReplaced(
      String net, int ownLength, int length, String removal, String far) {
    String own = net + "11/" + ownLength;
    List<String> ips = List.of(net + "100", net + "101");
    SetAddresses wish = wish(ips, length);
    BooleanSupplier onTheCard = () -> ips.stream().allMatch(sh("ip address show card")::contains);
    sh("ip link add card up type veth peer name far; ip link set far up");
    sh("ip address add " + own + " dev card nodad");
    worker.begin();
    await("the IPs are on the card", wish, onTheCard);

    sh("ip address " + (removal.equals("del") ? "del " + own : "flush scope global") + " dev card");
    await(
        "the IPs are the card's only and preferred addresses",
        wish,
        () -> onTheCard.getAsBoolean() && !sh("ip address show card").contains("deprecated"));
    sh("ip route add " + net + "77 dev card src " + ips.getFirst());
    sh("echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries");
    sh("ip address add " + own + " dev card nodad; ip route add " + far + " via " + net + "1");

    await(
        "the host's own address is the source",
        wish,
        () ->
            isSource(net + "11", net + "102")
                && isSource(net + "11", far)
                && onTheCard.getAsBoolean()
                && !sh("ip address show lo").contains(net));
    assertThat(isSource(ips.getFirst(), net + "77")).as("an operator's route stays").isTrue();
    assertThat(worker.errors()).isZero();
  }

  private static SetAddresses wish(List<String> ips, int prefixLength) {
    SortedMap<ServiceIp, String> services = new TreeMap<>();
    Map<ServiceIp, CardAddress> cards = new HashMap<>();
    var card = new CardAddress(prefixLength, Set.of("card"), ServiceIp.of("192.0.2.11"));
    for (String ip : ips) {
      services.put(ServiceIp.of(ip), "web");
      cards.put(ServiceIp.of(ip), card);
    }
    var wanted = new TreeSet<>(services.keySet());
    return new SetAddresses(1, services, wanted, new TreeSet<>(), 200, cards, FeatureValues.NONE);
  }

  /** Repeats the request meanwhile, as the core does. */
  private void await(String what, SetAddresses wish, BooleanSupplier condition) {
    Patience.await(
        what,
        Duration.ofSeconds(15),
        () -> {
          worker.apply(wish);
          return condition.getAsBoolean();
        },
        () -> sh("ip address; ip route; ip -6 route"));
  }

  private boolean isSource(String source, String destination) {
    return sh("ip route get " + destination).contains("src " + source + " ");
  }

  private String sh(String script) {
    return Command.run(host.command(List.of("sh", "-ec", script)));
  }
}
