package dev.starling.core.ownership.placement;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.DescriptionExchange;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.core.step.wire.Protocol;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares this node's <i>standing</i> to its peers, and collects theirs for the election. A
 * standing is what a node says about its own rank: its health, its place in {@code prefer}, whether
 * its failback time has passed, and the IPs that it holds. Without this part only the hash would
 * choose the owners, even a node whose application is down.
 *
 * <p>Suppose that n1's file has {@code prefer: [n1, n2]}, and n2's already has {@code [n2, n1]}. If
 * each ranked both nodes by its own file, both would claim the IP. Instead each declares only its
 * own position, and all members sort the same declarations. PlacementSimTest shows that such files
 * give one owner.
 */
public final class Placement implements Part, FieldSource {

  private static final Problem TOO_LARGE =
      ProblemCode.PLACEMENT_TOO_LARGE.of(
          "This node's placement does not fit into one message, so checks, together, prefer and"
              + " failback are ignored for some IPs.",
          "Give these settings to fewer services, or divide the services among several clusters.");

  private final String node;
  private final MemberTable members;
  private final DescriptionExchange exchange;
  private final DeclaredStandings peers;
  private final CheckResults checks;
  private final LocalHealth health;
  private final LocalRank rank;
  private final LocalStanding local;
  private final Moves moves;
  private List<ServicePlan> movable = List.of();
  private final UnacknowledgedStandings own = new UnacknowledgedStandings();
  private final ClaimDelays delays = new ClaimDelays();
  private final RulesComparison comparison = new RulesComparison();
  private SortedMap<String, ServiceRule> shared = Collections.emptySortedMap();
  private SortedMap<ServiceIp, String> owners = new TreeMap<>();
  private final Set<ServiceIp> owned = new HashSet<>();
  private Set<ServiceIp> inherited = Set.of();
  private Standings standings = Standings.NONE;
  private long membersRevision = -1;
  private long healthRevision = -1;

  private Standing derived = Standing.NEUTRAL;
  private @Nullable Allotment allotment;
  private boolean expectsAllotment;
  private boolean hasServices;
  private boolean allotmentIsNew;
  private int bytesMax;

  private boolean used;
  private boolean candidate;
  private boolean wasCandidate;

  private boolean managesAddresses;
  private boolean fromFile;
  private boolean ownIsStale;
  private boolean standingsAreStale;

  public Placement(String node, MemberTable members, DescriptionExchange exchange) {
    this.node = node;
    this.members = members;
    this.exchange = exchange;
    peers = new DeclaredStandings(members);
    checks = new CheckResults(members, peers, this::has);
    health = checks.health;
    rank = checks.rank;
    local = new LocalStanding(node, rank);
    moves = new Moves(node);
  }

  /** Returns the health of this node's services. */
  public LocalHealth health() {
    return health;
  }

  public LocalRank rank() {
    return rank;
  }

  /** Returns the exchange of health challenges. */
  public HealthChallenges challenges() {
    return health.challenges;
  }

  /** Advances the health challenges. Runs before the description of a step is made. */
  @Override
  public void derive(long nowNanos, StepEffects out) {
    var role = new HealthChallenges.Role(node, candidate, owners, inherited, own.latest().held());
    checks.advance(role, nowNanos, out);
  }

  private boolean has(ServiceIp ip) {
    return owned.contains(ip) || inherited.contains(ip);
  }

