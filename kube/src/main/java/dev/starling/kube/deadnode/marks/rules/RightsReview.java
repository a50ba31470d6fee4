package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.deadnode.hosts.Timer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Asks the API server whether this speaker may mark Pods as not ready, so that a missing RBAC
 * permission is reported before a node dies.
 *
 * <p>An operator annotates a Service in the namespace {@code shop}, and forgets the RoleBinding
 * there. Nothing is written until a node dies, so the first sign would be a refused mark during the
 * outage. The leader therefore asks when the namespaces change, and every five minutes. After a
 * denial it asks every 10 s, so that the problem ends soon after the repair. An admission policy
 * may still refuse a mark, and that refusal is kept for ten minutes.
 *
 * <p>{@code MarkerTest#theLeaderReportsAMissingRightUntilItIsGranted} shows it.
 */
final class RightsReview {
  private static final long PERIOD_MILLIS = 300_000;
  private static final long RETRY_MILLIS = 10_000;
  private static final long REFUSAL_MILLIS = 600_000;

  private final Timer fresh = new Timer();
  private final Timer refused = new Timer();
  private Set<String> reviewed = Set.of();
  private List<String> denied = List.of();
  private String refusal = "";
  private boolean pending;

  /** Reviews the namespaces when they change, and periodically. */
  void advance(Set<String> namespaces, long nowNanos, MarkerOutbox out) {
    denied = denied.stream().filter(namespaces::contains).toList();
    if (pending || (namespaces.equals(reviewed) && fresh.isRunning(nowNanos))) {
      return;
    }
    reviewed = namespaces;
    if (!namespaces.isEmpty()) {
      pending = true;
      out.add(new Action.Review(namespaces));
    }
  }

  /** Returns how soon the next review is due; {@link Long#MAX_VALUE} if it needs an input. */
  long millisToReview(long nowNanos) {
    return pending || reviewed.isEmpty() ? Long.MAX_VALUE : fresh.remainingMillis(nowNanos);
  }

  void reviewed(@Nullable Set<String> result, long nowNanos) {
    pending = false;
    if (result != null) {
      denied = result.stream().sorted().toList();
    }
    fresh.start(nowNanos, result != null && result.isEmpty() ? PERIOD_MILLIS : RETRY_MILLIS);
  }

  void refused(String why, long nowNanos) {
    refusal = why;
    refused.start(nowNanos, REFUSAL_MILLIS);
    fresh.stop();
  }

  List<String> denied() {
    return denied;
  }

  String refusal(long nowNanos) {
    return refused.isRunning(nowNanos) ? refusal : "";
  }
}
