package dev.starling.speaker.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.loop.Configs;
import java.net.InetAddress;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whom a speaker asks whether its link works; its peers are 192.0.2.2 and 192.0.2.3. */
class IntentTest {
  private static final SortedSet<ServiceIp> IPS =
      new TreeSet<>(List.of(ServiceIp.of("192.0.2.80")));

  private final Intent intent = Intent.of(Configs.of(Configs.THREE));

  @Test
  void theGatewaysAreAskedButForSpeakersAndServiceIps() {
    assertThat(witnesses("192.0.2.254", "fe80::1")).containsExactly("192.0.2.254", "fe80::1");
    assertThat(witnesses("192.0.2.2", "192.0.2.254")).containsExactly("192.0.2.254");
    assertThat(witnesses("192.0.2.2")).isEmpty();
    assertThat(witnesses("192.0.2.80")).isEmpty();
  }

  @Test
  void theLinkLocalAddressOfASpeakerThatIsTheGatewayIsNotAskedEither() {
    assertThat(witnesses("192.0.2.2", "fe80::2")).isEmpty();
  }

  private List<String> witnesses(String... gateways) {
    return intent.witnesses(Stream.of(gateways).map(InetAddress::ofLiteral).toList(), IPS).stream()
        .map(address -> new ServiceIp(address).text())
        .toList();
  }
}
