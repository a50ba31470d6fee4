package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The client is also the hosts' router. It drops announcements, and keeps its entries for an hour.
 */
@Tag("links")
@Tag("long")
class DeafRouterIT {
  private static final String FINDING = "router_not_following";
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @AutoClose private final Lab lab = new Lab(LabSetup.of(2, Needs.lab()));
  private final Namespace router = lab.network().client();
  private final String owner = lab.plan().firstOwner();
  private final String heir = lab.plan().nextOwner();

  @Test
  void theRouterFollowsEachMoveAndAStaticEntryIsAFinding() {
    try (var _ = TcpServer.naming(lab.network().node(owner), owner);
        var _ = TcpServer.naming(lab.network().node(heir), heir)) {
      start();
      lab.network().onSwitch(Network.cut(owner));
      awaitServedBy(heir);
      lab.network().heal();
      awaitServedBy(owner);
      // A false finding would follow within this time.
      Patience.pause(11_000);
      assertThat(status(owner)).doesNotContain(FINDING);

      pinTo(owner);
      lab.network().onSwitch(Network.cut(owner));
      for (String ip : lab.plan().serviceIps()) {
        await(() -> status(heir).contains("does not send the packets for " + ip));
      }
      pinTo(heir);
      await(() -> !status(heir).contains(FINDING));
    }
  }

  private void start() {
    router.ip("address add fe80::1/64 dev eth0 nodad\n");
    String sysctls =
        """
        net.ipv4.conf.eth0.drop_gratuitous_arp=1
        net.ipv6.conf.eth0.drop_unsolicited_na=1
        net.ipv4.neigh.eth0.base_reachable_time_ms=3600000
        net.ipv6.neigh.eth0.base_reachable_time_ms=3600000
        net.ipv4.neigh.eth0.delay_first_probe_time=3600
        net.ipv6.neigh.eth0.delay_first_probe_time=3600
        """;
    Command.run(router.command(List.of("sysctl", "-p-")), sysctls);
    for (String node : lab.plan().nodes()) {
      lab.network()
          .node(node)
          .ip(
              "route add default via %s%nroute add ::/0 via fe80::1 dev eth0%n"
                  .formatted(Plan.CLIENT_IPV4));
    }
    lab.startSpeakers();
    Steadiness.await(lab);
  }

  private void pinTo(String node) {
    for (String ip : lab.plan().serviceIps()) {
      router.ip(
          "neighbour replace %s lladdr %s dev eth0 nud permanent%n"
              .formatted(ip, Plan.macOf(node)));
    }
  }

  private void awaitServedBy(String node) {
    for (String ip : lab.plan().serviceIps()) {
      long since = System.nanoTime();
      try (var client = new RequestClient(router, ip)) {
        await(
            () ->
                client.since(since).stream()
                    .flatMap(it -> it.answer().stream())
                    .anyMatch(it -> it.node().equals(node)));
      }
    }
  }

  private String status(String node) {
    Patience.pause(200);
    return Ledger.page(lab, node, "/status");
  }

  private void await(BooleanSupplier reached) {
    Patience.await("the router's state", LIMIT, reached, () -> Steadiness.describe(lab));
  }
}
