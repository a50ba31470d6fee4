package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A node whose speaker has left the view, and whose host may still have open connections. {@link
 * PeerHolders} keeps one for each such node, and tells it what happens next.
 *
 * <p>Suppose that n1's speaker stops or crashes during a download, and n2 takes the IP over. n1's
 * kernel and server still run. If n2 forgot n1 with the view, it would reset the download. So n2
 * keeps n1's last report here, and passes packets to n1 until the drain time is over or the host is
 * found dead. See {@code RingSimTest.speakersMayStopCrashAndRestartInAnyOrder}.
 *
 * <p>At first n1 stays in the <i>ring</i>, in which each holder passes unknown packets to the next.
 * {@link RingExits} then takes it out, and it is only a <i>tail</i>, which gets the packets that no
 * member of the ring knows. The record also outlasts n1's return by a moment, because the other
 * members put n1 back into their rings at different times.
 */
public final class AbsentHolder {
  /** A host that is shut down this long after its speaker still has its clients woken. */
  private static final long REMEMBERED_NANOS = 60_000_000_000L;

  /** A dead host's IP may wait this long for its next owner, which then wakes the clients. */
  private static final long DEAD_NANOS = 10_000_000_000L;

  /** What this speaker knows of the departure. */
  enum Exit {
    /** It left while this node had no speaker, so it may have served any IP. */
    ASSUMED,
    /** A member, or this node's previous speaker, saw it leave. */
    TOLD,
    /** Its speaker was stalled, so its host answered then. */
    STALLED,
    /** It had not handled the last view. */
    BEHIND,
    /** It had handled the last view, so its rule has a tail for each earlier leaver. */
    UP_TO_DATE
  }

  private enum HostLife {
    NEVER_DEAD,
    /** It holds nothing, and {@link #suspended} has what it held. */
    DEAD,
    /** It answers again, but may have rebooted without its rules. */
    REVIVED
  }

  /** Whether the same speaker is in the view again. */
  enum Merge {
    NONE,
    AWAITS_REPORT,
    REPORTED
  }

  public final String node;
  public final HolderReport report;
  final Exit exit;
  final long sinceNanos;

  /** The keys of the IPs whose connections it may still have, with the end of each drain. */
  public final Map<Integer, Long> held = new HashMap<>();

  /** What it held when it fell silent; the cause may be this node's own port. */
  private final Map<Integer, Long> suspended = new HashMap<>();

  /** The IPs for which this node has asked to reset its connections, after its death. */
  public final Set<ServiceIp> reset = new HashSet<>();

  /** The members that have corrected the report. Two would otherwise swap theirs for ever. */
  final Set<String> correctedBy = new HashSet<>();

  private HostLife life = HostLife.NEVER_DEAD;
  private Merge merge = Merge.NONE;
  private long forgetNanos;

  // The next five are set only if this speaker saw it leave.

  private @Nullable MemberId speaker;

  /** This node's own report when the other left, for as long as that one stays in the ring. */
  private @Nullable HolderReport ownReportAtExit;

  /** Since when every member has known that it is gone. */
  long knownNanos;

  /** The wait for that ends well before the rule on its host expires. */
  long knownLimitNanos;

  /** Whether a ring may have had another absent host when it left. */
  boolean followsAnother;

  /** Whether it has merged after it had left the ring. Implies a {@link #merge}. */
  private boolean rejoining;

  /** Whether a member has been stalled since it is back, and so may lack it in the ring. */
  private boolean missed;

  /** When the wait for such a member ends. */
  private long missedLimitNanos = Instants.NEVER;

  AbsentHolder(String node, HolderReport report, Exit exit, long sinceNanos) {
    this.node = node;
    this.report = report;
    this.exit = exit;
    this.sinceNanos = sinceNanos;
    forgetNanos = sinceNanos + REMEMBERED_NANOS;
  }

  /** Records a departure that this speaker has seen, while its own report was {@code own}. */
  void seenToLeave(@Nullable MemberId member, @Nullable HolderReport own, long addressNanos) {
    speaker = member;
    ownReportAtExit = own;
    knownNanos = sinceNanos;
    // A stall has used up much of the rule's lifetime.
    knownLimitNanos =
        sinceNanos + (exit == Exit.STALLED ? 0 : Math.min(PeerWait.LIMIT_NANOS, addressNanos / 2));
  }

  /** Begins the drain of each IP that it held. Managed addresses outlast a crash only briefly. */
  void beginDrains(Collection<KeptIp> ips, long addressNanos) {
    boolean crashed = !report.stopping() && !isAssumed();
    for (KeptIp ip : ips) {
      long addressEndNanos = ip.managed() && crashed ? addressNanos : Long.MAX_VALUE;
      long untilNanos = sinceNanos + Math.min(ip.afterStopNanos(), addressEndNanos);
      if (report.holds(ip.key())) {
        held.put(ip.key(), untilNanos);
      }
      if (report.holds(ip.key()) || isAssumed()) {
        forgetNanos = Instants.later(forgetNanos, untilNanos);
      }
    }
  }

  /**
   * Follows whether the same speaker is in the view again, as after a partition. If it had left the
   * ring by then, its rules may be out of date, and it is <i>rejoining</i>.
   */
  void followMerge(Collection<MemberId> speakers, boolean reported) {
    boolean back = speakers.contains(speaker);
    rejoining = back && (isMerged() ? rejoining : ownReportAtExit == null);
    merge = !back ? Merge.NONE : reported ? Merge.REPORTED : Merge.AWAITS_REPORT;
  }

