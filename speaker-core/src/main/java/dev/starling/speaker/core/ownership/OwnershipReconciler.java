package dev.starling.speaker.core.ownership;

import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.Description;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.LinkState;
import dev.starling.speaker.core.Note;
import dev.starling.speaker.core.Owners;
import dev.starling.speaker.core.Plan;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.StepEffects;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.l2.Announcer;
import dev.starling.speaker.core.l2.DuplicateAddressProbe;
import dev.starling.speaker.core.l2.LinkTable;
import dev.starling.speaker.core.l2.PlannedMoves;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.ListeningClock;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What this speaker holds: from who owns what, over the question to the wire, to what is answered
 * for and announced, and to the records of it.
 */
public final class OwnershipReconciler {
  /**
   * What an election depends on, apart from the services.
   *
   * @param established whether a member says that the group has come into being
   * @param handingOver whether the others are to take over, and may have
   */
  public record Moment(
      SortedMap<String, NodeFacts> facts,
      boolean established,
      QuorumStatus quorum,
      SortedMap<String, SortedSet<String>> usableLinks,
      boolean known,
      boolean permitHeld,
      boolean handingOver,
      boolean hailing) {}

  private record Input(
      SortedMap<String, NodeFacts> facts,
      SortedMap<String, NodeFacts> expectedFacts,
      SortedMap<String, SortedSet<String>> usableLinks,
      @Nullable Silence available,
      @Nullable Silence unique,
      boolean keeps,
      boolean known,
      boolean mustAsk,
      boolean mustAskSoon,
      boolean mayAsk,
      boolean fencing,
      SortedSet<String> leftOut,
      long wireChanges) {}

  private final String node;
  private final UnaryOperator<String> members;
  private final OwnerTable ownership = new OwnerTable();
  private final DuplicateAddressProbe wire;
  private final ListeningClock listening;
  private final FencingDelay fencing;
  private final BootstrapBarrier bootstrap;
  private final DrainSuccessors successors;
  private final Claims claims;
  private final Announcer announcer;
  private final FailoverTracker failovers = new FailoverTracker();
  private final PlannedMoves moves = new PlannedMoves();

  private SortedMap<String, Description> gone = new TreeMap<>();
  private Claims.Trigger trigger = Claims.Trigger.OTHER;
  private @Nullable Input lastInput;
  private String epoch = "";
  private long viewNanos;
  private boolean elsewhere;
  private SortedSet<ServiceIp> linkless = new TreeSet<>();
  private SortedSet<String> named = new TreeSet<>();
  private Event.@Nullable ForeignClaim lastClaim;

  /**
   * Nothing is held yet.
   *
   * @param members the node of the member that a hardware address belongs to, or an empty text
   */
  public OwnershipReconciler(
      String node,
      long seed,
      long leaseNanos,
      UnaryOperator<String> members,
      ListeningClock listening) {
    this.listening = listening;
    this.node = node;
    this.members = members;
    claims = new Claims(node);
    announcer = new Announcer(seed);
    wire = new DuplicateAddressProbe(seed, listening);
    fencing = new FencingDelay(leaseNanos);
    bootstrap = new BootstrapBarrier(node);
    successors = new DrainSuccessors(node);
  }

  public FencingDelay fencing() {
    return fencing;
  }

  public OwnerTable ownership() {
    return ownership;
  }

  /** Whether the group has come into being, as far as this speaker knows. */
  public boolean isEstablished() {
    return bootstrap.isOver();
  }

  /** Whether it has come into being by time alone, which whoever joined since cannot know. */
  public boolean isCutShort() {
    return bootstrap.isCutShort();
  }

  /** Who has to confirm what {@code own} wants before it is in effect. */
  public List<MemberId> awaited(MemberTable memberTable, LocalMemberState own) {
    return successors.requiredAcks(memberTable, own, ownership);
  }

  public Announcer announcer() {
    return announcer;
  }

  public FailoverTracker failovers() {
    return failovers;
  }

  public DuplicateAddressProbe wire() {
    return wire;
  }

  /** The services are those of {@code plan}, to be owned by nodes of {@code known}. */
  public void plan(Plan plan, Collection<String> known, LinkTable links) {
    ownership.plan(plan, known);
    successors.invalidate();
    announcer.forgetLinks(link -> !links.isNamed(link));
    named = links.named();
    trigger = Claims.Trigger.CONFIGURATION;
    lastInput = null;
  }

