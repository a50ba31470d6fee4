package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import dev.starling.membership.StallPolicy;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * This member's lease: the time until which its observers cannot have had it evicted for silence.
 *
 * <p><b>One observer.</b> This member sends an acknowledgement at time t on its own clock. A later
 * heartbeat of the observer returns that number, and so confirms that it arrived. It arrived after
 * t, and the observer counts its timeout from the arrival. The observer therefore sends no alert
 * before t + timeout. No clocks are compared, and delay or loss only shortens the lease.
 *
 * <p><b>Late reading.</b> An observer may read an acknowledgement long after its arrival. It
 * confirms only what it has read, and counts from a time between the arrival and the reading, which
 * is also after t. An acknowledgement that it has not read may let it alert, but renews no lease. A
 * confirmation that this member reads late still names t. So late reading only shortens the lease,
 * provided that no arrival is dated too early ({@link Detector#receivedRoutine}).
 *
 * <p><b>All observers.</b> A suspicion needs alerts from H of the k observers, where H is more than
 * half. While k-H+1 of them cannot have timed out, fewer than H can alert. The lease ends a margin
 * before that stops being true: with four observers, at the second newest t + timeout - margin. An
 * observer whose earlier alert may still count marks its heartbeats as accusing, and is left out.
 *
 * <p><b>Stalled observers.</b> A stalled observer confirms nothing, but stays in the view. While
 * its kernel answers our probes, ours would answer its probes, so it sends no alert before the
 * stall grace has passed. Its kernel's replies therefore renew the lease during that time. They are
 * not authenticated, and a firewall may pass them in one direction only, so a unique IP does not
 * rely on them ({@link StallPolicy#sealedLease}).
 *
 * <p><b>After an eviction.</b> An observer may install the merged view before this member, which
 * still has its old view and its old IPs. That observer starts again without an acknowledgement. It
 * then confirms nothing until this member has a new view too.
 *
 * <p><b>Not covered.</b> In a partition, a member that reaches neither us nor our observers counts
 * them as alerting ({@link Alerts#count}), while they still renew our lease. Each side then serves
 * its own clients; {@link QuorumLease} prevents that for a unique IP. A crash hint does not wait
 * for the lease either.
 */
final class Lease {
  /** Acknowledgements remembered for each observer: far more than can be in transit. */
  private static final int REMEMBERED = 16;

  /** How long this member awaits a view that an observer seems to have. */
  private static final int VIEW_TIMEOUTS = 10;

  private final DetectorSettings settings;
  private final SortedMap<MemberId, Observer> observers = new TreeMap<>();

  /** The values of {@link #observers}. Each heartbeat walks them, and a map's iterator is slow. */
  private Observer[] all = {};

  private StallPolicy policy = StallPolicy.OFF;

  Lease(DetectorSettings settings) {
    this.settings = settings;
  }

  void policy(StallPolicy next) {
    policy = next;
  }

  /** The kernel of a silent observer has replied to a probe that was sent at {@code sentNanos}. */
  void kernelAnswered(MemberId observer, long sentNanos) {
    Observer known = observers.get(observer);
    if (known != null) {
      // The observer's timeout runs from its last probe of our kernel, up to an interval earlier.
      known.kernelNanos = sentNanos - settings.intervalNanos();
    }
  }

  /** Withdraws the extension that the replies of this observer's kernel have given. */
  void forgetKernel(MemberId observer) {
    Observer known = observers.get(observer);
    if (known != null) {
      known.kernelNanos = known.confirmedNanos;
    }
  }

  /** How much longer a stalled observer supports our lease because its kernel still replies. */
  private long extensionNanos(Observer observer) {
    long mostNanos = policy.sealedLease() ? 0 : policy.graceNanos() - settings.timeoutNanos();
    return Math.max(0, Math.min(observer.kernelNanos - observer.confirmedNanos, mostNanos));
  }

  /**
   * Replaces the observers. One that stays keeps what it has confirmed. A new one may have
   * installed the view and started its timeout before we did, so it counts for two intervals only,
   * and not at all if the lease has expired.
   */
  void observedBy(SortedSet<MemberId> next, long nowNanos) {
    long until = untilNanos(nowNanos);
    boolean valid = until == Long.MAX_VALUE || until - nowNanos > 0;
    boolean pairs = observers.isEmpty() && next.size() == 1;
    observers.keySet().retainAll(next);
    observers.values().forEach(Observer::viewInstalled);
    long startNanos = nowNanos - validNanos() + (valid ? 2 * settings.intervalNanos() : 0);
    next.forEach(id -> observers.computeIfAbsent(id, _ -> new Observer(startNanos)));
    observers.values().forEach(each -> each.joinsLoneMember = pairs);
    all = observers.values().toArray(Observer[]::new);
  }

  /**
   * Treats the first peer of a lone member as stalled until it confirms the lease, because a cold
   * JVM is slow. An eviction would only leave both alone again. A pause of this member still ends
   * the lease.
   *
   * @return whether the lease may have changed
   */
  boolean awaitFirstPeer(long nowNanos) {
    boolean awaits =
        all.length > 0 && all[0].joinsLoneMember && untilNanos(nowNanos) - nowNanos > 0;
    if (awaits) {
      kernelAnswered(observers.firstKey(), nowNanos);
    }
    return awaits;
  }

  /** Records when we acknowledged the heartbeat {@code number} of {@code observer}. Ignores 0. */
  void acknowledged(MemberId observer, long number, long nowNanos) {
    Observer known = observers.get(observer);
    if (known != null && number != 0) {
      known.remember(number, nowNanos);
    }
  }

  /** Handles a heartbeat of {@code observer}, which confirms one of our acknowledgements. */
  void confirmed(MemberId observer, Signal.Probe probe, long nowNanos) {
    Observer known = observers.get(observer);
    if (known != null) {
      if (known.startsAnew(probe) && nowNanos - known.confirmedNanos > validNanos()) {
        known.viewDueNanos = nowNanos + VIEW_TIMEOUTS * settings.timeoutNanos();
      }
      known.heartbeatReceived(probe, nowNanos);
    }
  }

  /** When the lease ends, or ended; {@link Long#MAX_VALUE} without observers. */
  long untilNanos(long nowNanos) {
    if (all.length == 0) {
      return Long.MAX_VALUE;
    }
    int needed = all.length - ObserverRings.quorum(all.length) + 1;
    // Sorts ages and not times, because the clock may be negative and may wrap.
    long[] ages = new long[all.length];
    int confirming = 0;
    for (Observer observer : all) {
      if (!observer.accusing) {
        ages[confirming++] = nowNanos - observer.confirmedNanos - extensionNanos(observer);
      }
    }
    if (confirming < needed) {
      return nowNanos - 1;
    }
    Arrays.sort(ages, 0, confirming);
    return nowNanos - ages[needed - 1] + validNanos();
  }

  /** Whether the lease rests on an acknowledgement from well before the last round. */
  boolean isAgeing(long nowNanos) {
    return all.length > 0
        && untilNanos(nowNanos) - nowNanos < validNanos() - 8 * settings.intervalNanos() / 5;
  }

  private long validNanos() {
    return settings.timeoutNanos() - settings.marginNanos();
  }

  /** When we sent each acknowledgement to one observer, and the newest that it has confirmed. */
  private static final class Observer {
    private final long[] numbers = new long[REMEMBERED];
    private final long[] sentNanos = new long[REMEMBERED];
    private long confirmedNanos;
    private long kernelNanos;
    private boolean accusing;
    private boolean joinsLoneMember;
    private long lastProbe;
    private boolean hadAck;
    private @Nullable Long viewDueNanos;

    Observer(long confirmedNanos) {
      this.confirmedNanos = confirmedNanos;
      kernelNanos = confirmedNanos;
    }

    void viewInstalled() {
      hadAck = false;
      viewDueNanos = null;
    }

    boolean startsAnew(Signal.Probe probe) {
      return hadAck && probe.lastAck() == 0 && probe.number() > lastProbe;
    }

    void remember(long number, long nowNanos) {
      int slot = slot(number);
      // A duplicated heartbeat is acknowledged twice; the earlier time is the safe one.
      if (numbers[slot] != number) {
        numbers[slot] = number;
        sentNanos[slot] = nowNanos;
      }
    }

    /* Records what a heartbeat confirms. Ignores one that a later heartbeat has overtaken. */
    void heartbeatReceived(Signal.Probe probe, long nowNanos) {
      if (probe.number() > lastProbe) {
        lastProbe = probe.number();
        accusing = probe.accusing();
        hadAck = probe.lastAck() != 0;
        if (viewDueNanos == null || nowNanos - viewDueNanos >= 0) {
          confirm(probe.lastAck());
        }
      }
    }

    private void confirm(long number) {
      int slot = slot(number);
      if (number != 0 && numbers[slot] == number && sentNanos[slot] - confirmedNanos > 0) {
        confirmedNanos = sentNanos[slot];
        joinsLoneMember = false;
      }
    }

    private static int slot(long number) {
      return (int) Long.remainderUnsigned(number, REMEMBERED);
    }
  }
}
