package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** The link thread of a simulated node: it learns a plan's IPs some time after it is asked to. */
final class SimLinks {
  private static final long DELAY_MAX_NANOS = 2_000_000;

  private final Cluster cluster;
  private final SplittableRandom random;

  /** How long a configuration takes at most. */
  long delayMaxNanos = DELAY_MAX_NANOS;

  /** How long a new speaker takes to open its capture. */
  long openNanos;

  SimLinks(Cluster cluster, long seed) {
    this.cluster = cluster;
    random = new SplittableRandom(seed);
  }

  void open(SimNode node) {
    if (openNanos == 0) {
      cluster.link(node, true);
    } else {
      // The host's kernel uses the link meanwhile.
      node.linkUp = true;
      cluster.timeline.in(
          openNanos / 2, () -> cluster.whenAwake(node, () -> reportAbsentCard(node)));
      cluster.timeline.in(openNanos, () -> cluster.link(node, true));
    }
  }

  /** The link thread reports unusable links first. */
  private void reportAbsentCard(SimNode node) {
    var card =
        new LinkState("eth9", false, false, false, false, null, 0, false, 0, false, List.of());
    cluster.step(node, new Event.LinksListed(Set.of(card.name(), SimNode.LINK)));
    cluster.step(node, new Event.LinkSeen(card));
  }

  void configure(SimNode node, Effect.ConfigureLinks request) {
    Runnable confirm = () -> cluster.step(node, new Event.LinksConfigured());
    Runnable apply =
        () -> {
          node.configured.clear();
          request.plan().services().forEach(service -> node.configured.addAll(service.ips()));
        };
    long delay = 1 + random.nextLong(delayMaxNanos);
    cluster.timeline.in(delay, () -> cluster.whenAwake(node, apply));
    boolean early = cluster.sabotage == Sabotage.CONFIRM_LINKS_EARLY;
    cluster.timeline.in(early ? 0 : delay + 1, () -> cluster.whenAwake(node, confirm));
  }

  /** Fails if a node sends frames for an IP that its capture would drop. */
  void requireConfigured(SimNode node, List<ServiceIp> ips) {
    if (!node.configured.containsAll(ips)) {
      throw new AssertionError(node.name + " sends frames for an IP that its link does not know");
    }
  }
}
