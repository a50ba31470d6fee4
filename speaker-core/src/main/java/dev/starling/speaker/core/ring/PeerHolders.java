package dev.starling.speaker.core.ring;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.PeerField;
import dev.starling.speaker.core.kernel.HolderReport;
import dev.starling.speaker.core.kernel.KeptIp;
import dev.starling.speaker.core.kernel.RingMemory;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.PeerWait;
import dev.starling.speaker.core.wire.FieldCodec;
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

/** The members' reports, and the last report of each node whose speaker is gone. */
public final class PeerHolders {
  private static final int ABSENT_MAX = 16;

  /** A host that is shut down this long after its speaker still has its clients woken. */
  private static final long REMEMBERED_NANOS = 60_000_000_000L;

  /** A dead host's IP may wait this long for its next owner, which then wakes the clients. */
  private static final long DEAD_NANOS = 10_000_000_000L;

  /** A node that is back stays a tail until every member has it in the ring. */
  static final long RETURNED_NANOS = 1_000_000_000L;

  /** A node that is gone stays in the ring until every member has it as a tail. */
  private static final long SKEW_NANOS = 500_000_000L;

  /** A node that was cut off has rejoined its peers within this time. */
  static final long REJOIN_NANOS = 5_000_000_000L;

  /** A node whose speaker has left the view. */
  public static final class Absent {
    public final String node;
    public final HolderReport report;
    final long sinceNanos;

    /** The IPs whose connections it may still have, with the end of each drain. */
    public final Map<Integer, Long> held = new HashMap<>();

    /** What it held when it fell silent; the cause may be this node's own port. */
    final Map<Integer, Long> suspended = new HashMap<>();

    public final Set<ServiceIp> reset = new HashSet<>();
    long forgetNanos;
    public boolean dead;

    /** Whether it left while this node had no speaker, so that it may have served any IP. */
    boolean assumed;

    /** This node's own report when the other left, for as long as that one stays in the ring. */
    private @Nullable HolderReport beside;

    /** Since when every member has known that it is gone. */
    private long knownNanos;

    /** The wait for that ends well before the rule on its host expires. */
    private long knownLimitNanos;

    private @Nullable MemberId speaker;

    /** Whether the same speaker is in the view again, and its report is on the way. */
    private boolean merging;

    /**
     * Whether it has merged after it had left the ring, and its rules may not know the ring yet.
     */
    private boolean rejoining;

    /** Whether the same speaker is in the view again. */
    private boolean merged;

    /** Whether its host has counted as dead, and so may have rebooted without its rules. */
    private boolean wasDead;

    /** Whether its speaker was stalled when it left, so that its host answered then. */
    private boolean stalled;

    /** Whether a member has been stalled since it is back, and so may lack it in the ring. */
    private boolean missed;

    /** When the wait for such a member ends. */
    private long missedLimitNanos = Instants.NEVER;

    Absent(String node, HolderReport report, long nowNanos) {
      this.node = node;
      this.report = report;

      sinceNanos = nowNanos;
      forgetNanos = nowNanos + REMEMBERED_NANOS;
    }

    /**
     * A host that may have lost its rules passes nothing on, so it goes to the end of the chain.
     */
    int rank(int key) {
      return report.rank(key) - (wasDead ? Ranks.RANK_MAX + 1 : 0);
    }

    private boolean supersedes(Absent known, int key) {
      boolean later = sinceNanos - known.sinceNanos > SKEW_NANOS;
      return report.holds(key)
          && (!known.report.holds(key) || (later && report.rank(key) != known.report.rank(key)));
    }

    boolean isInRing(int key) {
      return merging || (beside != null && beside.holds(key));
    }

    /** Takes it out of the ring in due time, and returns that time until then. */
    private long age(long skewEndNanos, long nowNanos) {
      beside = Instants.hasCome(skewEndNanos, nowNanos) ? null : beside;
      return beside != null ? skewEndNanos : Instants.NEVER;
    }
  }

  private final String self;
  private final MemberTable members;

