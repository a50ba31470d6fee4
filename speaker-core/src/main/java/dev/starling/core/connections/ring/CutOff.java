package dev.starling.core.connections.ring;

import dev.starling.core.Event;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;

/**
 * Decides whether this node's own port may explain the silence of its peers.
 *
 * <p>Suppose that n1 loses its cable for ten seconds, while n2 and n3 have connections to an IP
 * that all three announce by BGP. To n1, both hosts look dead. If it believed that, it would remove
 * its rules. When the cable returns, the router sends to n1 again before n1 has rejoined the group,
 * and n1 would reset the connections of n2 and n3. So a node that is <i>cut off</i> takes no host
 * for dead, and remembers the absent holders for as long as that lasts. See {@code
 * RingSimTest.aNextHopThatReturnsFromAnOutageResetsNothing} and {@code
 * routed-host-regains-its-cable.txt}.
 *
 * <p>A node is cut off if no witness and no neighbour answers. It also is if it is alone, no probed
 * host answers, and its BGP sessions are all down or prove nothing: a session stays up for its hold
 * time behind a dead port, and several peers that vanish together suggest such a port.
 *
 * <p>Meanwhile the peers take n1 for dead and change their own rules. What n1 remembers is then
 * <i>outdated</i>, and it drops unknown packets until the peers have reported again ({@code
 * returning-host-awaits-reports.txt}).
 */
public final class CutOff {
  /** A BGP session notices a dead port within the usual hold time. */
  private static final long HOLD_NANOS = 90_000_000_000L;

  private final PeerHolders peers;
  private final HostSilence silence;
  private boolean isolated;
  private boolean hadSession;
  private boolean hasSession;
  private boolean cutOff;
  private boolean outdated;
  private long viewNanos;
  private long lastNanos;

  public CutOff(PeerHolders peers, HostSilence silence) {
    this.peers = peers;
    this.silence = silence;
  }

  public void subscribe(Subscriptions on) {
    on.change(
        Event.ViewInstalled.class,
        (_, now, _) -> {
          viewNanos = now;
          lastNanos = now;
        });
    on.change(
        Event.SessionsChanged.class,
        (it, _, _) -> {
          hasSession = !it.established().isEmpty();
          hadSession |= hasSession;
        });
  }

  /** Sets whether no witness and no neighbour answers, and returns whether that has changed. */
  public boolean isolate(boolean now) {
    boolean changed = now != isolated;
    isolated = now;
    return changed;
  }

  /** Spares the absent nodes while this node is cut off, and returns when to look again. */
  public long update(boolean alone, long nowNanos) {
    boolean was = cutOff;
    long lost =
        peers.absent().stream().filter(it -> !it.report.leaving() && !it.isAssumed()).count();
    boolean unproven = hasSession && lost > 1 && nowNanos - viewNanos < HOLD_NANOS;
    boolean unrouted = hadSession && !hasSession;
    cutOff = isolated || (alone && (unproven || unrouted) && !silence.anyAnswers());
    silence.doubt(cutOff, nowNanos);
    if (cutOff || was) {
      lastNanos = nowNanos;
      peers.prolong(nowNanos);
    }
    long mergedNanos = lastNanos + HostSilence.WAIT_NANOS;
    outdated |= cutOff && silence.areAllSilent();
    outdated &= (alone || peers.awaitsReports()) && !Instants.hasCome(mergedNanos, nowNanos);
    if (cutOff) {
      return unproven ? viewNanos + HOLD_NANOS : Instants.NEVER;
    }
    return outdated ? mergedNanos : Instants.NEVER;
  }

  /** Whether an absent node may be serving: this node is cut off, or a probed host answers. */
  public boolean isSeparated() {
    return cutOff || silence.anyAnswers();
  }

  /** Whether the peers have taken this host for dead, and have not reported to it since. */
  public boolean isOutdated() {
    return outdated;
  }

  /** Returns when the group has merged again after the last new view or the last outage. */
  public long rejoinedNanos() {
    return lastNanos + PeerHolders.REJOIN_NANOS;
  }
}
