package dev.starling.core.connections.ring;

import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.connections.ring.AbsentHolder.Exit;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of the other <i>holders</i>, the nodes that may have connections to an IP.
 * It has each member's {@link HolderReport}, and an {@link AbsentHolder} with the last report of
 * each node whose speaker is gone. The forwarding rules are computed from it, so a holder that is
 * missing here has its connections reset.
 *
 * <p>Suppose that n1 drains an IP, and its speaker stops. Its host goes on serving a download, but
 * is in no view. This node learns of such a holder in one of three ways:
 *
 * <p><b>It saw n1 leave,</b> and keeps n1's last report.
 *
 * <p><b>A member tells it.</b> If n2 starts after n1 has left, or was cut off meanwhile, n3 adds
 * n1's last report to its own ({@code
 * RingSimTest.aNodeThatRejoinsLearnsOfAHolderWhoseSpeakerHasLeftMeanwhile}). In the same way n1's
 * next speaker learns what its own host holds.
 *
 * <p><b>It reads its stored file,</b> if all speakers have restarted. A peer that was running when
 * the file was written may have taken any IP since, so it is <i>assumed</i> to hold all of them
 * ({@code RingSimTest.speakersMayStopCrashAndRestartInAnyOrder}).
 *
 * <p>A speaker is <i>ready</i> once it has taken over from its predecessor. Until then its report
 * is incomplete, so its node still counts as absent, with the predecessor's report.
 */
public final class PeerHolders {
  private static final int ABSENT_MAX = 16;

  /** A node that was cut off has rejoined its peers within this time. */
  static final long REJOIN_NANOS = 5_000_000_000L;

  private final String self;
  private final MemberTable members;
  private final RingExits exits;

  private final PeerField<HolderReport> reports =
      new PeerField<>(FieldCodec.CONNECTIONS, HolderReport::decode, null);
  private final List<AbsentHolder> absent = new ArrayList<>();
  private final Map<String, MemberId> speakers = new HashMap<>();
  private final Set<MemberId> stalled = new HashSet<>();
  private @Nullable AbsentHolder predecessor;

  /** Whether a file or a peer has told this speaker of its host's past. */
  private boolean informed;

  public PeerHolders(String self, MemberTable members) {
    this.self = self;
    this.members = members;
    exits = new RingExits(members, absent);
  }

  public void subscribe(Subscriptions on) {
    on.change(Event.LeaseChanged.class, (it, _, _) -> exits.leaseChanged(it.held()));
    on.report(Event.StallChanged.class, (it, _, _) -> stallChanged(it.stall()));
  }

  /** Returns whether a holder's stall has begun or ended. */
  private boolean stallChanged(Stall stall) {
    if (!live().containsKey(members.nameOf(stall.member()))) {
      return false;
    }
    boolean changed =
        switch (stall.phase()) {
          case STALLED -> stalled.add(stall.member());
          case LATE, RESUMED, HOST_SILENT -> stalled.remove(stall.member());
          case EXPIRED, REVOKED -> false;
        };
    markMissed();
    return changed;
  }

  public boolean isAnyStalled() {
    return !stalled.isEmpty();
  }

  public SortedMap<String, HolderReport> live() {
    return reports.byNode();
  }

  /** Returns the last to leave first. */
  public List<AbsentHolder> absent() {
    return absent;
  }

  /**
   * Follows the members' descriptions.
   *
   * @param own this node's last report
   * @param addressNanos how long managed addresses outlast a speaker that did not stop
   */
  public void read(
      Collection<KeptIp> ips, @Nullable HolderReport own, long addressNanos, long nowNanos) {
    boolean starting = own == null || !own.ready();
    Map<String, HolderReport> before = live();
    reports.update(members);
    before.forEach(
        (node, report) -> {
          if (report.ready() && !isReady(node)) {
            MemberId speaker = speakers.get(node);
            var gone = new AbsentHolder(node, report, exitOf(speaker), nowNanos);
            gone.seenToLeave(speaker, own, addressNanos);
            gone.followsAnother = absent.stream().anyMatch(it -> it.mayBeInARing(nowNanos));
            remember(gone, ips, addressNanos);
          }
        });
    // A member that saw this node leave knows better what has happened since.
    boolean witnessed = starting && told().anyMatch(it -> it.node().equals(self));
    informed |= witnessed || predecessor != null;
    absent.removeIf(it -> it.isAssumed() && witnessed);
    live()
        .forEach(
            (peer, report) ->
                learnFrom(peer, report, starting, ips, nowNanos)
                    .forEach(it -> remember(it, ips, addressNanos)));
    stalled.retainAll(members.members());
    speakers.clear();
    members.others().forEach(member -> speakers.put(members.nameOf(member), member));
    for (AbsentHolder each : absent) {
      each.followMerge(speakers.values(), live().containsKey(each.node));
      if (isReady(each.node)) {
        each.returned(
            members.unconfirmed().isEmpty() ? Delays.RETURNED_NANOS : PeerWait.LIMIT_NANOS,
            nowNanos);
      }
    }
    markMissed();
  }

