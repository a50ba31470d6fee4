package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.RoutedClients;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.doctor.Diagnosis;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.observe.TcpServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The setting {@code gateway} on hosts, behind a stateful router. */
@Tag("links")
@SuppressWarnings("NullAway.Init")
@Tag("long")
class SecondNetworkIT extends ServedCase {
  private static final String GATEWAY = "gateway: [" + RoutedClients.GATEWAYS + "]";

  private static final String FILTER = "/proc/sys/net/ipv4/conf/eth0/rp_filter";

  private final List<TcpServer> echoes = new ArrayList<>();
  private RoutedClients clients;
  private List<String> ips;

  @Override
  protected LabSetup setup() {
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .withNetworkBehind()
        .with(all -> all.onBackNetwork().with("restartGrace", "30s"));
  }

  @BeforeAll
  void addRouter() {
    clients = new RoutedClients(lab);
    ips = lab.plan().serviceIps();
    nodes.forEach(
        it -> echoes.add(TcpServer.echoing(lab.network().node(it), it, RoutedClients.PORT)));
  }

  @AfterAll
  void stopEchoes() {
    echoes.forEach(TcpServer::close);
  }

  private void configure(String more) {
    for (String node : nodes) {
      var bare = lab.files().settings(node).withoutServices();
      lab.files().configure(node, bare.withService("web", ips, "interfaces: [eth0], " + more));
      speaker(node).signal(Posix.SIGHUP);
    }
  }

  private void turnOff() {
    configure("gateway: none");
    nodes.forEach(clients::awaitNoTraces);
  }

  private void turnOn() {
    configure(GATEWAY);
    clients.awaitServed(ips, List.of(owner));
  }

  @Test
  void routedClientsAreServedOnlyWithTheSetting() {
    turnOff();
    clients.assertCutOff(ips);
    turnOn();
    assertThat(clients.traces(owner)).doesNotContain("expires");
    assertThat(
            clients.run(owner, "ip route get " + Plan.backIpv4Of(heir) + " from " + ips.getFirst()))
        .contains("dev eth1");

    clients.run(
        owner,
        "for v in -4 -6; do ip $v route flush table all proto 146;"
            + " ip $v rule flush protocol 146; done");
    clients.awaitServed(ips, List.of(owner));
    drain(owner, true);
    clients.awaitServed(ips, List.of(heir));
    turnOff();
  }

  @Test
  void theDoctorSuggestsItOnlyWhereRepliesTakeAnotherLink() {
    turnOff();
    Diagnosis without = clients.doctor(owner);
    ips.forEach(ip -> without.has("gateway", "warning", ip, "leave by eth1"));
    clients.run(owner, "ip route replace default via 10.77.0.253; ip -6 route del default");
    Diagnosis direct = clients.doctor(owner);
    clients.run(owner, "ip route replace default via 10.78.0.253; ip route add ::/0 via fd78::253");
    assertThat(direct.complaints()).noneMatch(it -> it.contains("routed clients"));
    turnOn();
    assertThat(clients.doctor(heir).complaints()).isEmpty();
  }

  @Test
  void noRequestFailsInARestartACrashOrAChangeAndAStopCleansUp() {
    turnOn();
    clients.assertServedDuring(
        ips,
        () -> {
          configure("gateway: [10.77.0.253, fe80::253]");
          for (int signal : List.of(Posix.SIGUSR1, Posix.SIGKILL)) {
            restart(owner, signal);
            Steadiness.await(lab);
          }
        });
    assertThat(clients.traces(owner)).contains("fe80::253").doesNotContain("fd77::1:253");
    speaker(owner).end(Posix.SIGTERM);
    clients.awaitNoTraces(owner);
  }

  @Test
  void theRoutesReturnWithTheirLinkAndServeAContainer() {
    turnOn();
    clients.run(owner, "ip link set eth0 down");
    clients.awaitServed(ips, List.of(heir));
    restoreAddresses(owner);
    clients.awaitServed(ips, List.of(owner));

    Namespace box = clients.attachTo(lab.network().node(owner), "box", "10.80.0.", "fd80::");
    clients.awaitServed(box, ips, List.of(owner));
    echoes.add(TcpServer.echoing(box, "box", RoutedClients.PORT));
    clients.run(
        owner,
        "nft 'table inet box { chain in { type nat hook prerouting priority -100;"
            + " tcp dport %s dnat ip6 to fd80::2; tcp dport %1$s dnat ip to 10.80.0.2; };"
                .formatted(RoutedClients.PORT)
            // The reverse-path filters of Red Hat's family.
            + " chain wall { type filter hook prerouting priority 10; meta l4proto tcp fib saddr . mark . iif oif missing drop; }; }';"
            + " echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter; echo 1 >"
            + FILTER);
    try {
      clients.awaitServed(ips, List.of("box"));
      clients.run(owner, "rules=$(nft list ruleset); echo \"$rules\" | unshare --net nft -f -");
      turnOff();
      assertThat(clients.run(owner, "cat " + FILTER)).isEqualTo("1");
    } finally {
      clients.run(owner, "nft delete table inet box; echo 0 >" + FILTER);
    }
  }

  @Test
  void balancedNodesReplyAndADrainOutlastsItsSpeaker() {
    configure(GATEWAY + ", address: none, balance: true");
    clients.awaitServed(ips, nodes);
    try (var streams = StreamClient.echoed(clients.far(), ips, RoutedClients.PORT, 24)) {
      speaker(owner).end(Posix.SIGTERM);
      speaker(owner).awaitEnd(EXIT_LIMIT);
      assertThat(streams.finish())
          .anyMatch(it -> it.node().equals(owner))
          .noneMatch(StreamClient.Fate::broken);
    }
    clients.run(owner, Needs.home().resolve("bin/starling") + " cleanup");
    assertThat(clients.traces(owner)).isEmpty();
    startIfEnded(owner);
    clients.awaitServed(ips, nodes);
    turnOff();
  }

  @Test
  void theStatusNamesAWrongGatewayAndAMissingCapability() {
    configure("gateway: 10.99.0.1");
    assertThat(awaitProblem(heir, "gateway_unreachable")).contains("10.99.0.1", "on no link");
    Map.of(
            "10.77.0.99",
            "not answer on eth0",
            "10.78.0.253",
            "is on eth1, and not",
            Plan.ipv4Of(owner),
            "an address of this node")
        .forEach(
            (gateway, cause) -> {
              configure("gateway: " + gateway);
              Awaitility.await()
                  .atMost(Duration.ofSeconds(30))
                  .until(() -> problem(owner, "gateway_unreachable").orElse("").contains(cause));
              assertThat(
                      clients.run(
                          heir, Needs.home().resolve("bin/starling") + " why " + ips.getFirst()))
                  .contains("Routed clients may get no reply from " + owner);
            });
    turnOn();

    Path program = Needs.home().resolve("bin/starling");
    Path weak =
        lab.files()
            .write(
                heir,
                "weak",
                "#!/bin/sh\nexec setpriv --bounding-set=-net_admin " + program + " \"$@\"\n");
    assertThat(weak.toFile().setExecutable(true)).isTrue();
    replaceHeir(weak);
    assertThat(awaitProblem(heir, "gateway_rules_refused")).contains("CAP_NET_ADMIN");
    replaceHeir(program);
    assertThat(problem(heir, "gateway_rules_refused")).isEmpty();
  }

  private void replaceHeir(Path launcher) {
    speaker(heir).end(Posix.SIGTERM);
    speaker(heir).awaitEnd(EXIT_LIMIT);
    speaker(heir).startAgain(launcher);
    Steadiness.await(lab);
  }
}
