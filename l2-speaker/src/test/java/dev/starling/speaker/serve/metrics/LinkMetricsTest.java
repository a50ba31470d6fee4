package dev.starling.speaker.serve.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Note;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.SpeakerStatus.LinkStatus;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.report.node.StatusAssembler;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkMetricsTest {
  private List<LinkStatus> links = List.of(usable("eth0"));
  private List<String> wanted = List.of("*");
  private Map<String, List<Subnet>> subnets = Map.of();
  private Runnable duringScrape = () -> {};
  private final SpeakerMetrics metrics =
      new SpeakerMetrics(
          () -> new StatusAssembler(status()).build(),
          () ->
              new EdgeCounters(
                  links.stream().map(it -> new EdgeCounters.Count(it.name(), "arp", 1)).toList(),
                  List.of(),
                  0,
                  Map.of(),
                  0,
                  0,
                  0,
                  subnets,
                  FeatureValues.NONE),
          SpeakerFeatures.metrics());

  @Test
  void aVanishedInterfaceLosesItsGaugesAndCounters() {
    links = List.of(usable("eth0"), usable("veth1"));
    metrics.note(new Note.LinkChanged("veth1", "new", true));
    assertThat(metrics.scrape().lines().filter(line -> line.contains("veth1"))).hasSize(5);
    links = List.of(usable("eth0"));
    metrics.note(new Note.LinkChanged("veth1", "gone", false));
    assertThat(metrics.scrape()).contains("eth0").doesNotContain("veth1");
    links = List.of(usable("eth0"), unplugged("veth1"));
    assertThat(metrics.scrape().lines())
        .contains(
            "starling_link_changes_total{link=\"veth1\"} 0.0",
            "starling_link_needed{link=\"veth1\"} 0.0");
  }

  @Test
  void interfacesThatCameAndWentDoNotBlockANewOne() {
    for (int i = 0; i < 2 * Sample.MAX_SERIES; i++) {
      metrics.note(new Note.LinkChanged("veth" + i, "new", true));
    }
    links = List.of(usable("eth9"));
    metrics.note(new Note.LinkChanged("eth9", "new", true));
    assertThat(metrics.scrape())
        .contains("starling_link_changes_total{link=\"eth9\"} 1.0")
        .doesNotContain("veth");
  }

  @Test
  void theHistoryIsBoundedWithoutScrapes() {
    LinkHistory history = new LinkHistory();
    for (int i = 0; i <= LinkHistory.MAX_LINKS; i++) {
      history.changed("veth" + i, true);
    }
    assertThat(history.names()).hasSize(LinkHistory.MAX_LINKS).doesNotContain("veth0");
  }

  @Test
  void aNoteIsCountedWithoutWaitingForARunningScrape() {
    Runnable notes =
        () -> {
          metrics.note(new Note.LinkChanged("eth1", "new", true));
          metrics.note(new Note.Suspected("n2", 1));
        };
    duringScrape = () -> CompletableFuture.runAsync(notes).orTimeout(10, TimeUnit.SECONDS).join();
    metrics.scrape();
    duringScrape = () -> {};
    links = List.of(usable("eth1"));
    assertThat(metrics.scrape().lines())
        .contains(
            "starling_link_changes_total{link=\"eth1\"} 1.0", "starling_suspicions_total 1.0");
  }

  @Test
  void aSparePortIsNotNeededUntilItHasBeenUsable() {
    links = List.of(usable("eth0"), unplugged("eth1"));
    assertThat(needed()).containsExactly("eth0");
    metrics.note(new Note.LinkChanged("eth1", "carrier", true));
    metrics.note(new Note.LinkChanged("eth1", "carrier lost", false));
    assertThat(needed()).containsExactly("eth0", "eth1");
  }

  @Test
  void aLinkInTheSubnetOfAServiceIpIsNeededFromTheStart() {
    links = List.of(usable("eth0"), unplugged("eth1"), unplugged("eth2"));
    subnets =
        Map.of(
            "eth1", List.of(new Subnet(ServiceIp.of("192.0.2.1"), 24)),
            "eth2", List.of(new Subnet(ServiceIp.of("198.51.100.1"), 24)));
    assertThat(needed()).containsExactly("eth0", "eth1");
  }

  @Test
  void everyLinkIsNeededWhileNoneIsUsable() {
    links = List.of(unplugged("eth0"), unplugged("eth1"));
    assertThat(needed()).containsExactly("eth0", "eth1");
  }

  @Test
  void aNamedLinkIsNeededUnlessItIsAnotherNodesNameForAWorkingOne() {
    links = List.of(absent("ens3"), usable("eth0"), unplugged("eth1"), unplugged("eth2"));
    wanted = List.of("ens3", "eth0", "eth1");
    assertThat(needed()).containsExactly("eth0", "eth1");
    wanted = List.of("ens3");
    assertThat(needed()).containsExactly("ens3", "eth0");
  }

  private List<String> needed() {
    return metrics
        .scrape()
        .lines()
        .filter(line -> line.startsWith("starling_link_needed{") && line.endsWith(" 1.0"))
        .map(line -> line.split("\"", -1)[1])
        .toList();
  }

  private SpeakerStatus status() {
    duringScrape.run();
    var ip =
        new SpeakerStatus.IpStatus(
            "192.0.2.80",
            "web",
            "available",
            "n1",
            true,
            true,
            null,
            List.of("n1"),
            new TreeMap<>(),
            new TreeSet<>(wanted),
            0);
    var permit = new SpeakerStatus.LeaseStatus(true, -1);
    return new SpeakerStatus(
        "n1",
        0,
        SpeakerState.ACTIVE,
        0,
        "",
        true,
        1,
        true,
        permit,
        null,
        links,
        List.of(ip),
        List.of());
  }

  private static LinkStatus usable(String name) {
    return new LinkStatus(name, true, true, true, true, null, 2, false, "");
  }

  private static LinkStatus unplugged(String name) {
    return new LinkStatus(name, true, true, false, false, null, 2, false, "");
  }

  private static LinkStatus absent(String name) {
    return new LinkStatus(name, false, false, false, false, null, 0, false, "");
  }
}
