package dev.starling.core.announce.l2;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.Note;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.WeakEvidence;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.ownership.Advertiser;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ForeignOwnerProbe;
import dev.starling.core.ownership.LinkIps;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.PlannedMoves;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.RoutinePart;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ListeningClock;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Advertises the owned IPs by ARP and NDP. It publishes the answer tables, schedules gratuitous
 * announcements, defends IPs against other hosts, and probes the segment before a claim without a
 * quorum.
 */
public final class L2Advertiser implements Advertiser, RoutinePart {
  /** Longer than the announcements of a claim, and shorter than the wait for their refresh. */
  private static final long FIRST_ROUNDS_NANOS = 10_000_000_000L;

  private final String node;
  private final StepContext step;
  private final OwnerTable table;
  private final MemberTable members;
  private final LinkTable links;
  private final ListeningClock listening;
  private final LinkConfiguration configuration;
  private final DuplicateAddressProbe probe;
  private final SegmentCheck segment;
  private final Announcer announcer;
  private final PlannedMoves moves = new PlannedMoves();
  private final DrainHandover handover = new DrainHandover();
  private final Deference deference;
  private final NodeRecords nodes;
  private final Placement placement;
  private final AddressConflicts conflicts;
  private SortedSet<String> deadLinks = Collections.emptySortedSet();

  private Assignment assignment = Assignment.NONE;
  private Set<ServiceIp> withheld = Set.of();
  private Set<ServiceIp> silent = Set.of();
  private Set<String> staleNodes = Set.of();
  private boolean draining;
  private boolean lacksWitness;
  private WeakEvidence weak = WeakEvidence.NONE;
  private long answersChangedNanos;
  private boolean mayKeepAnswering;
  private boolean answersAreStale;
  private boolean answeredElsewhere;

  /** Whether this speaker has lacked a quorum or heard a rival since it lost its lease. */
  private boolean disputedInLapse;

  private Event.@Nullable ForeignClaim lastClaim;

  /**
   * Creates an advertiser that answers for nothing.
   *
   * @param links the table that this advertiser keeps up to date; the speaker describes it to peers
   * @param seed for the jitter of announcements and probes
   */
  public L2Advertiser(
      StepContext step,
      MemberTable members,
      OwnerTable table,
      LinkTable links,
      NodeRecords nodes,
      Placement placement,
      long seed) {
    this.placement = placement;
    this.nodes = nodes;
    this.step = step;
    this.members = members;
    this.table = table;
    this.links = links;
    node = step.node();
    listening = step.listening();
    configuration = new LinkConfiguration(node);
    announcer = new Announcer(seed);
    deference = new Deference(members, nodes);
    conflicts = new AddressConflicts(node, this::isClusterMac);
    probe = new DuplicateAddressProbe(seed, listening);
    segment = new SegmentCheck(step, links, configuration, probe, deference);
  }

  /** Announces all IPs again, because the clients have followed another host. */
  public void announceAgain(long nowNanos) {
    announcer.announceAgain(nowNanos);
  }

  /** Returns the claim rules of layer 2, with the probes that they need. */
  public ForeignOwnerProbe segment() {
    return segment;
  }

  /** Returns how many IPs are not claimed because a host outside the group answers for them. */
  public int answeredElsewhere() {
    return probe.answeredElsewhere();
  }

  /** Returns a problem for each other machine that uses an IP which this speaker answers for. */
  @Override
  public List<Problem> problems() {
    return conflicts.problems();
  }

  private boolean isClusterMac(String mac) {
    return links.hasMac(mac) || members.memberWithMac(mac) != null || deference.isPeer(mac);
  }

  /**
   * Sets the owned IPs that get no answers or announcements yet, because the kernel still lacks
   * their address or forwarding rule.
   */
  public void withhold(Set<ServiceIp> forAddresses, Set<ServiceIp> forRules) {
    Set<ServiceIp> ips = forAddresses;
    if (!forRules.isEmpty()) {
      ips = new HashSet<>(forRules);
      ips.addAll(forAddresses);
    }
    answersAreStale |= !ips.equals(withheld);
    withheld = ips;
  }

