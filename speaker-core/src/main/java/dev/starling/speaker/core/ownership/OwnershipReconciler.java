package dev.starling.speaker.core.ownership;

import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.Description;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.FlightRecord;
import dev.starling.speaker.core.Note;
import dev.starling.speaker.core.Owners;
import dev.starling.speaker.core.Plan;
import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.StepEffects;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.cluster.UniqueGuard;
import dev.starling.speaker.core.placement.ClaimDelays;
import dev.starling.speaker.core.placement.Standings;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the election whenever its inputs change, and decides which of the IPs that this node wins it
 * may claim. A claim waits for the quorum rules, the bootstrap barrier, the fencing delay and every
 * {@link Advertiser}.
 */
public final class OwnershipReconciler {
  /**
   * The state of the group that an election depends on.
   *
   * @param established whether a settled member reports that the group has formed
   * @param described whether every member has sent its description, or the wait for it is over
   * @param leased whether this speaker holds its lease
   */
  public record GroupState(
      SortedMap<String, NodeFacts> facts,
      boolean established,
      QuorumStatus quorum,
      boolean described,
      ClaimDelays.Delayed delayed,
      HeadStart.Awaited awaited,
      MergeCarryOver carryOver,
      boolean leased) {}

  /** All inputs of an election but the plan; equal inputs give an equal result. */
  private record Input(
      SortedMap<String, NodeFacts> facts,
      SortedMap<String, NodeFacts> expectedFacts,
      @Nullable Silence available,
      @Nullable Silence unique,
      boolean keeps,
      boolean keepsAvailable,
      boolean described,
      boolean mustAskSoon,
      boolean fencing,
      UniqueGuard.Verdict guard,
      SortedSet<String> leftOut,
      ClaimDelays.Delayed delayed,
      HeadStart.Awaited awaited,
      long advertiserRevisions) {}

  private final String node;
  private final List<Advertiser> advertisers;
  private final OwnerTable table;
  private final FencingDelay fencing;
  private final BootstrapBarrier bootstrap;
  private final DrainSuccessors successors;
  private final FirstClaims firstClaims = new FirstClaims();
  private final Claims claims;
  private final LastOwners lastOwners;
  private final FailoverTracker failovers = new FailoverTracker();

  private SortedMap<String, Description> gone = new TreeMap<>();
  private Claims.Trigger trigger = Claims.Trigger.OTHER;
  private @Nullable Input lastInput;
  private Assignment assignment = Assignment.NONE;
  private UniqueGuard.Verdict guard = UniqueGuard.Verdict.FREE;
  private boolean ownsUnique;
  private boolean stands;

  /** The IPs that the last election left free for their last owners. */
  private List<ServiceIp> deferred = List.of();

  private String epoch = "";
  private long viewNanos;
  private SortedSet<ServiceIp> linkless = new TreeSet<>();
  private SortedSet<String> namedLinks = new TreeSet<>();

  public OwnershipReconciler(
      String node, long leaseNanos, OwnerTable table, List<Advertiser> advertisers) {
    lastOwners = new LastOwners(node, table);
    this.table = table;
    this.node = node;
    this.advertisers = List.copyOf(advertisers);
    claims = new Claims(node, firstClaims);
    fencing = new FencingDelay(leaseNanos);
    bootstrap = new BootstrapBarrier(node);
    successors = new DrainSuccessors(node);
  }

  public OwnerTable table() {
    return table;
  }

  /** Returns the IPs that this node owns by the last election. */
  public Set<ServiceIp> owned() {
    return assignment.owned().keySet();
  }

  /** Returns the latest failovers to this node, newest first. */
  public List<FlightRecord> lastFailovers() {
    return failovers.last();
  }

  /** Whether the group has formed, as far as this speaker knows. */
  public boolean isEstablished() {
    return bootstrap.isOver();
  }

  /** Whether the group formed by timeout, which a member that joined later cannot know. */
  public boolean isCutShort() {
    return bootstrap.isCutShort();
  }

  /** Returns the members that must acknowledge the local description before it takes effect. */
  public List<MemberId> requiredAcks(MemberTable members, LocalMemberState local) {
    return successors.requiredAcks(members, local, table);
  }

