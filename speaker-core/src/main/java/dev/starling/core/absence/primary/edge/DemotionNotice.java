package dev.starling.core.absence.primary.edge;

import dev.starling.election.ServiceIp;

/**
 * The message of an echo by which an old primary confirms its demotion outside the group.
 *
 * <p>Suppose that the port of n1's heartbeats dies, and n1 demotes itself. n2 still reaches n1's
 * host on a second network, so silence cannot prove the demotion, and without a notice n2 would
 * never be promoted. n1 therefore reveals the <i>token</i> of its promotion, a random number that
 * until then only the members knew. A later promotion has another token, so a replayed notice does
 * no harm.
 */
public final class DemotionNotice {
  private DemotionNotice() {}

  /** Returns the message for one IP. Services that were promoted together share a token. */
  public static long of(long token, ServiceIp ip) {
    return token ^ ip.text().hashCode();
  }
}
