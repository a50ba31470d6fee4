package dev.starling.core.ownership.damping;

import dev.starling.core.Description;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Notices that this node has lost an IP to a peer because one of its links failed.
 *
 * <p>Suppose that the service link of n1 flaps, while its speaker stays in the view by another
 * link. No peer sees n1 leave, so n1 must count the failure itself, or it would take its IPs back
 * after every flap. It counts only once the peers have acknowledged the loss, and one of them owns
 * an IP that n1 had. Each counted failure delays this node's failback, and a restart of the switch
 * must not do that to all nodes. DampingSimTest shows both.
 */
final class LinkFailures {
  /** How the links have changed since the last description. */
  enum Change {
    NONE,
    LOST,
    REGAINED
  }

  private final String node;
  private Description last = Description.UNKNOWN;
  private Map<ServiceIp, String> before = Map.of();
  private long endNanos = Instants.NEVER;

  LinkFailures(String node) {
    this.node = node;
  }

  /**
   * Takes the description that is about to be sent.
   *
   * @param needed the links that the plan names; an edit that drops a link is no failure
   * @param owners the last election
   */
  Change describe(
      Description now, Supplier<Set<String>> needed, Map<ServiceIp, String> owners, long nowNanos) {
    Description was = last;
    last = now;
    if (now.equals(was)) {
      return Change.NONE;
    }
    if (!was.lastResortFor().containsAll(now.lastResortFor())
        || was.usableLinks().stream()
            .anyMatch(link -> !now.usableLinks().contains(link) && needed.get().contains(link))) {
      if (!isOpen(nowNanos)) {
        before = owners;
        endNanos = nowNanos + Delays.GAIN_NANOS;
      }
      return Change.LOST;
    }
    if (was.usableLinks().containsAll(now.usableLinks())
        && now.lastResortFor().containsAll(was.lastResortFor())) {
      return Change.NONE;
    }
    close();
    return Change.REGAINED;
  }

  /**
   * Returns whether the last loss of a link has moved an IP, and does so once.
   *
   * @param acknowledged whether the peers know of the loss. Without that, their links may have
   *     failed too, and this node's election says nothing about theirs
   */
  boolean pollMovedIp(Map<ServiceIp, String> owners, boolean acknowledged, long nowNanos) {
    if (isOpen(nowNanos) && !acknowledged) {
      return false;
    }
    boolean moved =
        isOpen(nowNanos)
            && before.entrySet().stream()
                .filter(it -> it.getValue().equals(node))
                .anyMatch(it -> !owners.getOrDefault(it.getKey(), node).equals(node));
    close();
    return moved;
  }

  private boolean isOpen(long nowNanos) {
    return endNanos != Instants.NEVER && !Instants.hasCome(endNanos, nowNanos);
  }

  private void close() {
    before = Map.of();
    endNanos = Instants.NEVER;
  }
}