  /** Its node is ready again, and stays a tail for at most {@code waitNanos}. */
  void returned(long waitNanos, long nowNanos) {
    forgetNanos = Instants.earlier(forgetNanos, nowNanos + waitNanos);
    missedLimitNanos = Instants.earlier(missedLimitNanos, nowNanos + PeerWait.LIMIT_NANOS);
  }

  /** A member is stalled while this node is back. */
  void missedByMember() {
    missed = true;
  }

  /** Keeps it and its drains at least until then. */
  void prolong(long untilNanos) {
    forgetNanos = Instants.later(forgetNanos, untilNanos);
    held.replaceAll((_, until) -> Instants.later(until, untilNanos));
  }

  /**
   * Puts off the end of a node that has returned. Say that n1 returns while n2 is stalled. n2's
   * rule lacks n1, so its packets reach n1 only as the tail of another member. If that member
   * forgot the tail after the usual second, the ring would reset n1's connections.
   */
  void awaitStalledMembers(boolean anyStalled, long nowNanos) {
    if (missed && Instants.hasCome(forgetNanos, nowNanos)) {
      missed = anyStalled;
      forgetNanos = Instants.earlier(nowNanos + Delays.RETURNED_NANOS, missedLimitNanos);
    }
  }

  /** Whether the time has come to forget it. */
  boolean isOver(long nowNanos) {
    return Instants.hasCome(forgetNanos, nowNanos);
  }

  /**
   * Follows its host's life and the time, and returns when the next call is due. A dead host holds
   * nothing. If it answers again before its speaker is ready, its port may merely have been down,
   * so it gets its drains back.
   */
  long update(boolean dead, boolean ready, long nowNanos) {
    if (dead && !isDead()) {
      life = HostLife.DEAD;
      forgetNanos = nowNanos + DEAD_NANOS;
      suspended.putAll(held);
    } else if (!dead && isDead()) {
      life = HostLife.REVIVED;
      if (!ready) {
        held.putAll(suspended);
        forgetNanos = held.values().stream().reduce(forgetNanos, Instants::later);
      }
    }
    long rejoinedNanos = forgetNanos - Delays.SKEW_NANOS;
    rejoining &= !Instants.hasCome(rejoinedNanos, nowNanos);
    held.values().removeIf(until -> dead || Instants.hasCome(until, nowNanos));
    long next = Instants.earlier(forgetNanos, rejoining ? rejoinedNanos : Instants.NEVER);
    return held.values().stream().reduce(next, Instants::earlier);
  }

  boolean isAssumed() {
    return exit == Exit.ASSUMED;
  }

  public boolean isDead() {
    return life == HostLife.DEAD;
  }

  boolean wasDead() {
    return life != HostLife.NEVER_DEAD;
  }

  /** Whether its host has fallen silent with connections of this IP, and may yet return. */
  boolean hasSuspended(int key) {
    return isDead() && suspended.containsKey(key);
  }

  boolean isMerged() {
    return merge != Merge.NONE;
  }

  boolean awaitsReport() {
    return merge == Merge.AWAITS_REPORT;
  }

  /** Whether its rules may not know the ring yet. */
  boolean isRejoining() {
    return rejoining;
  }

  /** A host that may have lost its rules passes nothing on, so it goes to the end of the chain. */
  Ranks.Place place(int key) {
    return new Ranks.Place(
        node, report.rank(key), wasDead() ? Ranks.Presence.WAS_DEAD : Ranks.Presence.AWAY);
  }

  /**
   * Whether this report, which a member has passed on, is newer than the {@code known} one for an
   * IP: it adds the IP, or it is from a later departure and has another rank.
   */
  boolean supersedes(AbsentHolder known, int key) {
    boolean later = sinceNanos - known.sinceNanos > Delays.SKEW_NANOS;
    return report.holds(key)
        && (!known.report.holds(key) || (later && report.rank(key) != known.report.rank(key)));
  }

  /**
   * Whether its last rule leads to {@code other}, because it saw that node leave before it left
   * itself.
   */
  boolean hasTailFor(AbsentHolder other) {
    return exit == Exit.UP_TO_DATE && sinceNanos - other.sinceNanos > 0;
  }

  /** A member that has missed the notice of a stop takes it for a crash. */
  boolean mayBeInARing(long nowNanos) {
    return awaitsRingExit() || nowNanos - sinceNanos < 2 * Delays.SKEW_NANOS;
  }

  /** Whether this speaker has seen it leave, and has not taken it out of the rings yet. */
  boolean awaitsRingExit() {
    return ownReportAtExit != null;
  }

  /**
   * Whether it still belongs in the IP's ring. If this node joined that ring only after the
   * departure, the absent host's rule does not lead here.
   */
  boolean isInRing(int key) {
    return awaitsReport() || (ownReportAtExit != null && ownReportAtExit.holds(key));
  }

  /** Takes it out of the ring in due time, and returns that time until then. */
  long leaveRingAt(long skewEndNanos, long nowNanos) {
    ownReportAtExit = Instants.hasCome(skewEndNanos, nowNanos) ? null : ownReportAtExit;
    return awaitsRingExit() ? skewEndNanos : Instants.NEVER;
  }
}
