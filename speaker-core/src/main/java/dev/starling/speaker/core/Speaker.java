package dev.starling.speaker.core;

import dev.starling.election.NodeFacts;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.speaker.core.cluster.DescriptionExchange;
import dev.starling.speaker.core.cluster.DrainState;
import dev.starling.speaker.core.cluster.IsolationDetector;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.MergeHoldDown;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.cluster.Settling;
import dev.starling.speaker.core.l2.LinkTable;
import dev.starling.speaker.core.ownership.OwnershipReconciler;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.ListeningClock;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * One step: the event changes what is known (take); then everything that follows from what is known
 * and from the time is derived anew, always in the same order (advance):
 *
 *   yielding?  ->  the witness  ->  settled?  ->  what we tell of ourselves  ->  what of it is in
 *   effect  ->  owners, answers, announcements, questions  ->  the state as a word
 *
 * The effects go out in the order: stop or begin to answer, announce, messages, words. So what this
 * speaker gives up is given up before anybody is told, and what it takes over is on the wire before
 * it says so.
 */

/**
 * Decides which service IPs this speaker answers for, and what it says to the others, to the
 * segment and to people. Reads no clock and does no I/O: an event goes in, effects come out. Not
 * thread-safe.
 */
public final class Speaker {
  /** How long a new view may lack descriptions before those members are taken for unknown. */
  private static final long DESCRIBE_NANOS = 500_000_000L;

  /**
   * How long the members of a majority may take to speak before the segment is asked. A view made
   * during a split may long have members that are out of reach, and another view their IPs.
   */
  private static final long SPEAK_NANOS = 100_000_000L;

  /**
   * How long a speaker waits for others.
   *
   * @param settleNanos at the start, if nobody is heard
   * @param leaseNanos how long a permit lasts at most after its holder was heard last
   */
  public record Patience(long settleNanos, long leaseNanos) {}

  private final String node;
  private final MemberTable memberTable;
  private final long keepNanos;
  private final LocalMemberState own = new LocalMemberState();
  private final DescriptionExchange exchange;
  private final Settling settling;
  private final MergeHoldDown holdDown = new MergeHoldDown();
  private final IsolationDetector isolation = new IsolationDetector();
  private final DrainState drainState = new DrainState();
  private final OwnershipReconciler holdings;
  private final StateClock clock;
  private final ListeningClock listening = new ListeningClock();
  private final LinkTable links = new LinkTable();

  private @Nullable Plan plan;
  private @Nullable Owners owners;
  private Note.@Nullable ConfigurationApplied lastApplied;
  private long viewNanos;
  private boolean viewIsNew;
  private boolean viewIsTrusted;
  private boolean viewHadMajority;

  /**
   * A speaker that knows nothing yet.
   *
   * @param self its life in the group
   * @param node its node's name
   * @param seed for the jitter of announcements
   */
  public Speaker(MemberId self, String node, Patience patience, long seed, long nowNanos) {
    this.node = node;
    memberTable = new MemberTable(self, node);
    exchange = new DescriptionExchange(self, memberTable, own);
    settling = new Settling(patience.settleNanos());
    holdings =
        new OwnershipReconciler(
            node, seed, patience.leaseNanos(), memberTable::nodeWithMac, listening);
    // Half of a lease: whoever else comes to a majority waits for a whole one.
    keepNanos = Math.min(SPEAK_NANOS, patience.leaseNanos() / 2);
    clock = new StateClock(nowNanos);
  }

  /** Takes in one event, and returns what to do about it, in this order. */
  public List<Effect> step(Event event, long nowNanos) {
    StepEffects out = new StepEffects();
    take(event, nowNanos, out);
    advance(nowNanos, out);
    return out.all();
  }

  /** The last steps and their effects took so long, in which no answer could be taken in. */
  public void worked(long nanos) {
    listening.worked(nanos);
  }