  private final PeerField<HolderReport> reports =
      new PeerField<>(FieldCodec.CONNECTIONS, HolderReport::decode, null);
  private final List<Absent> absent = new ArrayList<>();
  private final Map<String, MemberId> speakers = new HashMap<>();
  private final Set<MemberId> stalled = new HashSet<>();
  private @Nullable Absent predecessor;
  private boolean informed;
  private boolean anyLate;

  public PeerHolders(String self, MemberTable members) {
    this.self = self;
    this.members = members;
  }

  public void handle(Event event) {
    if (event instanceof Event.StallChanged(Stall stall)
        && live().containsKey(members.nameOf(stall.member()))) {
      switch (stall.phase()) {
        case STALLED -> stalled.add(stall.member());
        case LATE, RESUMED, HOST_SILENT -> stalled.remove(stall.member());
        case EXPIRED, REVOKED -> {}
      }
      absent.forEach(it -> it.missed |= isAnyStalled() && isReady(it.node));
    }
  }

  public boolean isAnyStalled() {
    return !stalled.isEmpty();
  }

  public SortedMap<String, HolderReport> live() {
    return reports.byNode();
  }

  /** Returns the last to leave first. */
  public List<Absent> absent() {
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
            var gone = new Absent(node, report, nowNanos);
            gone.speaker = speakers.get(node);
            gone.stalled = stalled.contains(gone.speaker);
            // The ring may end at a crashed host, whose rule has no tail that leads to this one.
            boolean stays = !report.stopping() || absent.stream().anyMatch(it -> it.beside != null);
            gone.beside = stays ? own : null;
            gone.knownNanos = nowNanos;
            // A stall has used up much of the rule's lifetime.
            gone.knownLimitNanos =
                nowNanos + (gone.stalled ? 0 : Math.min(PeerWait.LIMIT_NANOS, addressNanos / 2));
            remember(gone, ips, addressNanos);
          }
        });
    // A member that saw this node leave knows better what has happened since.
    boolean witnessed = starting && told().anyMatch(it -> it.node().equals(self));
    informed |= witnessed || predecessor != null;
    absent.removeIf(it -> it.assumed && witnessed);
    for (HolderReport.Absence told : told().toList()) {
      var gone = new Absent(told.node(), told.last(), nowNanos - told.ageMillis() * 1_000_000L);
      if (!gone.node.equals(self)
          && members.knownNodes().contains(gone.node)
          && (starting ? !sawLeave(gone.node) : missedMoves(gone, ips))) {
        remember(gone, ips, addressNanos);
      }
    }
    stalled.retainAll(members.members());
    speakers.clear();
    members.others().forEach(member -> speakers.put(members.nameOf(member), member));
    for (Absent each : absent) {
      boolean merged = speakers.containsValue(each.speaker);
      each.rejoining = merged && (each.merged ? each.rejoining : each.beside == null);
      each.merged = merged;
      each.merging = merged && !live().containsKey(each.node);
      if (isReady(each.node)) {
        long waitNanos = members.unconfirmed().isEmpty() ? RETURNED_NANOS : PeerWait.LIMIT_NANOS;
        each.forgetNanos = Instants.earlier(each.forgetNanos, nowNanos + waitNanos);
        each.missed |= isAnyStalled();
        each.missedLimitNanos =
            Instants.earlier(each.missedLimitNanos, nowNanos + PeerWait.LIMIT_NANOS);
      }
    }
  }

  private boolean sawLeave(String node) {
    return absent.stream().anyMatch(it -> it.node.equals(node) && !it.assumed);
  }

  /** Whether an absent node has taken IPs or changed its rank while this node was cut off. */
  private boolean missedMoves(Absent told, Collection<KeptIp> ips) {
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
      var gone =
          new Absent(
              holder.node(), report, Objects.requireNonNullElse(holder.leftNanos(), nowNanos));
      if (holder.node().equals(self)) {
        predecessor = gone;
      } else {
        gone.assumed = holder.leftNanos() == null;
        remember(gone, ips, addressNanos);
      }
    }
  }

  /** Returns the other nodes that this node's next speaker should know, the holders first. */
  Stream<RingMemory.Holder> toRemember() {
    Stream<RingMemory.Holder> gone =
        absent.stream()
            .filter(it -> !isReady(it.node) && (it.assumed || !it.wasDead))
            .map(
                it ->
                    new RingMemory.Holder(
                        it.node, it.report.encodeAlone(), it.assumed ? null : it.sinceNanos));
    Stream<RingMemory.Holder> present =
        live().entrySet().stream()
            .filter(it -> it.getValue().ready() && it.getValue().forwards())
            .sorted(
                Comparator.comparing(
                    it -> it.getValue().serving().isEmpty() && it.getValue().draining().isEmpty()))
            .map(it -> new RingMemory.Holder(it.getKey(), it.getValue().encodeAlone(), null));
    return Stream.concat(gone, present.limit(ABSENT_MAX));
  }

  /** A member that has dropped the setting removes its addresses, so its clients would hang. */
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
    return absent.stream().anyMatch(it -> it.dead && it.suspended.containsKey(ip.key()));
  }

  /** Whether the members may not all have rules that fit the last merge. */
  public boolean isAnyMerging() {
    return absent.stream().anyMatch(it -> it.merged);
  }

  /**
   * Whether the node stays a mere tail for now. The smaller side has no ring without the others.
   */
  boolean isRejoining(String node) {
    for (Absent each : absent) {
      if (each.rejoining && each.node.equals(node)) {
        return 2 * absent.stream().filter(it -> it.merged).count() <= speakers.size();
      }
    }
    return false;
  }

  /** Whether the node has left without notice, and its host is not known to be dead. */
  public boolean mayRunElsewhere(String node) {
    return !live().containsKey(node)
        && absent.stream().anyMatch(it -> it.node.equals(node) && !it.report.leaving() && !it.dead);
  }

  /** Whether a member has merged, and its report is on the way. */
  boolean awaitsReports() {
    return absent.stream().anyMatch(it -> it.merging);
  }

  /** Returns how many nodes outside the view have announced their stop or restart. */
  long stopped() {
    return absent.stream()
        .filter(it -> it.report.leaving() && !speakers.containsKey(it.node))
        .count();
  }

  boolean hasJustReturned(String node) {
    for (Absent each : absent) {
      if (each.node.equals(node)) {
        return true;
      }
    }
    return false;
  }

  /** Whether neither a file nor a peer has told of this host's past, and some node is not ready. */
  public boolean isAnyUnknown() {
    return !informed
        && members.knownNodes().stream().anyMatch(it -> !it.equals(self) && !isReady(it));
  }

  public boolean allForward() {
    return live().values().stream().allMatch(it -> !it.ready() || it.forwards());
  }

  public boolean isReady(String node) {
    HolderReport report = live().get(node);
    return report != null && report.ready();
  }

  private void remember(Absent gone, Collection<KeptIp> ips, long addressNanos) {
    boolean crashed = !gone.report.stopping() && !gone.assumed;
    for (KeptIp ip : ips) {
      long untilNanos =
          gone.sinceNanos
              + Math.min(
                  ip.afterStopNanos(), ip.managed() && crashed ? addressNanos : Long.MAX_VALUE);
      if (gone.report.holds(ip.key())) {
        gone.held.put(ip.key(), untilNanos);
      }
      if (gone.report.holds(ip.key()) || gone.assumed) {
        gone.forgetNanos = Instants.later(gone.forgetNanos, untilNanos);
      }
    }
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
    long untilNanos = nowNanos + REJOIN_NANOS;
    for (Absent each : absent) {
      if (!each.report.stopping() && !isReady(each.node)) {
        each.forgetNanos = Instants.later(each.forgetNanos, untilNanos);
        each.held.replaceAll((_, until) -> Instants.later(until, untilNanos));
      }
    }
  }

  /**
   * Ends the drains of absent hosts that are dead or out of time, and returns the next such time.
   */
  public long expire(HostSilence silence, long nowNanos) {
    awaitStalledMembers(nowNanos);
    absent.removeIf(each -> Instants.hasCome(each.forgetNanos, nowNanos));
    long next = Instants.NEVER;
    awaitLateMembers(silence, nowNanos);
    // They leave the ring together. The last one's rule may have no tail that leads to the others.
    // For the same reason a host that has stopped leaves after them.
    long skewEndNanos =
        absent.stream()
            .filter(it -> it.beside != null && !it.report.stopping())
            .map(it -> it.knownNanos + SKEW_NANOS)
            .reduce(Instants::later)
            .orElse(nowNanos);
    for (Absent each : absent) {
      boolean dead = silence.isDead(each.node);
      if (dead && !each.dead) {
        each.forgetNanos = nowNanos + DEAD_NANOS;
        each.suspended.putAll(each.held);
      } else if (!dead && each.dead && !isReady(each.node)) {
        each.held.putAll(each.suspended);
        each.forgetNanos = each.held.values().stream().reduce(each.forgetNanos, Instants::later);
      }
      each.dead = dead;
      each.wasDead |= dead;
      long rejoinedNanos = each.forgetNanos - SKEW_NANOS;
      each.rejoining &= !Instants.hasCome(rejoinedNanos, nowNanos);
      next = Instants.earlier(next, each.rejoining ? rejoinedNanos : Instants.NEVER);
      next =
          Instants.earlier(
              next,
              each.age(
                  each.report.stopping() ? each.knownNanos + 2 * SKEW_NANOS : skewEndNanos,
                  nowNanos));
      each.held.values().removeIf(until -> dead || Instants.hasCome(until, nowNanos));
      next =
          each.held.values().stream()
              .reduce(Instants.earlier(next, each.forgetNanos), Instants::earlier);
    }
    return next;
  }

  /** The rule of a stalled member reaches a node that has returned only through the tails. */
  private void awaitStalledMembers(long nowNanos) {
    for (Absent each : absent) {
      if (each.missed && Instants.hasCome(each.forgetNanos, nowNanos)) {
        each.missed = isAnyStalled();
        each.forgetNanos = Instants.earlier(nowNanos + RETURNED_NANOS, each.missedLimitNanos);
      }
    }
  }

  /** A member that has not handled the view has no tail that leads to a node that has just left. */
  private void awaitLateMembers(HostSilence silence, long nowNanos) {
    boolean before = anyLate;
    anyLate = !members.unconfirmed().isEmpty();
    if (anyLate || before) {
      absent.stream()
          .filter(it -> silence.answers(it.node))
          .forEach(it -> it.knownNanos = Instants.earlier(nowNanos, it.knownLimitNanos));
    }
  }

  /** Returns the absent holders while a member starts or rejoins, and so cannot know of them. */
  public List<HolderReport.Absence> absences(long viewNanos) {
    if (speakers.keySet().stream().allMatch(node -> isReady(node) && !hasJustReturned(node))) {
      return List.of();
    }
    // A member that is told of itself takes the list for complete, and drops what it has stored.
    boolean complete = absent.stream().noneMatch(it -> it.assumed && !isReady(it.node));
    return absent.stream()
        .filter(it -> !it.held.isEmpty() && !it.assumed)
        // A third node would take the rank in the report for valid.
        .filter(it -> !it.wasDead || speakers.containsKey(it.node))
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
    return !isHeld(ip)
        && absent.stream()
            .filter(it -> it.report.holds(key))
            .anyMatch(it -> it.dead || !(it.stalled || silence.answers(it.node)));
  }

  /** Whether a member holds the IP. */
  public boolean isHeld(ServiceIp ip) {
    int key = HolderReport.key(ip);
    return live().values().stream().anyMatch(it -> it.holds(key));
  }

  /** Whether this node's previous speaker held the IP, by its own word or that of the members. */
  public boolean wasHeldHere(KeptIp ip, long nowNanos) {
    Absent stored = predecessor;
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
