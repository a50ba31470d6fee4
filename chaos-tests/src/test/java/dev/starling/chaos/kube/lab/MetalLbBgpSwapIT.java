package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.bgp.router.BgpPath;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The swap of {@code docs/guides/bgp-kubernetes.md} and the way back, with MetalLB's native BGP.
 */
@Tag("long")
@Tag("migration")
@Tag("bgp")
class MetalLbBgpSwapIT extends SwapCase {
  private static final long SIDE_BY_SIDE_MILLIS = 4_000;

  @Test
  void eachNodeChangesItsSpeakerWhileTheOthersKeepTheirRoutes() {
    Needs.routers();
    List<String> nodes = lab.plan().nodes();
    try (BgpRack rack = new BgpRack(lab, plane)) {
      rack.createObjects(MetalLb.NAMESPACE, "[]");
      cluster.addServiceToAssign(
          "routed", "SingleStack", "{metallb.io/loadBalancerIPs: " + BgpRack.IP + "}");
      metalLb.startSpeakers(lab.network(), nodes);
      long since = rack.awaitRoute(nodes);
      List<BgpPath> paths = rack.router.paths(BgpRack.IP);
      List<Long> sessions = rack.sessions();

      nodes.forEach(node -> rack.enableBgp(node, ""));
      installStarling("bgp-beside-metallb-controller");
      Patience.pause(SIDE_BY_SIDE_MILLIS);
      assertThat(rack.sessions()).as("beside MetalLB's speakers").isEqualTo(sessions);
      for (String node : nodes) {
        assertThat(Ledger.page(lab, node, "/status"))
            .contains("BGPPeer metallb-system/tor", "\"rejected\":[]");
        change(rack, node, () -> metalLb.speaker(node).stop());
      }
      // FRR sends the MED 0, which RFC 4271 ranks the same as MetalLB's missing one.
      assertThat(rack.router.paths(BgpRack.IP))
          .allSatisfy(path -> assertThat(path.med()).isIn(null, 0L))
          .usingRecursiveFieldByFieldElementComparatorIgnoringFields("med")
          .hasSameElementsAs(paths);

      for (String node : nodes) {
        change(
            rack,
            node,
            () -> {
              lab.speaker(node).end(Posix.SIGTERM);
              metalLb.speaker(node).start();
            });
      }
      assertThat(rack.router.paths(BgpRack.IP)).hasSameElementsAs(paths);
      assertThat(rack.router.table().changes(BgpRack.IP, since))
          .isNotEmpty()
          .allSatisfy(change -> assertThat(change.nextHops()).hasSizeGreaterThan(1));
    }
  }

  private void change(BgpRack rack, String node, Runnable swap) {
    String address = Plan.ipv4Of(node);
    long before = rack.router.timesEstablished(address);
    long start = System.nanoTime();
    swap.run();
    Patience.await(
        "a new session of " + node,
        BgpRack.LIMIT,
        () -> rack.router.timesEstablished(address) > before,
        () -> Steadiness.describe(lab));
    long millis = (rack.awaitRoute(lab.plan().nodes()) - start) / 1_000_000;
    SpeakersCase.tell("%s announces again %s ms after its speaker was told to end", node, millis);
  }
}