  /** When to step with {@link Event.TimePassed} at the latest; {@link Long#MAX_VALUE} for never. */
  public long nextDeadlineNanos() {
    if (plan == null || memberTable.view() == null || drainState.hasLeft()) {
      return Instants.NEVER;
    }
    long next = settling.deadlineNanos();
    next = Instants.earlier(next, own.deadlineNanos());
    next = Instants.earlier(next, holdDown.deadlineNanos());
    next = Instants.earlier(next, listening.when(isolation.deadlineNanos()));
    next = Instants.earlier(next, drainState.deadlineNanos());
    if (holdings.waitsForDescriptions()) {
      next = Instants.earlier(next, viewNanos + DESCRIBE_NANOS);
    }
    if (holdings.keepsForNow()) {
      next = Instants.earlier(next, viewNanos + keepNanos);
    }
    if (holdings.mustAskSoon()) {
      next = Instants.earlier(next, viewNanos + SPEAK_NANOS);
    }
    return Instants.earlier(next, holdings.deadlineNanos(isolation.permitHeld()));
  }

  /** Whether this speaker has settled: the readiness that a person or a probe asks for. */
  public boolean isSettled() {
    return own.effective().settled() && !memberTable.isReplaced();
  }

  /** Who owns what; another object after each step that changed it. Null before there is a plan. */
  public @Nullable Owners owners() {
    return owners;
  }

  /** The whole state of this moment; put into words when it is asked for, on any thread. */
  public Supplier<SpeakerStatus> status(long permitUntilNanos, long nowNanos) {
    var inputs = new StatusWriter.Inputs(quorum(nowNanos), links, viewNanos, permitUntilNanos);
    return new StatusWriter(node, memberTable, own, holdings).capture(clock, inputs, nowNanos);
  }

  private void take(Event event, long nowNanos, StepEffects out) {
    switch (event) {
      case Event.Configured(Plan next, boolean asked) -> configured(next, asked, out);
      case Event.ViewInstalled(View view) -> viewInstalled(view, nowNanos, out);
      case Event.Suspected suspected -> suspected(suspected, nowNanos, out);
      case Event.Unsuspected(MemberId member) ->
          holdings.fencing().unsuspected(memberTable.nameOf(member));
      case Event.MessageReceived(MemberId from, PeerMessage message) ->
          exchange.received(from, message, out);
      case Event.OutsiderHeard heard -> outsiderHeard(heard, nowNanos);
      case Event.PermitChanged(boolean held) -> permitChanged(held, nowNanos);
      case Event.LinkSeen(LinkState link) -> linkSeen(link, nowNanos, out);
      case Event.WitnessHeard _ -> isolation.witnessHeard(listening.at(nowNanos));
      case Event.ForeignClaim claim -> foreignClaim(claim, nowNanos, out);
      case Event.Announced _ -> holdings.announced(nowNanos, out);
      case Event.DrainRequested _ -> drainState.leave();
      case Event.TimePassed _ -> {}
    }
  }

  private void configured(Plan next, boolean asked, StepEffects out) {
    plan = next.equals(plan) ? plan : next;
    memberTable.expect(next.expected());
    links.plan(next);
    holdings.plan(next, memberTable.knownNodes(), links);
    var applied =
        new Note.ConfigurationApplied(
            next.services().size(), holdings.ownership().wanted().size(), next.expected());
    // A large cluster changes every second, and little of that is news to a person.
    if (asked || !applied.equals(lastApplied)) {
      lastApplied = applied;
      out.note(applied);
    }
  }

  private void viewInstalled(View view, long nowNanos, StepEffects out) {
    List<MemberId> before = memberTable.members();
    SortedMap<String, Description> leavers = new TreeMap<>();
    for (MemberId member : before) {
      if (!view.members().contains(member)) {
        leavers.put(memberTable.nameOf(member), memberTable.descriptionOf(member));
      }
    }
    viewHadMajority = isolation.permitHeld() && quorum(nowNanos).majority();
    boolean mustSettle = memberTable.install(view);
    viewNanos = nowNanos;
    isolation.viewInstalled(leavers.values().stream().allMatch(Description::draining));
    holdDown.viewInstalled();
    settling.viewInstalled(nowNanos);
    viewIsTrusted = isolation.permitHeld() && !view.isMerge();
    if (mustSettle) {
      settling.begin(nowNanos);
      own.startOver();
    } else if (!view.isMerge() && !isolation.permitHeld()) {
      settling.doubt(nowNanos);
    }
    boolean complete = plan != null && memberTable.covers(plan.expected());
    holdings.viewInstalled(view, leavers, complete, memberTable.names(view.members()), nowNanos);
    memberTable.notesOf(view, before, leavers.keySet()).forEach(out::note);
    viewIsNew = true;
  }

