package dev.starling.speaker.report.node;

import dev.starling.arpndp.link.Link;
import dev.starling.membership.Membership;
import dev.starling.speaker.announce.link.Port;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.loop.Loop;
import dev.starling.status.node.KubernetesStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Says why the speaker is not healthy, or not ready.
 *
 * @param overruns returns the waits that are past their deadline
 */
public record SpeakerHealth(
    Loop loop,
    PortTable ports,
    LongSupplier lastWatchNanos,
    LongSupplier lastLinkTickNanos,
    Supplier<List<String>> overruns) {

  private static final long STUCK_NANOS = 1_000_000_000L;
  private static final long WATCHER_STUCK_NANOS = 3_000_000_000L;

  /** New IPs wait for the link thread. Opening 64 captures on a starved node takes many seconds. */
  private static final long LINKS_STUCK_NANOS = 30_000_000_000L;

  /** Empty if the threads make progress, any link is captured, and no wait is overdue. */
  public List<String> whyUnhealthy(long now) {
    List<String> reasons = new ArrayList<>();
    if (now - loop.turnNanos() > STUCK_NANOS) {
      reasons.add("the event loop has been stuck for " + millis(now - loop.turnNanos()) + " ms");
    }
    if (now - lastWatchNanos.getAsLong() > WATCHER_STUCK_NANOS) {
      reasons.add("the interfaces are not watched");
    }
    long linksIdleNanos = now - lastLinkTickNanos.getAsLong();
    if (linksIdleNanos > LINKS_STUCK_NANOS) {
      reasons.add("the link thread has been stuck for " + millis(linksIdleNanos) + " ms");
    }
    for (Port port : ports.all()) {
      Link link = port.link();
      long busySince = link == null ? 0 : link.busySinceNanos();
      if (busySince != 0 && now - busySince > STUCK_NANOS) {
        reasons.add(port.name() + ": the capture is stuck on one frame");
      }
    }
    reasons.addAll(refusals());
    reasons.addAll(overruns.get());
    return reasons;
  }

  /* One of several that cannot be captured is a link less: to restart the speaker is no help. */
  private List<String> refusals() {
    List<String> refusals = new ArrayList<>();
    for (Port port : ports.all()) {
      if (port.info().canBeOpened()) {
        if (port.refusal().isEmpty()) {
          return List.of();
        }
        refusals.add(port.name() + " is not captured: " + port.refusal());
      }
    }
    return refusals;
  }

  /** Empty if the speaker has settled, and the routers have had time to learn its routes. */
  public List<String> whyNotReady(
      Supplier<String> pendingRoutes,
      Supplier<@Nullable KubernetesStatus> kubernetes,
      Membership membership) {
    if (loop.isSettled()) {
      String pending = pendingRoutes.get();
      return pending.isEmpty() ? List.of() : List.of(pending);
    }
    KubernetesStatus status = kubernetes.get();
    String cluster = status == null ? "" : status.obstacle();
    String problem = cluster.isEmpty() ? membership.status().problem() : cluster;
    return List.of(problem.isEmpty() ? "not settled yet" : problem);
  }

  private static long millis(long nanos) {
    return nanos / 1_000_000;
  }
}
