package dev.starling.core.connections.ring;

import dev.starling.core.Event;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;

/**
 * Decides whether this node's own port may explain the silence of its peers. Such a node keeps its
 * rules, because routers and clients send to it again before it has rejoined the group.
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
    silence.doubt(cutOff);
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
