package dev.starling.settings.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.model.Timers;
import dev.starling.settings.config.bgp.FrrSettings;
import dev.starling.settings.plan.FilePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BgpConfigTest {
  static final String FULL =
      """
      keyFile: key
      peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]
      prefer: [n2]
      bgp:
        localAs: 4200000001
        listenPort: 179
        fastWithdrawal: true
        announceDelay: 2s
        guardTimeout: 1s
        frr: {programs: /opt/frr, sockets: /run/frr, external: true}
        bfdProfiles:
          - {name: fast, receiveInterval: 50ms, transmitInterval: 60ms, multiplier: 4}
          - {name: odd, echo: true, echoInterval: 20ms, passive: true, minimumTtl: 250}
        peers:
          - name: tor
            nodes: [n1]
            address: 192.0.2.1
            as: 65000
            localAs: 65011
            routerId: 10.0.0.1
            port: 1179
            source: bind
            holdTime: 30s
            keepaliveTime: 5s
            connectTime: 2s
            passwordFile: tor.password
            multihop: true
            bfd: fast
            gracefulRestart: true
            dualStack: true
          - {name: tor, nodes: [n2], interface: eth1, as: internal, bfd: true}
        staticBfd: [{address: 192.0.2.2, nodes: [n1], bfd: odd}]
      services:
        - {name: flat, ips: [192.0.2.80]}
        - name: anycast
          ips: [198.51.100.1, "2001:db8::1"]
          announce: bgp
          address: owner
          checks: [{tcp: 80, onFailure: exclude}]
          bgp:
            peers: [tor]
            communities: [65000:1, "65000:1:2", no-export]
            localPref: 200
            aggregationLength: 24
            aggregationLengthV6: 64
        - {name: single, ips: [203.0.113.1], announce: [bgp], bgp: {ownerOnly: true}, nodes: [n2]}
        - {name: both, ips: [192.0.2.81], announce: [l2, static]}
      """;

  private static SpeakerSettings read(String yaml, String node, @Nullable String sockets) {
    var reading =
        ConfigFile.read(yaml.getBytes(UTF_8), new Surroundings(node, null, "own"), sockets);
    return Objects.requireNonNull(reading.config(), reading.faults().toString());
  }

  @Test
  void eachNodeTakesItsPartOfOneFile() {
    BgpSettings first = read(FULL, "n1", null).bgp();
    BgpSettings second = read(FULL, "n2", null).bgp();

    assertThat(first.peers().stream().map(PeerCandidate::neighbor))
        .containsExactly(
            new Neighbor(
                "tor",
                new PeerAddress.Ip(ServiceIp.of("192.0.2.1")),
                1179,
                new RemoteAs.Fixed(65_000),
                65_011,
                ServiceIp.of("192.0.2.11"),
                new Timers(30, 5, 2),
                null,
                true,
                true,
                true,
                new BfdProfile(50, 60, 4, false, 50, false, null)));
    assertThat(first.staticBfd().stream().map(StaticBfdPeer::profile))
        .containsExactly(new BfdProfile(300, 300, 3, true, 20, true, 250));
    assertThat(second.peers().stream().map(PeerCandidate::neighbor))
        .containsExactly(
            new Neighbor(
                "tor",
                new PeerAddress.Link("eth1"),
                179,
                RemoteAs.Dynamic.INTERNAL,
                4_200_000_001L,
                null,
                Timers.DEFAULT,
                null,
                false,
                false,
                false,
                BfdProfile.DEFAULT));
    assertThat(second.peers().getFirst().sources())
        .containsOnlyKeys("name", "nodes", "interface", "as", "localAs", "bfd");
    assertThat(second.staticBfd()).isEmpty();
  }

  @Test
  void onlyServicesWithAnOwnerAreElected() {
    Event.PlanChanged changed = FilePlan.of(read(FULL, "n1", null), Peering.NONE);

    assertThat(changed.plan().services().stream().map(each -> each.name() + each.linksOf("n2")))
        .containsExactlyInAnyOrder("flat[*]", "single[bgp/static]", "both[*]");
    assertThat(changed.placement().services()).containsKey("anycast");
    assertThat(changed.addresses()).containsOnlyKeys("anycast");
  }

  @Test
  void thePlanHasTheRoutedServices() {
    BgpPlan plan = FilePlan.of(read(FULL, "n1", null), Peering.NONE).bgp();

    assertThat(plan.peering().router().id()).isEqualTo(ServiceIp.of("10.0.0.1"));
    assertThat(plan.peering().router().listenPort()).isEqualTo(179);
    assertThat(plan.fastWithdrawal()).isTrue();
    assertThat(plan.announceDelay()).hasSeconds(2);
    assertThat(plan.services())
        .extracting(RoutedService::name)
        .containsExactly("anycast", "single", "both");
    assertThat(plan.services())
        .extracting(RoutedService::ineligible)
        .containsExactly("", "nodeNotListed", "");
    assertThat(plan.services())
        .extracting(RoutedService::gatesStaticBfd)
        .containsExactly(false, false, true);
    Advertisement anycast = plan.services().getFirst().advertisements().getFirst();
    assertThat(anycast.prefixOf(ServiceIp.of("198.51.100.1"))).hasToString("198.51.100.0/24");
    assertThat(anycast.prefixOf(ServiceIp.of("2001:db8::1"))).hasToString("2001:db8::/64");
    assertThat(anycast.export().communities())
        .hasToString("[65000:1, 65535:65281, large:65000:1:2]");
    assertThat(anycast.export().localPref()).isEqualTo(200);
  }

  @Test
  void bgpIsOnWithTheSectionOrTheVariable() {
    String cluster = "{keyFile: key, bind: 192.0.2.11, kubernetes: {}%s}";

    assertThat(read(cluster.formatted(""), "n1", null).bgp()).isEqualTo(BgpSettings.NONE);
    assertThat(read(cluster.formatted(", bgp: {}"), "n1", null).bgp().enabled()).isTrue();
    SpeakerSettings byVariable = read(cluster.formatted(""), "n1", "/run/shared");
    assertThat(byVariable.bgp().enabled()).isTrue();
    assertThat(byVariable.frr())
        .isEqualTo(new FrrSettings("/usr/lib/frr", "/run/shared", true, null));
    assertThat(read(FULL, "n1", "/run/shared").frr())
        .isEqualTo(new FrrSettings("/opt/frr", "/run/frr", true, Duration.ofSeconds(1)));
  }

  @Test
  void theExampleOfThePackageWorksWithItsBgpLines() throws IOException {
    String[] parts =
        Files.readString(Path.of("../packaging/starling.example.yaml"))
            .split("  # An IP that.*\n", 2);
    String bgp = parts[1].replaceAll("(?m)^( *)# (?!BGP)", "$1");

    assertThat(FilePlan.of(read(parts[0] + bgp, "n2", null), Peering.NONE).bgp().services())
        .extracting(RoutedService::name)
        .containsExactly("anycast");
  }

  @Test
  void peersWorkWithKubernetes() {
    String yaml =
        """
        keyFile: key
        bind: 192.0.2.11
        kubernetes: {}
        bgp.localAs: 65001
        bgp.frr.programs: /opt/frr
        bgp.peers:
          - {address: 192.0.2.1, as: 65000, nodes: [n1, n7]}
          - {address: 192.0.2.2, as: 65000, nodes: [n8]}
        """;

    assertThat(read(yaml, "n1", null).bgp().peers().stream().map(peer -> peer.neighbor().name()))
        .containsExactly("192.0.2.1");
  }
}
