package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Set;

/**
 * Leaves the forwarding rules of this host's previous speaker in force while they know more than
 * the new speaker does. This concerns IPs that several nodes serve at once.
 *
 * <p>Suppose that n1, n2 and n3 all have connections to such an IP, and all three speakers restart
 * without their stored files. n1's starts first. No peer can tell it of the other holders, so it
 * would compute no rule, and n1 would reset the connections whose packets need the ring. But the
 * old rules in its kernel still lead to n2 and n3. They therefore stay until the peers are back,
 * for 8 s at most, or until this node needs a rule that they lack. See {@code
 * BalanceSimTest.aRestartOfAnySpeakersMovesNoBucket}.
 */
public final class InheritedRing {
  /** It ends before a flow divider stops waiting for the path probes, which need new rules. */
  private static final long WAIT_NANOS = 8_000_000_000L;

  private Set<ServiceIp> ips = Set.of();
  private long untilNanos = Instants.NEVER;

  /** Takes the IPs whose rules the previous speaker has left. */
  public void inherit(Set<ServiceIp> found) {
    ips = found;
  }

  public boolean has(KeptIp ip) {
    return ips.contains(ip.ip());
  }

  /**
   * Gives the old rules up for good, unless they are still the best that this host has.
   *
   * @param joining the IPs that need a rule from now on
   * @param awaitsPeers whether this speaker knows nothing of some other node
   */
  public void review(Set<ServiceIp> joining, boolean awaitsPeers, long nowNanos) {
    untilNanos = Instants.earlier(untilNanos, nowNanos + WAIT_NANOS);
    if (ips.isEmpty()
        || !awaitsPeers
        || !ips.containsAll(joining)
        || Instants.hasCome(untilNanos, nowNanos)) {
      ips = Set.of();
      untilNanos = Instants.NEVER;
    }
  }

  /** Whether the old rules stay in force, so that this speaker sends none of its own. */
  public boolean stays() {
    return !ips.isEmpty();
  }

  public long deadlineNanos() {
    return untilNanos;
  }
}