  @Override
  public void keepSilent(Set<ServiceIp> ips) {
    answersAreStale |= !ips.equals(silent);
    silent = ips;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, out) -> plan(it, out));
    on.change(Event.LinksConfigured.class, (_, _, out) -> linksConfigured(out));
    on.change(
        Event.AddressesReserved.class,
        (it, _, _) ->
            segment.reserve(it.addresses(), ip -> assignment.services().apply(ip) != null));
    on.change(Event.ViewInstalled.class, (it, now, _) -> viewInstalled(it.view(), now));
    on.change(Event.LeaseChanged.class, (_, now, _) -> leaseChanged(now));
    on.change(Event.AnnouncementsDropped.class, (_, now, _) -> announcer.announceAgain(now));
    on.change(Event.OutsiderHeard.class, (it, _, _) -> segment.groupHeard(it.outsider().view()));
    on.change(Event.LinkSeen.class, (it, now, out) -> linkSeen(it.link(), now, out));
    on.change(Event.BondPortsChanged.class, (it, _, _) -> links.bondPorts(it.macs()));
    on.report(
        Event.ForeignClaim.class,
        (it, now, out) -> {
          foreignClaim(it, now, out);
          boolean owned = assignment.served().containsKey(it.ip());
          disputedInLapse |= owned && !step.hasLease();
          return owned;
        });
    on.report(Event.ProbeAnswered.class, this::probeAnswered);
  }

  private void plan(Event.PlanChanged changed, StepEffects out) {
    LinkPolicy policy = changed.linkPolicy();
    replacePlan(changed.plan());
    deference.plan(changed.plan(), policy);
    links.policy(policy, changed.placement());
    probe.onCards(policy.cardPrefixes().keySet());
    conflicts.yielding(policy.yielding());
    configuration.request(changed.plan(), policy, out);
  }

  /**
   * Announces again if a peer may have probed and claimed the IPs while the lease was lost. Doing
   * so after every lapse would give a late speaker, and its peers, more work for each IP.
   */
  private void leaseChanged(long nowNanos) {
    if (step.hasRegainedLease()
        && (disputedInLapse
            || !step.wasLapseHarmless(members.names(members.members()), nowNanos))) {
      announcer.announceAgain(nowNanos);
    }
    disputedInLapse &= !step.hasLease();
  }

  /** Returns whether the reply is for an IP of this node, which another machine may use too. */
  private boolean probeAnswered(Event.ProbeAnswered reply, long nowNanos, StepEffects out) {
    boolean owned = assignment.served().containsKey(reply.target());
    if (owned) {
      var claim =
          new Event.ForeignClaim(reply.target(), reply.link(), reply.mac().toString(), true);
      recordSighting(claim, nowNanos, out);
    }
    return owned;
  }

  /** Sends the announcements and the probes for conflicts that are due. */
  @Override
  public boolean advance(long nowNanos, StepEffects out) {
    if (Instants.hasCome(movesDeadlineNanos(), nowNanos)) {
      return true;
    }
    if (!Instants.hasCome(framesDeadlineNanos(), nowNanos)) {
      return false;
    }
    List<Problem> before = conflicts.problems();
    sendDueFrames(nowNanos, out);
    return !before.equals(conflicts.problems());
  }

  @Override
  public boolean isSteady(long nowNanos) {
    return !segment.isRequired() && !draining && !moves.hasClaims();
  }

  private void replacePlan(Plan next) {
    links.plan(next);
    announcer.forgetLinks(link -> !links.isNamed(link));
  }

  private void linksConfigured(StepEffects out) {
    configuration.confirm(out);
    answersAreStale = true;
    segment.linksConfigured();
  }

  private void viewInstalled(View view, long nowNanos) {
    if (view.isMerge()) {
      announcer.announceAgain(nowNanos);
    }
    probe.viewInstalled(listening.at(nowNanos));
  }

  private void linkSeen(LinkState link, long nowNanos, StepEffects out) {
    LinkState before = links.put(link);
    boolean unnamed = !link.present() && step.plan() != null && !links.isNamed(link.name());
    if (unnamed) {
      links.remove(link.name());
    }
    // Ignore a link that no service names any more: it was closed on purpose and has not failed.
    boolean wantedAsGeneral = link.general() && links.isNamed(ServicePlan.ANY_LINK);
    if (link.isNoNewsAfter(before) || (unnamed && (before == null || !wantedAsGeneral))) {
      return;
    }
    if (link.usable() && before != null && before.usable() && link.isOtherWireThan(before)) {
      announcer.announceAgain(link.name(), nowNanos);
    }
    if (!link.usable() && before != null && before.usable()) {
      announceOnSiblings(before, nowNanos);
    }
    out.note(new Note.LinkChanged(link.name(), link.changeFrom(before), link.usable()));
  }

  /*
   * Announces the IPs again on the other links in a failed link's subnet. The node keeps its IPs,
   * but clients still have the failed card's MAC address.
   */
  private void announceOnSiblings(LinkState failed, long nowNanos) {
    links.siblingsOf(failed).forEach(sibling -> announcer.announceAgain(sibling, nowNanos));
  }

  private void recordSighting(Event.ForeignClaim claim, long nowNanos, StepEffects out) {
    LinkState link = links.get(claim.link());
    // Skip a link that has no IP address and serves the services that name no link. Members do not
    // send the MAC addresses of such links, so a member would look like a foreign host.
    if (link != null && (link.addressed() || !link.general())) {
      conflicts.heard(claim.link(), claim.ip(), claim.mac(), claim.states(), nowNanos, out);
    }
  }

  private void foreignClaim(Event.ForeignClaim claim, long nowNanos, StepEffects out) {
    LinkState link = links.get(claim.link());
    if (link == null || links.hasMac(claim.mac())) {
      return;
    }
    recordSighting(claim, nowNanos, out);
    MemberId member = members.memberWithMac(claim.mac());
    // Members do not send the MAC addresses of general links (for services that name no link)
    // without an IP address, so any claim on such a link counts as a member's.
    boolean byMember = claim.states() && (member != null || (link.general() && !link.addressed()));
    if (byMember) {
      moves.claimed(claim, member, nowNanos);
    }
    // During a drain, do not defend the IP: the claim comes from its next owner.
    if (draining) {
      if (byMember && assignment.served().containsKey(claim.ip())) {
        handover.claimed(claim.ip());
      }
      return;
    }
    boolean keepsIp = !claim.states() || contestClaim(claim, link, nowNanos);
    boolean conflict = !byMember || moves.isContested(claim.ip());
    if (keepsIp && conflict && step.hasLease() && !conflicts.yieldsTo(claim.ip(), claim.mac())) {
      defend(claim, nowNanos, out);
    }
  }

  /** Tells the probes of another host's claim, and returns whether this node keeps the IP. */
  private boolean contestClaim(Event.ForeignClaim claim, LinkState link, long nowNanos) {
    boolean lower = link.mac() != null && claim.mac().compareTo(link.mac()) < 0;
    lastClaim = claim;
    boolean member = members.memberWithMac(claim.mac()) != null;
    probe.answeredBy(claim.ip(), claim.mac(), member, isByLastOwner(claim), listening.at(nowNanos));
    deference.claimedByAnother(claim.ip());
    boolean defers = deference.defers(claim.ip());
    // The larger group may have a quorum, and then it does not yield to a lower MAC address.
    boolean losesTie = lower || defers || (segment.yields() && !member);
    boolean keeps = probe.heard(claim.ip(), losesTie, listening.at(nowNanos));
    if (defers && !keeps) {
      probe.standBack(claim.ip());
      placement.interruptHold(claim.ip(), nowNanos);
    }
    return keeps;
  }

  /** A speaker that has just started knows no last owner, so any host may be that. */
  private boolean isByLastOwner(Event.ForeignClaim claim) {
    String last = table.ledger.lastOwner(claim.ip());
    DescribedHost host = nodes.host(last);
    return last == null || (host != null && host.hasMac(claim.mac()));
  }

  private void defend(Event.ForeignClaim claim, long nowNanos, StepEffects out) {
    SortedSet<ServiceIp> answered = announcer.answers().get(claim.link());
    if (answered != null && answered.contains(claim.ip()) && announcer.defend(claim, nowNanos)) {
      noteConflict(claim, out);
    }
  }

  private void noteConflict(Event.ForeignClaim claim, StepEffects out) {
    String member = members.nodeWithMac(claim.mac());
    out.note(new Note.ConflictHeard(claim.ip().text(), claim.link(), claim.mac(), member));
  }

  @Override
  public void prepare(ElectionInputs now, long nowNanos, StepEffects out) {
    // When a link returns, probe its IPs again, because another host may have claimed them there.
    for (String link : links.pollRestored(now.usableLinks())) {
      probe.probeAgain(ipsOn(link));
    }
    for (String name : links.demotion().deadLinks()) {
      LinkState dead = links.get(name);
      if (dead != null && !deadLinks.contains(name)) {
        announceOnSiblings(dead, nowNanos);
      }
    }
    deadLinks = links.demotion().deadLinks();
    follow(now.solitude().weak(), nowNanos);
    segment.prepare(now, nowNanos);
    disputedInLapse |= segment.isRequired() && !step.hasLease();
    draining = now.draining();
    lacksWitness = now.solitude().lacksWitness();
    // Keep answering for a moved IP only if no probes are needed. Without a quorum the next owner
    // probes first, and would not claim an IP that this speaker still answers for.
    mayKeepAnswering = !now.quorum().mustProbe() && canServe(now.self());
  }

  /** Ends the provisional claims, in favour of a peer if there is one. */
  private void follow(WeakEvidence next, long nowNanos) {
    if (next.phase() != weak.phase() && !weak.provisional().isEmpty()) {
      switch (next.phase()) {
        case REVOKED -> probe.probeAgain(List.copyOf(weak.provisional()));
        case ENDING -> probe.verify(listening.at(nowNanos));
        // The router has missed the announcements.
        case NONE -> announcer.announceAgain(nowNanos);
        case HEAD_START, SERVING -> {}
      }
    }
    weak = next;
  }

  private static boolean canServe(@Nullable NodeFacts self) {
    return self != null && self.settled() && !self.draining() && !self.usableLinks().isEmpty();
  }

  private List<ServiceIp> ipsOn(String link) {
    Plan plan = step.plan();
    List<ServicePlan> services = plan == null ? List.of() : plan.services();
    return services.stream()
        .filter(service -> service.linksOf(node).contains(link))
        .flatMap(service -> service.ips().stream())
        .sorted()
        .toList();
  }

  @Override
  public void emit(Assignment next, long nowNanos, StepEffects out) {
    if (!table.stale().equals(staleNodes)) {
      staleNodes = table.stale();
      if (!staleNodes.isEmpty() && !staleNodes.contains(node)) {
        // Announce again: a peer with an outdated plan may have answered for this node's IPs, and
        // clients remember its MAC address.
        announcer.announceAgain(nowNanos);
      }
    }
    defer(nowNanos, out);
    if (next.election() != assignment.election()) {
      assignment = next;
      moves.elected(
          ownedLinks((ip, service) -> service.linksOf(node, ip, links.ipLinks())),
          next,
          mayKeepAnswering,
          nowNanos);
      answersAreStale = true;
    }
    answersAreStale |= handover.update(draining, nowNanos);
    if (answersAreStale) {
      answersAreStale = false;
      SortedMap<ServiceIp, SortedSet<String>> ready = ownedLinks(configuration::linksOf);
      withheld.forEach(ip -> ready.remove(ip));
      silent.forEach(ip -> ready.remove(ip));
      handover.taken().forEach(ip -> ready.remove(ip));
      if (announcer.answer(LinkIps.of(segment.usableLinks(), ready), nowNanos)) {
        answersChangedNanos = nowNanos;
      }
    }
    var answers = moves.publish(announcer.answers(), segment.usableLinks(), nowNanos);
    if (answers != null) {
      out.publish(new Effect.Publish(answers));
    }
    moves.reminders(nowNanos).forEach(each -> announcer.remind(each, nowNanos));
    sendDueFrames(nowNanos, out);
    sendProbes(nowNanos, out);
    noteAnsweredElsewhere(out);
  }

  private void sendDueFrames(long nowNanos, StepEffects out) {
    if (step.hasLease()) {
      announcer.sendDelayedDefences(draining, nowNanos).forEach(claim -> noteConflict(claim, out));
      announcer.due(nowNanos).forEach((link, due) -> announce(link, due, nowNanos, out));
    }
    // Look for address conflicts only with a quorum. Without one the duplicate address probe runs
    // instead, and this speaker yields to any reply.
    boolean undisputed = step.hasLease() && !draining && !segment.isRequired();
    conflicts.update(announcer.answers(), undisputed, nowNanos, out);
  }

  private void defer(long nowNanos, StepEffects out) {
    SortedSet<ServiceIp> unanswerable =
        segment.isRequired() ? links.demotion().unanswerable() : Collections.emptySortedSet();
    if (deference.withhold(unanswerable, advertised())) {
      announcer.announceAgain(nowNanos);
    }
    SortedSet<ServiceIp> some = unanswerable.isEmpty() ? weak.provisional() : unanswerable;
    if (some.isEmpty() && segment.isRequired()) {
      some = links.strandedIps();
    }
    deference.update(segment.isRequired() && lacksWitness ? deference.allIps() : some, out);
  }

  private void announce(
      String link, List<AnnouncementSchedule.Due<ServiceIp>> due, long nowNanos, StepEffects out) {
    // On weak evidence, a refresh could reach the clients of a peer that this host does not hear.
    Set<ServiceIp> quiet =
        nowNanos - answersChangedNanos > FIRST_ROUNDS_NANOS ? weak.claimable() : Set.of();
    var items =
        due.stream()
            .filter(it -> deference.announces(it.key()) && !quiet.contains(it.key()))
            .toList();
    // In a drain, a repetition could follow the successor's announcement, and lead clients back.
    if (!items.isEmpty() && !draining) {
      out.frame(new Effect.Announce(link, items));
    }
  }

  private SortedMap<ServiceIp, SortedSet<String>> ownedLinks(
      BiFunction<ServiceIp, ServicePlan, SortedSet<String>> linksOf) {
    SortedMap<ServiceIp, SortedSet<String>> owned = new TreeMap<>();
    assignment
        .served()
        .forEach(
            (ip, service) ->
                owned.put(
                    ip,
                    service.isDelivered()
                        ? Collections.emptySortedSet()
                        : linksOf.apply(ip, service)));
    return owned;
  }

  private void sendProbes(long nowNanos, StepEffects out) {
    List<ServiceIp> due = probe.dueProbes(listening.at(nowNanos));
    if (due.isEmpty()) {
      return;
    }
    SortedMap<ServiceIp, SortedSet<String>> names = new TreeMap<>();
    for (ServiceIp ip : due) {
      ServicePlan service = assignment.services().apply(ip);
      if (service != null) {
        names.put(ip, configuration.linksOf(ip, service));
      }
    }
    LinkIps.of(segment.usableLinks(), names)
        .forEach((link, ips) -> out.frame(new Effect.Ask(link, List.copyOf(ips))));
  }

  private void noteAnsweredElsewhere(StepEffects out) {
    boolean now = probe.answeredElsewhere() > 0;
    if (now == answeredElsewhere) {
      return;
    }
    answeredElsewhere = now;
    Event.ForeignClaim claim = lastClaim;
    out.note(
        now && claim != null
            ? new Note.AnsweredElsewhere(true, claim.ip().text(), claim.mac())
            : new Note.AnsweredElsewhere(false, "", ""));
  }

  @Override
  public Predicate<ServiceIp> advertised() {
    SortedMap<String, SortedSet<ServiceIp>> answers = announcer.answers();
    return ip -> answers.values().stream().anyMatch(ips -> ips.contains(ip));
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(movesDeadlineNanos(), framesDeadlineNanos());
  }

  /** Returns when the IPs that this node answers for may change. */
  private long movesDeadlineNanos() {
    long next = Instants.earlier(listening.when(probe.deadlineNanos()), moves.deadlineNanos());
    return Instants.earlier(next, handover.deadlineNanos());
  }

  private long framesDeadlineNanos() {
    long next = conflicts.deadlineNanos();
    return step.hasLease() ? Instants.earlier(next, announcer.deadlineNanos()) : next;
  }
}