  /** Replaces the services; {@code nodes} are all nodes that can appear in an election. */
  public void plan(Plan plan, Collection<String> nodes) {
    table.plan(plan, nodes);
    successors.invalidate();
    namedLinks = plan.links();
    trigger = Claims.Trigger.CONFIGURATION;
    lastInput = null;
  }

  /**
   * Sets the nodes whose own files do not let them own an IP.
   *
   * @param edited whether a file is the cause of the change, and not a new view
   */
  public void refuse(SortedMap<ServiceIp, SortedSet<String>> refusals, boolean edited) {
    if (table.refuse(refusals)) {
      successors.invalidate();
      trigger = edited ? Claims.Trigger.CONFIGURATION : trigger;
      lastInput = null;
    }
  }

  /** Sets the nodes that yield because of a stale plan, and the refusals that follow. */
  public void passOver(Set<String> stale, SortedMap<ServiceIp, SortedSet<String>> refusals) {
    boolean changed = !stale.equals(table.stale());
    // A stale node does not wait for its successor's claim, which may have been long ago.
    refuse(refusals, /* edited= */ changed && !stale.contains(node));
    if (changed) {
      table.stale(stale);
      advertisers.forEach(each -> each.staleNodesChanged(stale.contains(node), !stale.isEmpty()));
    }
  }

  /** Sets whether the IPs that this node claims were held for it, and so do not move. */
  public void resume(boolean held) {
    claims.resume(held);
  }

  /** Sets whether this speaker has told its peers that it has settled. */
  public void stands(boolean settled) {
    stands = settled;
  }

  /** Sets the health, preference and failback state of the nodes. */
  public void place(Standings standings) {
    if (!standings.equals(table.standings())) {
      successors.invalidate();
    }
    if (table.place(standings)) {
      lastInput = null;
    }
  }

  /**
   * Sets what may happen to unique IPs.
   *
   * @param sparse whether the guard fences the members that leave the current view
   */
  public void guard(UniqueGuard.Verdict verdict, boolean sparse) {
    guard = verdict;
    fencing.leaveDeparturesToGuard(sparse);
  }

  /** Whether the last election let this node answer for a unique IP, in any node's name. */
  public boolean ownsUnique() {
    return ownsUnique;
  }

  /**
   * Handles a new view.
   *
   * @param leavers the last description of each node that has left
   * @param complete whether the view has every expected node
   * @param nodes the nodes in the view
   */
  public void viewInstalled(
      View view,
      SortedMap<String, Description> leavers,
      boolean complete,
      List<String> nodes,
      long nowNanos) {
    gone = leavers;
    fencing.viewInstalled(view, leavers, nodes, complete, nowNanos);
    epoch = view.id().toString();
    viewNanos = nowNanos;
    if (view.isMerge()) {
      trigger = Claims.Trigger.MERGE;
    }
    failovers.viewInstalled(nodes);
  }

  public void suspected(String name, Event.Suspected suspected, long nowNanos) {
    failovers.suspected(name, suspected.lastHeardNanos(), nowNanos);
    fencing.suspected(name, suspected);
  }

  /** Restarts the clock of a failover from a node whose IPs were held until now. */
  public void held(String name, long lastHeardNanos, long nowNanos) {
    failovers.held(name, lastHeardNanos, nowNanos);
  }

  public void unsuspected(String name) {
    failovers.unsuspected(name);
    fencing.unsuspected(name);
  }

  /** Completes the failover records whose first announcements have been sent. */
  public void announced(long nowNanos, StepEffects out) {
    failovers.announced(nowNanos).forEach(flight -> out.note(new Note.Failover(flight)));
  }

  /**
   * Returns the current owners, or {@code before} if they are unchanged. Every step calls this, so
   * the large collections must stay the same objects while they do not change.
   */
  public Owners owners(@Nullable Owners before, Plan plan, MemberTable members, boolean settled) {
    Owners now =
        new Owners(
            table.owners(),
            linkless,
            plan,
            new TreeSet<>(members.names(members.members())),
            settled && members.isOldest(table.stale()));
    return before != null && before.equals(now) ? before : now;
  }