  /**
   * Returns how much a speaker that has just left can have known, which tells what its last rule
   * covers.
   */
  private Exit exitOf(@Nullable MemberId speaker) {
    if (stalled.contains(speaker)) {
      return Exit.STALLED;
    }
    return members.previous().unconfirmed().contains(speaker) ? Exit.BEHIND : Exit.UP_TO_DATE;
  }

  /**
   * A stalled member cannot put a node that has returned into its ring, so that node stays a tail.
   */
  private void markMissed() {
    if (isAnyStalled()) {
      absent.stream().filter(it -> isReady(it.node)).forEach(AbsentHolder::missedByMember);
    }
  }

  /**
   * Returns the absent holders of which a member knows more than this node. A starting speaker
   * believes the member about every departure that it did not see. A running one accepts a
   * correction only after a reunion, and once from each member.
   */
  private List<AbsentHolder> learnFrom(
      String peer, HolderReport report, boolean starting, Collection<KeptIp> ips, long nowNanos) {
    List<AbsentHolder> news = new ArrayList<>();
    for (HolderReport.Absence told : report.absent()) {
      var gone =
          new AbsentHolder(
              told.node(), told.last(), Exit.TOLD, nowNanos - told.ageMillis() * 1_000_000L);
      absent.stream()
          .filter(it -> it.node.equals(gone.node))
          .forEach(it -> gone.correctedBy.addAll(it.correctedBy));
      if (gone.node.equals(self) || !members.knownNodes().contains(gone.node)) {
        continue;
      }
      if (starting && !sawLeave(gone.node)) {
        news.add(gone);
      } else if (!starting && missedMoves(gone, ips) && !gone.correctedBy.contains(peer)) {
        gone.correctedBy.add(peer);
        news.add(gone);
      }
    }
    return news;
  }

  private boolean sawLeave(String node) {
    return absent.stream().anyMatch(it -> it.node.equals(node) && !it.isAssumed());
  }

  /** Whether an absent node has taken IPs or changed its rank while this node was cut off. */
  private boolean missedMoves(AbsentHolder told, Collection<KeptIp> ips) {
    // Without a reunion, the report is merely older than that node's last one.
    return !isReady(told.node)
        && live().keySet().stream().anyMatch(this::hasJustReturned)
        && absent.stream()
            .filter(it -> it.node.equals(told.node))
            .anyMatch(it -> ips.stream().anyMatch(ip -> told.supersedes(it, ip.key())));
  }

  /** Takes over what this node's previous speaker knew. Call it before the first {@link #read}. */
  public void recall(RingMemory memory, Collection<KeptIp> ips, long addressNanos, long nowNanos) {
    for (RingMemory.Holder holder : memory.holders()) {
      HolderReport report = HolderReport.decode(holder.report());
      if (report == null || !members.knownNodes().contains(holder.node())) {
        continue;
      }
      Long leftNanos = holder.leftNanos();
      var gone =
          leftNanos == null
              ? new AbsentHolder(holder.node(), report, Exit.ASSUMED, nowNanos)
              : new AbsentHolder(holder.node(), report, Exit.TOLD, leftNanos);
      if (holder.node().equals(self)) {
        predecessor = gone;
      } else {

        remember(gone, ips, addressNanos);
      }
    }
  }