  private void permitChanged(boolean held, long nowNanos) {
    if (held && !isolation.permitHeld()) {
      // Somebody who asked in the meantime was not answered, and may have claimed.
      holdings.announcer().announceAgain(nowNanos);
    }
    isolation.permitChanged(held);
  }

  private void suspected(Event.Suspected suspected, long nowNanos, StepEffects out) {
    String name = memberTable.nameOf(suspected.member());
    long lastHeardNanos = suspected.lastHeardNanos();
    isolation.suspected(listening.at(nowNanos));
    holdings.failovers().suspected(name, lastHeardNanos, nowNanos);
    holdings.fencing().suspected(name, suspected);
    long silent = lastHeardNanos == 0 ? -1 : Instants.millisBetween(lastHeardNanos, nowNanos);
    out.note(new Note.Suspected(name, silent));
  }

  private void outsiderHeard(Event.OutsiderHeard heard, long nowNanos) {
    View view = memberTable.view();
    if (view == null
        || memberTable.nodeOf(heard.outsider().member()) == null
        || memberTable.isPast(heard.outsider().view())) {
      return;
    }
    settling.outsiderHeard();
    boolean majority = quorum(nowNanos).majority();
    holdDown.outsiderHeard(heard.outsider(), view, majority, nowNanos);
  }

  private void linkSeen(LinkState link, long nowNanos, StepEffects out) {
    LinkState before = links.put(link);
    boolean unnamed = !link.present() && plan != null && !links.isNamed(link.name());
    if (unnamed) {
      links.remove(link.name());
    }
    // One that services named, and name no longer, was let go and has not failed.
    if (link.isNoNewsAfter(before) || (unnamed && (before == null || !link.general()))) {
      return;
    }
    boolean hadNone = before != null && links.usable() == 1 && !before.usable();
    if (link.usable() && hadNone && memberTable.view() != null) {
      settling.begin(nowNanos);
    }
    if (link.usable() && before != null && before.usable() && link.isOtherWireThan(before)) {
      holdings.announcer().announceAgain(link.name(), nowNanos);
    }
    out.note(new Note.LinkChanged(link.name(), link.changeFrom(before), link.usable()));
  }

  private void foreignClaim(Event.ForeignClaim claim, long nowNanos, StepEffects out) {
    LinkState link = links.get(claim.link());
    if (link == null || links.hasMac(claim.mac())) {
      return;
    }
    MemberId member = memberTable.claimant(claim.mac());
    // Members do not tell the addresses of general links without one of their own.
    boolean members = claim.states() && (member != null || (link.general() && !link.addressed()));
    if (members) {
      holdings.moves().claimed(claim, member, nowNanos);
    }
    // In a drain the claim is the next owner's, and as it should be.
    if (own.wanted().draining()) {
      return;
    }
    boolean stays = !claim.states() || holdings.heard(claim, link, nowNanos);
    boolean wrong = !members || holdings.moves().isContested(claim.ip());
    if (stays && wrong && isolation.permitHeld()) {
      holdings.defend(claim, nowNanos, out);
    }
  }

  private void advance(long nowNanos, StepEffects out) {
    View view = memberTable.view();
    if (drainState.hasLeft()) {
      return;
    }
    if (plan == null || view == null) {
      if (drainState.isLeaving() && drainState.leaveAtOnce()) {
        out.leave();
      }
      return;
    }
    holdDown.update(nowNanos);
    assure(nowNanos, out);
    describe(plan, view, nowNanos, out);
    hold(plan, nowNanos, out);
    if (own.updateAttributes(holdings.isCutShort(), links.macs(), memberTable.others(), nowNanos)) {
      sendDescription(view.id(), out);
    }
    finishDrain(nowNanos, out);
    clock.permit(isolation.permitHeld(), own.effective().settled(), nowNanos).forEach(out::note);
    Situation now = situation(nowNanos);
    clock.update(now.state(), now.why(), nowNanos).forEach(out::note);
  }