  /**
   * A view is in force.
   *
   * @param leavers what whoever is no longer in it had told of itself
   * @param complete whether everybody is in it who ought to be
   * @param nodes who is in it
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
      announcer.announceAgain(nowNanos);
    }
    failovers.viewInstalled(nodes);
    wire.viewInstalled(listening.at(nowNanos));
  }

  /**
   * Who owns what of {@code plan}; {@code before} itself if that is the same. Asked in each step,
   * so what is large in it must be the same object while it does not change.
   */
  public Owners owners(
      @Nullable Owners before, Plan plan, MemberTable memberTable, boolean settled) {
    Owners now =
        new Owners(
            ownership.owners(),
            linkless,
            plan,
            new TreeSet<>(memberTable.names(memberTable.members())),
            settled && memberTable.isOldest());
    return before != null && before.equals(now) ? before : now;
  }

  /** The first frames are on the wire. */
  public void announced(long nowNanos, StepEffects out) {
    failovers.announced(nowNanos).forEach(flight -> out.note(new Note.Failover(flight)));
  }

  /**
   * Somebody else claims one of the IPs, or answers for it.
   *
   * @param on the link it was heard on
   * @return whether a claim of this speaker's stays
   */
  public boolean heard(Event.ForeignClaim claim, LinkState on, long nowNanos) {
    boolean lower = on.mac() != null && claim.mac().compareTo(on.mac()) < 0;
    lastClaim = claim;
    return wire.heard(claim.ip(), lower, listening.at(nowNanos));
  }

  public PlannedMoves moves() {
    return moves;
  }

  /** Says what is right once more, if this speaker answers for it there. */
  public void defend(Event.ForeignClaim claim, long nowNanos, StepEffects out) {
    SortedSet<ServiceIp> ours = announcer.answers().getOrDefault(claim.link(), new TreeSet<>());
    if (ours.contains(claim.ip()) && announcer.defend(claim, nowNanos)) {
      tellOf(claim, out);
    }
  }

  private void tellOf(Event.ForeignClaim claim, StepEffects out) {
    String member = members.apply(claim.mac());
    out.note(new Note.ConflictHeard(claim.ip().text(), claim.link(), claim.mac(), member));
  }

  /** Elects anew if anything has changed, and answers, announces and asks accordingly. */
  public void update(Moment now, long nowNanos, StepEffects out) {
    if (!now.quorum().mustAsk()) {
      wire.forget();
    }
    wire.evaluate(now.quorum().isAlone(), listening.at(nowNanos));
    fencing.update(now.quorum().majority(), nowNanos);
    bootstrap.update(now.facts(), now.established(), nowNanos);
    elect(now, nowNanos, out);
    var answers = moves.publish(announcer.answers(), now.usableLinks(), nowNanos);
    if (answers != null) {
      out.frame(new Effect.Publish(answers));
    }
    trigger = Claims.Trigger.OTHER;
    moves.reminders(nowNanos).forEach(each -> announcer.remind(each, nowNanos));
    if (now.permitHeld()) {
      announcer.defendLate(now.handingOver(), nowNanos).forEach(claim -> tellOf(claim, out));
      announcer.due(nowNanos).forEach((link, due) -> out.frame(new Effect.Announce(link, due)));
    }
    ask(now.usableLinks(), nowNanos, out);
    tellOfOthers(out);
  }

  private void elect(Moment now, long nowNanos, StepEffects out) {
    QuorumStatus quorum = now.quorum();
    // Without a permit nothing of what was ours is still ours: others have asked and not heard us.
    boolean mayAsk = now.permitHeld() && (quorum.silence(false) == null || now.hailing());
    var input =
        new Input(
            now.facts(),
            bootstrap.expectedFacts(now.facts(), named),
            now.usableLinks(),
            quorum.silence(false),
            quorum.silence(true),
            quorum.keeps(true),
            now.known(),
            quorum.mustAsk(),
            quorum.mustAskSoon(),
            mayAsk,
            fencing.isOpen(nowNanos),
            fencing.leftOut(nowNanos),
            wire.changes());
    if (input.equals(lastInput)) {
      return;
    }
    lastInput = input;
    SortedMap<ServiceIp, String> before = ownership.owners();
    OwnerTable.Gate gate =
        (want, owner, previous, claimable) -> {
          boolean asks = !want.service().unique() && owner.equals(node) && input.mustAsk();
          boolean gains = owner.equals(node) && !owner.equals(previous);
          return !isAwaited(want, previous, input)
              && !(gains && bootstrap.isForAnotherNode(want, input.expectedFacts()))
              && (!asks
                  || (mayAsk
                      && wire.admits(
                          want.ip(), past(previous, now), claimable, listening.at(nowNanos))));
        };
    wire.begin();
    // Whoever has not spoken in this view may not have let go yet: it does so before it speaks.
    ownership.elect(now.facts(), quorum, now.known() ? null : node, gate, nowNanos);
    wire.end();
    SortedSet<ServiceIp> without = ownership.linkless(now.facts());
    linkless = without.equals(linkless) ? linkless : without;
    Claims.Outcome outcome = claims.compare(before, ownership, now.facts(), gone, trigger);
    boolean planned = trigger == Claims.Trigger.CONFIGURATION;
    moves.elected(outcome.owned(), ownership, mayGoOn(now), planned, nowNanos);
    announcer.answer(Announcer.byLink(now.usableLinks(), outcome.owned()), nowNanos);
    failovers.claimed(outcome.claims(), node, epoch, viewNanos, nowNanos);
    outcome.notes().forEach(out::note);
  }