  /** Returns the other nodes that this node's next speaker should know, the holders first. */
  Stream<RingMemory.Holder> toRemember() {
    Stream<RingMemory.Holder> gone =
        absent.stream()
            .filter(it -> !isReady(it.node) && (it.isAssumed() || !it.wasDead()))
            .map(
                it ->
                    new RingMemory.Holder(
                        it.node, it.report.encodeAlone(), it.isAssumed() ? null : it.sinceNanos));
    Stream<RingMemory.Holder> present =
        live().entrySet().stream()
            .filter(it -> it.getValue().ready() && it.getValue().forwards())
            .sorted(
                Comparator.comparing(
                    it -> it.getValue().serving().isEmpty() && it.getValue().draining().isEmpty()))
            .map(it -> new RingMemory.Holder(it.getKey(), it.getValue().encodeAlone(), null));
    return Stream.concat(gone, present.limit(ABSENT_MAX));
  }

  /**
   * Forgets a node that is back without the setting. It removes its addresses, so clients whose
   * packets went there would hang ({@code
   * ConnectionsSimTest.aNodeThatDropsTheSettingGetsNoMorePackets}).
   */
  public void forgetDisabled(Predicate<String> settled) {
    absent.removeIf(
        it -> settled.test(it.node) && !live().containsKey(it.node) && members.hasAllFields());
  }

  private Stream<HolderReport.Absence> told() {
    return live().values().stream().flatMap(it -> it.absent().stream());
  }

  /**
   * Whether a node behind a partition of the speakers still passes packets on to this one. It takes
   * this node's speaker for crashed, and so expects a managed address to last {@code addressNanos}.
   */
  public boolean isTailOfAbsent(KeptIp ip, HostSilence silence, long addressNanos, long nowNanos) {
    long heldNanos = Math.min(ip.afterStopNanos(), ip.managed() ? addressNanos : Long.MAX_VALUE);
    return absent.stream()
        .filter(it -> it.report.forwards() && !it.report.leaving())
        .anyMatch(it -> nowNanos - it.sinceNanos < heldNanos && silence.answers(it.node));
  }

  /** Whether a holder's host has fallen silent a moment ago, and may yet return. */
  boolean awaitsSilentHolder(KeptIp ip) {
    return absent.stream().anyMatch(it -> it.hasSuspended(ip.key()));
  }

  /** Whether the members may not all have rules that fit the last merge. */
  public boolean isAnyMerging() {
    return absent.stream().anyMatch(AbsentHolder::isMerged);
  }

  /**
   * Whether a node that has just merged stays a mere tail for now. Say that n3 was cut off from n1
   * and n2. Its rules do not know their ring, and would end a search early, so they put it into the
   * ring only after it has had time to learn. n3 itself must use them at once, since it has no ring
   * without them. So only the larger side waits. A starting speaker belongs to neither side.
   */
  boolean isRejoining(String node) {
    for (AbsentHolder each : absent) {
      if (each.isRejoining() && each.node.equals(node)) {
        long merged = absent.stream().filter(AbsentHolder::isMerged).count();
        return 2 * merged <= speakers.size() - startingSpeakers();
      }
    }
    return false;
  }

  private long startingSpeakers() {
    return speakers.keySet().stream()
        .filter(node -> !isReady(node))
        .filter(node -> absent.stream().noneMatch(it -> it.isMerged() && it.node.equals(node)))
        .count();
  }

  /** Whether the node has left without notice, and its host is not known to be dead. */
  public boolean mayRunElsewhere(String node) {
    return !live().containsKey(node)
        && absent.stream()
            .anyMatch(it -> it.node.equals(node) && !it.report.leaving() && !it.isDead());
  }

  /** Whether a member has merged, and its report is on the way. */
  boolean awaitsReports() {
    return !members.hasAllFields() || absent.stream().anyMatch(AbsentHolder::awaitsReport);
  }

  /** Returns how many nodes outside the view have announced their stop or restart. */
  long stopped() {
    return absent.stream()
        .filter(it -> it.report.leaving() && !speakers.containsKey(it.node))
        .count();
  }

  /** Whether a node, which must be a member, still has its record as an absent holder. */
  boolean hasJustReturned(String node) {
    for (AbsentHolder each : absent) {
      if (each.node.equals(node)) {
        return true;
      }
    }
    return false;
  }

  /** Whether neither a file nor a peer has told of this host's past, and some node is not ready. */
  public boolean isAnyUnknown() {
    return !informed
        && members.knownNodes().stream()
            .anyMatch(it -> !it.equals(self) && !isReady(it) && !members.votesOnly(it));
  }

  /** Whether every ready member can pass packets on. */
  public boolean allForward() {
    return live().values().stream().allMatch(it -> !it.ready() || it.forwards());
  }