  /** Runs the election if an input has changed, and returns the latest result. */
  public Assignment reconcile(GroupState group, long nowNanos, StepEffects out) {
    QuorumStatus quorum = group.quorum();
    fencing.update(quorum.majority(), nowNanos);
    bootstrap.update(group.facts(), group.established(), nowNanos);
    if (bootstrap.isOver() && !stands) {
      firstClaims.missed();
    }
    long revisions = group.carryOver().revision();
    for (Advertiser advertiser : advertisers) {
      revisions += advertiser.revision();
    }
    var input =
        new Input(
            group.facts(),
            bootstrap.expectedFacts(group.facts(), namedLinks),
            quorum.silence(false),
            quorum.silence(true),
            quorum.keeps(true),
            quorum.keeps(false),
            group.described(),
            quorum.mustAskSoon(),
            fencing.isOpen(nowNanos),
            guard,
            fencing.leftOut(nowNanos),
            group.delayed(),
            group.awaited(),
            revisions);
    if (!input.equals(lastInput)) {
      lastInput = input;
      elect(input, group, nowNanos, out);
    }
    NodeFacts self = group.facts().get(node);
    boolean connected = group.leased() && input.available() == null && !group.awaited().allAbsent();
    table.served(connected && self != null && self.settled(), group.leased() ? node : null);
    trigger = Claims.Trigger.OTHER;
    return assignment;
  }

  private void elect(Input input, GroupState group, long nowNanos, StepEffects out) {
    SortedMap<ServiceIp, String> before = table.owners();
    OwnerTable.Gate gate =
        (want, owner, previous, claimable) ->
            !isFenced(want, previous, input)
                && !isGuarded(want, owner.equals(previous), input)
                && (!owner.equals(node) || mayHold(want, previous, claimable, input, nowNanos));
    ownsUnique = false;
    deferred = new ArrayList<>();
    // A member releases its IPs before it sends its description, so a gain waits for that.
    String patient = input.described() ? null : node;
    table.elect(
        input.facts(), group.quorum(), patient, gate, holder(input, group.carryOver()), nowNanos);
    ownsUnique |=
        table.wanted().values().stream()
            .anyMatch(
                want -> want.service().unique() && node.equals(table.owners().get(want.ip())));
    SortedSet<ServiceIp> without = table.linkless(input.facts());
    linkless = without.equals(linkless) ? linkless : without;
    Claims.Outcome outcome = claims.compare(before, table, input.facts(), gone, trigger);
    followFirstClaims(input);
    assignment =
        new Assignment(
            assignment.election() + 1,
            outcome.owned(),
            table.owners(),
            table::serviceOf,
            table::isRefused,
            trigger == Claims.Trigger.CONFIGURATION);
    failovers.retain(ip -> outcome.owned().containsKey(ip));
    failovers.claimed(outcome.claims(), node, epoch, viewNanos, nowNanos);
    outcome.notes().forEach(out::note);
  }

  private void followFirstClaims(Input input) {
    NodeFacts self = input.facts().get(node);
    if (self != null && self.settled() && !self.usableLinks().isEmpty()) {
      firstClaims.elected(table.owners());
    } else if (bootstrap.holdsBack(input.facts())) {
      firstClaims.await(
          table.wanted().values().stream()
              .filter(want -> !bootstrap.isForAnotherNode(want, input.expectedFacts()))
              .map(OwnerTable.Wanted::ip)
              .collect(Collectors.toSet()));
    }
  }

  private OwnerTable.Holder holder(Input input, MergeCarryOver carryOver) {
    return (want, previous, winner) -> {
      if (previous.equals(node) && carryOver.keeps(want)) {
        return true;
      }
      // An answer in the name of a host that answers probes needs no witness.
      boolean mayAnswer =
          want.service().unique()
              ? input.unique() == null
                  && !isFenced(want, previous, input)
                  && !isGuarded(want, /* stays= */ false, input)
              : input.available() != Silence.YIELDING;
      var request = new Advertiser.HoldRequest(want, previous, winner, input.facts(), mayAnswer);
      boolean held = advertisers.stream().anyMatch(each -> each.holds(request));
      // Without a winner any node may be the holder.
      ownsUnique |=
          held && mayAnswer && want.service().unique() && (winner == null || winner.equals(node));
      return held;
    };
  }