  /*
   * Whether this speaker could answer on for what it loses. Without a majority whoever is to have
   * an IP asks the segment first, and would hear us.
   */
  private boolean mayGoOn(Moment now) {
    NodeFacts ours = now.facts().get(node);
    return !now.quorum().mustAsk()
        && ours != null
        && ours.settled()
        && !ours.draining()
        && !ours.usableLinks().isEmpty();
  }

  /* Whoever is in the view lets go by himself. */
  private boolean isAwaited(OwnerTable.Wanted want, @Nullable String previous, Input input) {
    String last = previous == null ? ownership.lastOwnerBefore(want.ip()) : previous;
    boolean unknown = last == null || !input.facts().containsKey(last);
    return unknown
        && (want.service().unique()
            ? input.fencing()
            : last != null && input.leftOut().contains(last));
  }

  private DuplicateAddressProbe.Past past(@Nullable String previous, Moment now) {
    NodeFacts of = previous == null ? null : now.facts().get(previous);
    if (of == null) {
      return DuplicateAddressProbe.Past.UNKNOWN;
    }
    if (of.node().equals(node)) {
      return DuplicateAddressProbe.Past.OWN;
    }
    return of.draining()
        ? DuplicateAddressProbe.Past.HANDED_OVER
        : DuplicateAddressProbe.Past.UNKNOWN;
  }

  private void ask(
      SortedMap<String, SortedSet<String>> usableLinks, long nowNanos, StepEffects out) {
    List<ServiceIp> questions = wire.dueProbes(listening.at(nowNanos));
    if (questions.isEmpty()) {
      return;
    }
    SortedMap<ServiceIp, SortedSet<String>> links = new TreeMap<>();
    for (ServiceIp ip : questions) {
      ServicePlan service = ownership.serviceOf(ip);
      links.put(ip, service == null ? Collections.emptySortedSet() : service.linksOf(node));
    }
    Announcer.byLink(usableLinks, links)
        .forEach((link, ips) -> out.frame(new Effect.Ask(link, List.copyOf(ips))));
  }

  private void tellOfOthers(StepEffects out) {
    boolean now = wire.held() > 0;
    if (now == elsewhere) {
      return;
    }
    elsewhere = now;
    Event.ForeignClaim claim = lastClaim;
    out.note(
        now && claim != null
            ? new Note.AnsweredElsewhere(true, claim.ip().text(), claim.mac())
            : new Note.AnsweredElsewhere(false, "", ""));
  }

  /** Why IPs without an owner have none, as far as whoever answered before is concerned. */
  public SortedMap<ServiceIp, Silence> silences() {
    SortedMap<ServiceIp, Silence> silences = wire.silences();
    Input last = lastInput;
    if (last != null && !last.expectedFacts().isEmpty()) {
      for (OwnerTable.Wanted want : ownership.wanted().values()) {
        if (bootstrap.isForAnotherNode(want, last.expectedFacts())) {
          silences.put(want.ip(), Silence.SETTLING);
        }
      }
    }
    if (last != null && (last.fencing() || !last.leftOut().isEmpty())) {
      for (OwnerTable.Wanted want : ownership.wanted().values()) {
        if (isAwaited(want, ownership.owners().get(want.ip()), last)) {
          silences.put(want.ip(), Silence.SUCCESSION);
        }
      }
    }
    return silences;
  }

  /** When there is something to do, without any event. */
  public long deadlineNanos(boolean permitHeld) {
    long next = Instants.earlier(listening.when(wire.deadlineNanos()), fencing.deadlineNanos());
    next = Instants.earlier(next, bootstrap.deadlineNanos());
    next = Instants.earlier(next, moves.deadlineNanos());
    return permitHeld ? Instants.earlier(next, announcer.deadlineNanos()) : next;
  }

  /** Whether the last election was one without questions, that will not stay so. */
  public boolean mustAskSoon() {
    Input last = lastInput;
    return last != null && last.mustAskSoon();
  }

  /** Whether the last election was one in which somebody had not described himself yet. */
  public boolean waitsForDescriptions() {
    Input last = lastInput;
    return last != null && !last.known();
  }

  /** Whether the last election was one that let an owner without a majority keep its IPs. */
  public boolean keepsForNow() {
    Input last = lastInput;
    return last != null && last.keeps();
  }
}