  /** Whether the node's speaker is a member, and has taken over from its predecessor. */
  public boolean isReady(String node) {
    HolderReport report = live().get(node);
    return report != null && report.ready();
  }

  private void remember(AbsentHolder gone, Collection<KeptIp> ips, long addressNanos) {
    gone.beginDrains(ips, addressNanos);
    absent.removeIf(it -> it.node.equals(gone.node));
    absent.addFirst(gone);
    absent.sort(Comparator.comparingLong(it -> gone.sinceNanos - it.sinceNanos));
    if (absent.size() > ABSENT_MAX) {
      absent.removeLast();
    }
  }

  /**
   * Keeps the absent nodes, which may all be well, because this node is the one that is cut off.
   */
  void prolong(long nowNanos) {
    absent.stream()
        .filter(it -> !it.report.stopping() && !isReady(it.node))
        .forEach(it -> it.prolong(nowNanos + REJOIN_NANOS));
  }

  /**
   * Ends the drains of absent hosts that are dead or out of time, and returns the next such time.
   */
  public long expire(HostSilence silence, long nowNanos) {
    absent.forEach(each -> each.awaitStalledMembers(isAnyStalled(), nowNanos));
    absent.removeIf(each -> each.isOver(nowNanos));
    long next = exits.update(silence, nowNanos);
    for (AbsentHolder each : absent) {
      next =
          Instants.earlier(
              next, each.update(silence.isDead(each.node), isReady(each.node), nowNanos));
    }
    return next;
  }

  /** Returns the absent holders while a member starts or rejoins, and so cannot know of them. */
  public List<HolderReport.Absence> absences(long viewNanos) {
    if (speakers.keySet().stream().allMatch(node -> isReady(node) && !hasJustReturned(node))) {
      return List.of();
    }
    // A member that is told of itself takes the list for complete, and drops what it has stored.
    boolean complete = absent.stream().noneMatch(it -> it.isAssumed() && !isReady(it.node));
    return absent.stream()
        .filter(it -> !it.held.isEmpty() && !it.isAssumed())
        // A third node would take the rank in the report for valid.
        .filter(it -> !it.wasDead() || speakers.containsKey(it.node))
        .filter(it -> complete || !speakers.containsKey(it.node))
        .map(
            it ->
                new HolderReport.Absence(
                    it.node,
                    Math.clamp(
                        Instants.millisBetween(it.sinceNanos, viewNanos), 0, Integer.MAX_VALUE),
                    it.report))
        .toList();
  }

  public boolean isHeldByAbsent(KeptIp ip) {
    return absent.stream().anyMatch(it -> it.held.containsKey(ip.key()));
  }

  /** Whether the IP's clients send to a host that has left, and shows no sign of life. */
  public boolean hasLostHost(ServiceIp ip, HostSilence silence) {
    int key = HolderReport.key(ip);
    // A stream's lambdas would be linked here, in the first failover.
    for (var each : absent) {
      if (each.report.holds(key)
          && (each.isDead() || !(each.exit == Exit.STALLED || silence.answers(each.node)))) {
        return !isHeld(ip);
      }
    }
    return false;
  }

  /** Whether a member holds the IP. */
  public boolean isHeld(ServiceIp ip) {
    int key = HolderReport.key(ip);
    return live().values().stream().anyMatch(it -> it.holds(key));
  }

  /** Whether this node's previous speaker held the IP, by its own word or that of the members. */
  public boolean wasHeldHere(KeptIp ip, long nowNanos) {
    AbsentHolder stored = predecessor;
    return (stored != null
            && stored.report.holds(ip.key())
            && nowNanos - stored.sinceNanos < ip.drainNanos())
        || told().anyMatch(it -> it.node().equals(self) && it.last().holds(ip.key()));
  }

  /** Returns the last report of this node's previous speaker, or null. */
  public @Nullable HolderReport predecessor() {
    return told()
        .filter(it -> it.node().equals(self))
        .map(HolderReport.Absence::last)
        .findFirst()
        .orElse(predecessor == null ? null : predecessor.report);
  }

  /** Returns the last report of a ready speaker, because a starting one may know no card yet. */
  HolderReport reportOf(String node) {
    HolderReport report = live().get(node);
    return report != null && report.ready()
        ? report
        : absent.stream()
            .filter(it -> it.node.equals(node))
            .findFirst()
            .map(it -> it.report)
            .orElseGet(() -> Objects.requireNonNull(report));
  }
}