  private void assure(long nowNanos, StepEffects out) {
    var group =
        new IsolationDetector.GroupState(
            quorum(nowNanos).isAlone(),
            memberTable.expectedMembers() == 2,
            memberTable.isAnyPeerDraining());
    isolation.update(group, links.all(), listening.at(nowNanos)).forEach(out::send);
    links.doubtWitnessed(isolation.doubtsWitnessedLinks());
  }

  private void describe(Plan current, View view, long nowNanos, StepEffects out) {
    boolean complete =
        knowsAll(nowNanos) && isolation.permitHeld() && memberTable.covers(current.expected());
    boolean assured = isolation.witnessAnswers() || quorum(nowNanos).majority();
    settling.update(complete, assured, nowNanos);
    drainState.update(current.drain(), nowNanos);
    Description wanted =
        new Description(
            settling.isSettled(),
            drainState.isDraining(),
            links.advertisedNames(),
            links.lostSubnets());
    boolean changed = own.describe(wanted, memberTable.others(), nowNanos);
    if (viewIsNew && !changed) {
      own.restartConfirmation(memberTable.others(), nowNanos);
    }
    if (viewIsNew || changed) {
      sendDescription(view.id(), out);
    } else if (own.isRepeatDue(nowNanos)) {
      exchange.relayToUnconfirmed(sendDescription(view.id(), out), out);
    }
    viewIsNew = false;
    own.applyIfConfirmed(holdings.awaited(memberTable, own), nowNanos);
  }

  private PeerMessage.Described sendDescription(ViewId view, StepEffects out) {
    PeerMessage.Described said = own.message(view, holdings.isEstablished(), links.macs());
    // Before any confirmation of ours in this step, so that a newcomer knows us when it counts.
    out.sendFirst(new Effect.Broadcast(said));
    return said;
  }

  private boolean knowsAll(long nowNanos) {
    return memberTable.knowsAll() || nowNanos - viewNanos >= DESCRIBE_NANOS;
  }

  private void hold(Plan current, long nowNanos, StepEffects out) {
    SortedMap<String, NodeFacts> facts = memberTable.facts(own.effective());
    if (memberTable.isReplaced()) {
      // What the others elect under our name is the younger speaker, and not us.
      facts.remove(node);
    }
    var moment =
        new OwnershipReconciler.Moment(
            facts,
            memberTable.isEstablished(),
            quorum(nowNanos),
            links.resolve(own.effective().usableLinks()),
            knowsAll(nowNanos),
            isolation.permitHeld(),
            own.wanted().draining(),
            isolation.isHailing());
    // What was claimed on other links meanwhile may be somebody else's on these.
    List<String> back = links.pollRestored(own.effective().usableLinks());
    back.forEach(link -> holdings.wire().probeAgain(holdings.ownership().wantedOn(node, link)));
    holdings.update(moment, nowNanos, out);
    owners = holdings.owners(owners, current, memberTable, own.effective().settled());
  }

  private void finishDrain(long nowNanos, StepEffects out) {
    if (drainState.isDraining() && own.effective().draining()) {
      int unowned = holdings.ownership().unowned();
      drainState.handedOver(own.missing(), unowned, nowNanos).forEach(out::note);
    }
    if (drainState.leaveIfDue(memberTable.others().isEmpty(), nowNanos)) {
      out.leave();
    }
  }

  private QuorumStatus quorum(long nowNanos) {
    int expected = plan == null ? 0 : plan.expected().size();
    long ageNanos = nowNanos - viewNanos;
    return new QuorumStatus(
        memberTable.expectedMembers(),
        memberTable.confirmedMembers(),
        expected,
        isolation.mayClaimAlone(),
        holdDown.isSilent(nowNanos),
        viewIsTrusted && ageNanos < keepNanos,
        (viewIsTrusted || viewHadMajority) && ageNanos < SPEAK_NANOS,
        own.isUnheard());
  }

  private Situation situation(long nowNanos) {
    return new Situation(
        quorum(nowNanos),
        drainState,
        own.effective().settled(),
        settling.isSettled(),
        own.unconfirmed(),
        isolation.permitHeld(),
        isolation.isHailing(),
        isolation.doubtsWitnessedLinks(),
        memberTable.isReplaced(),
        holdings.wire().held());
  }
}
