package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings.Peer;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.plan.FilePlan;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** What must hold of a configuration file, whatever its bytes. */
public final class ConfigCheck {
  private static final int SHOWN_MAX = 1_000;

  private ConfigCheck() {}

  /**
   * A good file is read again when it is written out, and is within the limits of every setting; a
   * bad one has faults that point into it, few and short and fit for a terminal.
   */
  public static void check(byte[] bytes) {
    ConfigFile.Reading reading = ConfigFile.read(bytes, Surroundings.named("host"));
    SpeakerSettings config = reading.config();
    if (config == null) {
      assertThat(reading.faults()).isNotEmpty().hasSizeLessThanOrEqualTo(Faults.MAX_TOLD + 1);
      reading.faults().forEach(fault -> isToldWell(fault, bytes.length));
      return;
    }
    assertThat(reading.faults()).isEmpty();
    String yaml = ConfigWriter.yaml(config);
    ConfigFile.Reading again = ConfigFile.read(yaml, Surroundings.named("other"));
    assertThat(again.faults()).isEmpty();
    assertThat(ConfigWriter.yaml(Objects.requireNonNull(again.config()))).isEqualTo(yaml);
    limits(config);
    hasAPlan(config);
  }

  /** The model of FRR takes whatever the reader accepts, and the merge drops no peer of it. */
  private static void hasAPlan(SpeakerSettings config) {
    BgpPlan plan = FilePlan.of(config, Peering.NONE).bgp();
    assertThat(plan.peering().rejected()).isEmpty();
  }

  private static void isToldWell(Fault fault, int length) {
    assertThat(fault.line()).isBetween(1, length + 1);
    assertThat(fault.column()).isBetween(1, length + 1);
    String text = fault.text("f");
    assertThat(text).hasSizeLessThan(SHOWN_MAX).contains("; ");
    assertThat(text.codePoints()).noneMatch(ConfigCheck::isUnseen);
  }

  private static void limits(SpeakerSettings config) {
    isName(config.node(), 253);
    isName(config.cluster(), 64);
    assertThat(config.node() + " " + config.cluster()).doesNotContain("{{", "${");
    assertThat(config.peers())
        .noneMatch(
            peer -> peer.address().equals(new InetSocketAddress(config.bind(), config.port())));
    isUnicast(config.bind());
    assertThat(config.port()).isBetween(1, 65_535);
    assertThat(config.http().address().getPort()).isBetween(1, 65_535);
    assertThat(config.keyFile().codePoints()).isNotEmpty().noneMatch(Character::isISOControl);
    assertThat(config.settle().toMillis()).isBetween(100L, 60_000L);
    long intervalMillis = config.detection().interval().toMillis();
    long timeoutMillis = config.detection().timeout().toMillis();
    assertThat(intervalMillis).isBetween(5L, 5_000L);
    assertThat(timeoutMillis).isBetween(20L, 60_000L).isGreaterThan(3 * intervalMillis);
    assertThat(config.detection().observers()).isBetween(1, 16);
    KubernetesSection kubernetes = config.kubernetes();
    if (kubernetes == null) {
      assertThat(config.peers().isEmpty()).isEqualTo(config.oneNodeCluster());
    } else {
      assertThat(config.peers()).isEmpty();
      assertThat(config.services()).isEmpty();
      limits(kubernetes);
    }
    Set<Object> peers = new HashSet<>(List.of(config.node()));
    for (Peer peer : config.peers()) {
      isName(peer.name(), 253);
      isUnicast(peer.address().getAddress());
      assertThat(peers.add(peer.name()) && peers.add(peer.address())).isTrue();
    }
    Set<Object> given = new HashSet<>();
    for (ServiceSettings service : config.services()) {
      assertThat(service.name().getBytes(StandardCharsets.UTF_8)).hasSizeBetween(1, 253);
      assertThat(service.name().replaceAll("[\\u200c\\u200d]", "").codePoints())
          .noneMatch(ConfigCheck::isUnseen);
      assertThat(given.add(service.name())).isTrue();
      assertThat(service.ips()).isNotEmpty().allMatch(given::add);
      service.ips().forEach(ip -> isUnicast(ip.address()));
      service.interfaces().forEach(link -> isName(link, 15));
      assertThat(service.nodes() == null || peers.containsAll(service.nodes())).isTrue();
    }
    for (InetAddress witness : config.witness()) {
      isUnicast(witness);
      assertThat(given).doesNotContain(new ServiceIp(witness));
      assertThat(config.peers()).noneMatch(p -> p.address().getAddress().equals(witness));
    }
  }

  private static void limits(KubernetesSection config) {
    assertThat(config.namespace().length()).isBetween(1, 63);
    assertThat(config.metallbNamespace().length()).isBetween(1, 63);
    assertThat(config.podSelector().length()).isBetween(1, 1_000);
    assertThat(config.secret()).hasSizeLessThanOrEqualTo(253);
    config.excludeInterfaces().forEach(Pattern::compile);
    Set<String> names = new HashSet<>();
    for (KubernetesSection.Pool pool : config.pools()) {
      assertThat(names.add(pool.name())).isTrue();
      assertThat(pool.addresses()).isNotEmpty();
      pool.interfaces().forEach(link -> isName(link, 15));
    }
    Duration rotate = config.autoRotate();
    assertThat(rotate == null || rotate.toMinutes() >= 10).isTrue();
  }

  private static void isName(String name, int bytesMax) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    assertThat(bytes).hasSizeBetween(1, bytesMax);
    assertThat(new String(bytes, StandardCharsets.UTF_8)).isEqualTo(name);
    assertThat(name.codePoints())
        .noneMatch(Character::isSpaceChar)
        .noneMatch(ConfigCheck::isUnseen);
  }

  private static void isUnicast(InetAddress address) {
    assertThat(address.isAnyLocalAddress() || address.isMulticastAddress()).isFalse();
  }

  private static boolean isUnseen(int c) {
    int type = Character.getType(c);
    return type == Character.CONTROL
        || type == Character.FORMAT
        || type == Character.SURROGATE
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }
}
