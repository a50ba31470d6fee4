package dev.starling.core.cluster;

import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;

/**
 * Decides when a speaker has <i>settled</i>: it knows enough about its peers to claim IPs.
 *
 * <p>Suppose that n2 starts while n1 serves. n2's first view may have only n2, so it wins every IP.
 * If it claimed them, it would disturb n1's clients, and release the IPs a moment later. So n2
 * waits until its view covers every expected node. A node may be down for good, so the wait ends
 * after the settle time. It lasts two seconds longer if n2 hears a speaker outside the view,
 * because a merge will follow.
 *
 * <p>A speaker settles again whenever its knowledge may be stale: after a lost merge, or when its
 * first link returns. It then needs no more than the descriptions of its peers. A speaker that lost
 * its lease and then got a smaller view may itself be cut off. It settles again too, and finishes
 * as soon as its witness (usually the router) answers or it has a quorum. See {@code SettlingTest}
 * and {@code ColdStartSimTest}.
 */
public final class Settling {

  private final long settleNanos;
  private boolean settled;
  private boolean begun;
  private long sinceNanos;
  private boolean outsiderHeard;
  private boolean untilConnected;
  private boolean afterMerge;
  private boolean hasSettled;
  private boolean metPeers;

  public Settling(long settleNanos) {
    this.settleNanos = settleNanos;
  }

  public boolean isSettled() {
    return settled;
  }

  /** Whether this speaker settles again only because it may be cut off. */
  public boolean awaitsOnlyConnection() {
    return !settled && untilConnected && !afterMerge;
  }

  /** Starts to settle from the beginning. */
  public void begin(long nowNanos) {
    settled = false;
    begun = true;
    sinceNanos = nowNanos;
    outsiderHeard = false;
    untilConnected = false;
    afterMerge = false;
  }

  /** Settles again, to learn what the other side of a merge owns. */
  public void beginAfterMerge(long nowNanos) {
    begin(nowNanos);
    afterMerge = hasSettled;
  }

  /** Sets whether the view has other members, and all of them have described themselves. */
  public void metPeers(boolean met) {
    metPeers = met;
  }

  /**
   * Settles again, but only until this speaker is known to be connected. A speaker that is already
   * settling continues unchanged, unless it waits for merged peers, which may be the ones that
   * left.
   */
  public void beginUntilConnected(long nowNanos) {
    if (settled) {
      begin(nowNanos);
      untilConnected = true;
    }
    peersLeft();
  }

  /** Shortens a wait for merged peers to a test of the connection. */
  public void peersLeft() {
    untilConnected |= afterMerge;
  }

  /** Extends the settle time, because a speaker outside the view may merge soon. */
  public void outsiderHeard() {
    outsiderHeard = true;
  }

  /**
   * Ends the extra wait for a merge, because the new view may include the speaker that was heard.
   * The first view starts the settle time.
   */
  public void viewInstalled(long nowNanos) {
    outsiderHeard = false;
    if (!begun) {
      begin(nowNanos);
    }
  }

  /**
   * Settles if this speaker knows enough, or the wait has ended.
   *
   * @param complete whether the view covers every expected node and all members are known
   * @param connected whether a witness or a quorum shows that this speaker is not cut off
   */
  public void update(boolean complete, boolean connected, long nowNanos) {
    boolean enough = complete || (untilConnected && connected) || (hasSettled && metPeers);
    if (!settled && begun && (enough || Instants.hasCome(endNanos(), nowNanos))) {
      settled = true;
      hasSettled = true;
    }
  }

  /** Returns when the wait ends at the latest. */
  public long deadlineNanos() {
    return settled || !begun ? Instants.NEVER : endNanos();
  }

  private long endNanos() {
    return sinceNanos + settleNanos + (outsiderHeard ? Delays.REJOIN_NANOS : 0);
  }
}