  /** Follows the plans, the merges and the results of the health checks. */
  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, now, _) -> plan(it, now));
    on.change(Event.HealthChanged.class, (it, now, _) -> checks.handle(it, now));
    on.change(Event.ChecksRan.class, (it, now, _) -> checks.handle(it, now));
    on.change(Event.AddressesRefused.class, (it, now, _) -> checks.handle(it, now));
    on.change(Event.Paused.class, (it, now, _) -> checks.handle(it, now));
    on.change(
        Event.ServiceMoved.class,
        (it, _, _) -> {
          moves.request(it.service(), it.host());
          followMoves();
        });
    on.change(Event.ViewInstalled.class, (it, now, _) -> viewInstalled(it.view(), now));
  }

  @Override
  public void begin(long nowNanos) {
    health.endFirstWaitIfDue(nowNanos);
  }

  private void viewInstalled(View view, long nowNanos) {
    if (view.isMerge()) {
      local.holds.merged(nowNanos);
      ownIsStale = true;
    }
    if (view.members().size() == 1) {
      delays.lostPeers(local.impaired(), nowNanos);
    }
  }

  private void plan(Event.PlanChanged changed, long nowNanos) {
    checks.handle(changed, nowNanos);
    rank.plan(changed.placement());
    local.plan(changed);
    managesAddresses = !changed.addresses().isEmpty();
    fromFile = changed.fromFile();
    peers.plan(changed);
    hasServices = !changed.plan().services().isEmpty();
    used = !changed.placement().equals(PlacementRules.NONE);
    shared = changed.fromFile() ? Collections.emptySortedMap() : changed.placement().services();
    movable = fromFile ? changed.plan().services() : List.of();
    followMoves();
    standingsAreStale = true;
  }

  private void followMoves() {
    // For 0.5 members: they would not elect by the bid of a move, so it waits until they have left.
    boolean usable = !moves.isEmpty() && members.nodesBelow(Protocol.V0_6).isEmpty();
    ownIsStale |=
        local.takeMoved(
            usable
                ? movable.stream().filter(it -> moves.isMovedHere(it.name())).toList()
                : List.of());
  }

  /** A service that was moved to another host comes here only if that host cannot serve it. */
  private void endMovesOfGains(SortedMap<ServiceIp, String> elected) {
    for (ServicePlan service : moves.isEmpty() ? List.<ServicePlan>of() : movable) {
      if (moves.isMovedElsewhere(service.name())
          && service.ips().stream().anyMatch(ip -> node.equals(elected.get(ip)) && !has(ip))) {
        moves.request(service.name(), /* host= */ null);
      }
    }
  }

  /** Takes the circumstances in which this speaker serves, for the next {@link #update}. */
  public void follow(ServingState state) {
    ownIsStale |= local.holds.follow(state) && local.hasFailback();
  }

  /**
   * Sets whether failback waits, because a peer is silent. The owner would release its IPs at once,
   * and this node would lack an acknowledgement to claim them.
   */
  public void pauseFailback(boolean paused, long nowNanos) {
    ownIsStale |= local.pause(paused, nowNanos);
  }

  public boolean isFailbackPaused() {
    return local.isPaused();
  }

  /** Ends this node's hold on an IP that a peer has served. */
  public void endHold(ServiceIp ip) {
    ownIsStale |= local.holds.end(ip);
  }

  /** Records that this node has left an IP to a peer outside the view, for a later merge. */
  public void interruptHold(ServiceIp ip, long nowNanos) {
    local.holds.interrupt(ip, nowNanos);
  }

  /** Whether a peer holds an IP that this node has the senior hold on. */
  public boolean outranks(String peer, ServiceIp ip) {
    Holds.Peer holder = peers.holders().get(peer);
    return holder != null && local.holds.outranks(holder, ip);
  }

  /**
   * Whether the speaker should not become a candidate yet. Otherwise the node whose first check
   * ends first would take every IP of a new cluster, and with a failback time keep it.
   */
  public boolean awaitsFirstResults() {
    return health.deadlineNanos() != Instants.NEVER || health.challenges.delaysCandidacy();
  }

  /** Whether this node knows enough of its peers' standings to take an IP. */
  public boolean knowsPeers() {
    return !(used || expectsAllotment || managesAddresses) || members.hasAllFields();
  }

  /**
   * Takes the description that is about to be sent, so that the same message has the standing that
   * belongs to it.
   *
   * @param mayClaim false while the speaker is isolated or yields to another group
   */
  public void describe(Description wanted, boolean mayClaim, long nowNanos) {
    wasCandidate |= candidate;
    candidate = wanted.settled();
    ownIsStale |= local.describe(wanted, mayClaim, nowNanos);
    delays.update(members.members().size() == 1, nowNanos);
  }

  /** Sets the delays of {@code failbackDamping} for the next {@link #update}. */
  public void damp(Damped next) {
    ownIsStale |= local.damp(next);
  }

  /** Sets whether the plan has an {@link Allotter} work, so that the peers' standings matter. */
  public void expectAllotment(boolean expected) {
    expectsAllotment = expected;
  }

  /** Sets this node's allotment for the next {@link #update}; null if it takes no part. */
  public void declare(@Nullable Allotment next) {
    allotment = next;
    allotmentIsNew = true;
  }

  /**
   * Brings this node's standing up to date, before a description is sent and after an election.
   *
   * @param elected the owners; the same map while they do not change
   * @param room the bytes that the other fields of a description leave
   */
  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  public void update(SortedMap<ServiceIp, String> elected, int room, long nowNanos) {
    health.challenges.release(own.deadlineNanos() == Instants.NEVER);
    boolean comparisonIsStale = membersRevision != members.revision();
    if (comparisonIsStale) {
      membersRevision = members.revision();
      readPeers();
    }
    if (ownIsStale
        || elected != owners
        || room != bytesMax
        || healthRevision != rank.revision()
        || Instants.hasCome(local.deadlineNanos(), nowNanos)) {
      ownIsStale = false;
      if (elected != owners) {
        endMovesOfGains(elected);
        owned.clear();
        elected.forEach(
            (ip, owner) -> {
              if (owner.equals(node)) {
                owned.add(ip);
              }
            });
      }
      owners = elected;
      bytesMax = room;
      healthRevision = rank.revision();
      var election =
          new Holds.Election(owned::contains, ip -> elected.get(ip) != null, inherited::contains);
      derived = local.derive(election, room, nowNanos);
      allotmentIsNew = true;
      comparisonIsStale = true;
    }
    if (allotmentIsNew) {
      allotmentIsNew = false;
      Standing whole = allotment == null ? derived : derived.with(allotment, room);
      standingsAreStale |= own.replace(whole, nowNanos);
    }
    if (comparisonIsStale || Instants.hasCome(comparison.deadlineNanos(), nowNanos)) {
      SortedSet<String> differing = differingPeers();
      differing.retainAll(
          members.names(members.others().stream().filter(this::hasSpoken).toList()));
      comparison.update(differing, nowNanos);
    }
    standingsAreStale |=
        own.expire(() -> exchange.isAcknowledged(FieldCodec.STANDING, field()), nowNanos);
  }

  /** A member that boots slowly has declared nothing yet, which looks like no settings. */
  private boolean hasSpoken(MemberId member) {
    return members.hasFields(member) && members.descriptionOf(member).settled();
  }

  /** Returns the hosts whose files have other placement settings. */
  public SortedSet<String> differingPeers() {
    SortedSet<String> names = new TreeSet<>();
    if (fromFile) {
      names.addAll(members.names(members.others()));
      names.retainAll(members.knownNodes());
      names.remove(node);
      names.removeIf(name -> !members.sharesServicesWith(name));
      names.removeIf(name -> peers.of(name).digest() == own.latest().digest());
    }
    return names;
  }

  /** Returns the IPs that a peer holds by a failback time, or has in its allotment. */
  public List<ServiceIp> heldBy(String peer) {
    return peers.heldBy(peer);
  }

  /** Whether an owner keeps IPs by declaring them: for a failback time, or in its allotment. */
  public boolean declaresIps() {
    return (expectsAllotment && hasServices) || local.hasFailback();
  }

  /** Returns the IPs of {@link #inherit}. */
  public Set<ServiceIp> inherited() {
    return inherited;
  }

  /** Returns the IP that stands for each IP in the hash, for the next speaker. */
  public Map<ServiceIp, ServiceIp> hashKeys() {
    return local.keys.all();
  }

  /** Takes the keys of the previous speaker, before the first plan. */
  public void restoreHashKeys(Map<ServiceIp, ServiceIp> keys) {
    local.keys.restore(keys);
  }

  /** Sets the IPs that this node's previous speaker held, as the peers tell during its grace. */
  public void inherit(Set<ServiceIp> ips) {
    ownIsStale |= !ips.equals(inherited);
    inherited = ips;
  }

  private void readPeers() {
    moves.read(members);
    followMoves();
    boolean changed = peers.update();
    standingsAreStale |= changed;
    ownIsStale |= changed;
    if (!wasCandidate) {
      peers.settled().reversed().forEach(peer -> local.keys.adoptFromPeer(peer::hashKey));
    }
    ownIsStale |=
        local.holds.observe(List.copyOf(peers.holders().values()), peers.areAllSettled())
            && local.hasFailback();
  }

  /** Returns the IPs that this node must not claim yet, although it may win them. */
  public SortedSet<ServiceIp> delayed() {
    return delays.delayed();
  }

  /** Returns the standings to elect by; the same object while they do not change. */
  public Standings standings() {
    if (standingsAreStale) {
      standingsAreStale = false;
      standings = new Standings(node, own.all(), peers.byNode(), shared, fromFile);
    }
    return standings;
  }

  /** Returns this node's standing as a field of its description; null if it is neutral. */
  public @Nullable List<Byte> field() {
    return own.latest().equals(Standing.NEUTRAL) ? null : own.latest().field();
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.STANDING, field());
    sink.accept(FieldCodec.MOVES, moves.field());
    sink.accept(FieldCodec.SENIORITY, local.holds.field());
    sink.accept(FieldCodec.HEALTH_CHALLENGES, health.challenges.field());
  }

  /** The standing itself takes the room that remains in the end. */
  @Override
  public int reservedBytes() {
    return health.challenges.bytesMax()
        + moves.fieldBytes()
        + (local.hasFailback() ? Seniority.BYTES_MAX : 0);
  }

  /** Returns the pauses, and why the placement settings are not in full effect. */
  @Override
  public List<Problem> problems() {
    return Stream.concat(checks.pauses.problems().stream(), ruleProblems().stream()).toList();
  }

  private List<Problem> ruleProblems() {
    return local.isCutShort() ? List.of(TOO_LARGE) : comparison.problems();
  }

  @Override
  public long deadlineNanos() {
    long next = Instants.earlier(checks.deadlineNanos(), delays.deadlineNanos());
    next = Instants.earlier(next, comparison.deadlineNanos());
    return Instants.earlier(next, Instants.earlier(local.deadlineNanos(), own.deadlineNanos()));
  }
}
