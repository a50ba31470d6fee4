package dev.starling.speaker.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.election.Eligibility;
import dev.starling.membership.Peer;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.FilePlan;
import dev.starling.settings.plan.PlanTargets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class FilePlanSourceTest {
  private final List<Object> calls = new ArrayList<>();
  private final PlanSource source =
      new FilePlanSource(
          Configs.extended(Configs.THREE),
          new PlanTargets(calls::add, calls::add, () -> calls.add("join")));

  @Test
  void theStartJoinsAndPostsThePlan() {
    source.start();

    Event.PlanChanged change = FilePlan.of(Configs.extended(Configs.THREE), Peering.NONE);
    assertThat(calls).containsExactly("join", change);
    assertThat(change.plan().expected()).containsExactly("n1", "n2", "n3");
    assertThat(change.linkPolicy().reservesHostAddresses()).isFalse();
    assertThat(change.linkPolicy().speakers())
        .extracting(InetAddress::getHostAddress)
        .containsExactlyInAnyOrder("192.0.2.2", "192.0.2.3");
  }

  @Test
  void aChangedFileUpdatesThePeersAndThenThePlan() {
    var two = Configs.extended(Configs.THREE.replace("  - {name: n3, address: 192.0.2.3}\n", ""));

    source.reconfigure(two);

    var n2 = new Peer("n2", new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), 7946));
    assertThat(calls).containsExactly(List.of(n2), FilePlan.of(two, Peering.NONE));
  }

  @Test
  void thePolicyAndTheNodesOfAServiceReachThePlan() {
    ServicePlan web = firstService(Configs.THREE + "    nodes: [n2]\n    policy: unique\n");

    assertThat(web.unique()).isTrue();
    assertThat(web.eligibility())
        .isEqualTo(Eligibility.alike(new TreeSet<>(List.of("n2")), new TreeSet<>(List.of("eth0"))));
  }

  @Test
  void aServiceWithoutInterfacesNamesNoLinkSoThatAllNodesElectAlike() {
    ServicePlan web = firstService(Configs.THREE.replace("    interfaces: [eth0]\n", ""));

    assertThat(web.linksOf("n1")).containsExactly(ServicePlan.ANY_LINK);
  }

  private static ServicePlan firstService(String text) {
    return FilePlan.of(Configs.extended(text), Peering.NONE).plan().services().getFirst();
  }
}