  private boolean mayHold(
      OwnerTable.Wanted want,
      @Nullable String previous,
      boolean claimable,
      Input input,
      long nowNanos) {
    if (!node.equals(previous)
        && (bootstrap.isForAnotherNode(want, input.expectedFacts())
            || input.delayed().covers(want.ip(), want.service()))) {
      return false;
    }
    // The probes run during a head start, so that an owner's answers count afterwards.
    boolean defers =
        !node.equals(previous)
            && lastOwners.defers(want, previous, input.awaited(), input.facts().keySet());
    if (defers) {
      deferred.add(want.ip());
    }
    var request =
        new ClaimRequest(
            want.ip(),
            want.service(),
            classify(previous, input.facts()),
            claimable && !defers,
            table.standings().together(want.ip()));
    boolean admitted = !defers;
    // No short circuit: an advertiser may start a check, and those should run side by side.
    for (Advertiser advertiser : advertisers) {
      admitted &= advertiser.admits(request, nowNanos);
    }
    return admitted;
  }

  private static boolean isGuarded(OwnerTable.Wanted want, boolean stays, Input input) {
    return want.service().unique()
        && input.guard() != UniqueGuard.Verdict.FREE
        && !(stays && input.guard() == UniqueGuard.Verdict.FROZEN);
  }

  /* Only an owner outside the view is fenced; a member releases its IPs itself. */
  private boolean isFenced(OwnerTable.Wanted want, @Nullable String previous, Input input) {
    if (!input.fencing() && input.leftOut().isEmpty()) {
      return false;
    }
    String last = previous == null ? table.lastOwnerBefore(want.ip()) : previous;
    boolean unknown = last == null || !input.facts().containsKey(last);
    return unknown
        && (want.service().unique()
            ? input.fencing()
            : last != null && input.leftOut().contains(last));
  }

  private ClaimRequest.Previous classify(
      @Nullable String previous, SortedMap<String, NodeFacts> facts) {
    NodeFacts of = previous == null ? null : facts.get(previous);
    if (of == null) {
      return ClaimRequest.Previous.UNKNOWN;
    }
    if (of.node().equals(node)) {
      return ClaimRequest.Previous.OWN;
    }
    return of.draining() ? ClaimRequest.Previous.HANDED_OVER : ClaimRequest.Previous.UNKNOWN;
  }

  /** Returns the IPs that wait for their last owner, the bootstrap barrier or the fencing delay. */
  public SortedMap<ServiceIp, Silence> silences() {
    SortedMap<ServiceIp, Silence> silences = new TreeMap<>();
    deferred.forEach(ip -> silences.put(ip, Silence.AWAITING_OWNER));
    Input last = lastInput;
    if (last != null && !last.expectedFacts().isEmpty()) {
      for (OwnerTable.Wanted want : table.wanted().values()) {
        if (bootstrap.isForAnotherNode(want, last.expectedFacts())) {
          silences.put(want.ip(), Silence.SETTLING);
        }
      }
    }
    if (last != null && (last.fencing() || !last.leftOut().isEmpty())) {
      for (OwnerTable.Wanted want : table.wanted().values()) {
        if (isFenced(want, table.owners().get(want.ip()), last)) {
          silences.put(want.ip(), Silence.SUCCESSION);
        }
      }
    }
    if (last != null && last.guard() != UniqueGuard.Verdict.FREE && last.unique() == null) {
      boolean unsupported = last.guard() == UniqueGuard.Verdict.UNSUPPORTED;
      for (OwnerTable.Wanted want : table.wanted().values()) {
        if (isGuarded(want, table.owners().containsKey(want.ip()), last)) {
          silences.put(
              want.ip(), unsupported ? Silence.UNIQUE_NEEDS_OBSERVERS : Silence.SUCCESSION);
        }
      }
    }
    table.withheld().forEach(ip -> silences.put(ip, Silence.OWNER_LACKS_IP));
    return silences;
  }

  public long deadlineNanos() {
    return Instants.earlier(fencing.deadlineNanos(), bootstrap.deadlineNanos());
  }

  /** Whether the last election assumed a quorum whose descriptions were still on their way. */
  public boolean mustAskSoon() {
    Input last = lastInput;
    return last != null && last.mustAskSoon();
  }

  /** Whether the last election lacked the description of a member. */
  public boolean waitsForDescriptions() {
    Input last = lastInput;
    return last != null && !last.described();
  }

  /** Whether the last election let an owner keep its unique IPs without a confirmed quorum. */
  public boolean keepsForNow() {
    Input last = lastInput;
    return last != null && last.keeps();
  }
}
