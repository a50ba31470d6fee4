package dev.starling.core.ownership.spread;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.ClaimRule;
import dev.starling.core.ownership.ClaimRuleSource;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.ownership.placement.Allotment;
import dev.starling.core.ownership.placement.Allotter;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The speaker's part for {@code spread: even}. It does nothing without that setting.
 *
 * <p>By the hash alone, n1 may own five of six IPs and n2 one. This part evens that out. It takes
 * each new IP on the node with the fewest, moves IPs to a node that has joined, and names itself as
 * the standby for a fair part of each peer's IPs, so that a failover is even too.
 *
 * <p>If each node computed the whole assignment, an IP would have two owners while their lists of
 * IPs differ. So each node only declares its own {@link Allotment}, and the ordinary election
 * follows those. The part rests while a member lacks the setting, and moves nothing while the group
 * is disturbed. SpreadSimTest shows that it moves as few IPs as possible.
 */
public final class EvenSpread implements Allotter, ClaimRuleSource {
  /** A review goes through all IPs, so it follows a failover and does not delay it. */
  private static final long REVIEW_NANOS = 1_000_000_000L;

  private static final long DESCRIBE_NANOS = 250_000_000L;

  private static final Problem TOO_LARGE =
      SpreadProblem.SPREAD_TOO_LARGE.of(
          "This node's share does not fit into one message, so the hash places some IPs.",
          "Add nodes, or remove spread: even.");

  private final String node;
  private final StepContext step;
  private final LongPredicate calm;
  private final MemberTable members;
  private final LocalMemberState own;
  private final Placement placement;
  private final OwnershipReconciler ownership;
  private final BooleanSupplier anyRestart;
  private final LocalAllotment local;
  private final NewIps newIps = new NewIps();
  private final Rebalancing rebalancing = new Rebalancing();
  private PlacementRules rules = PlacementRules.NONE;
  private Set<ServiceIp> reserved = Set.of();
  private Map<ServiceIp, String> owners = Map.of();
  private Map<String, Allotment> peerAllotments = Map.of();
  private List<String> lacking = List.of();
  private @Nullable Allotment declared;
  private @Nullable Input input;

  /** The first half of a review, until an input changes. */
  private @Nullable Distribution surveyed;

  private boolean even;
  private boolean busy;
  private boolean updatedInLapse;
  private boolean planIsNew;
  private boolean planned;
  private boolean wasCandidate;
  private long placeNanos = Instants.NEVER;
  private long reviewNanos = Instants.NEVER;
  private long formedNanos = Instants.NEVER;
  private int room;

  /** With the plan and the owners, all that the allotment depends on. */
  private record Input(
      long members,
      Standings standings,
      Description self,
      Set<ServiceIp> inherited,
      boolean formed) {}

  /**
   * Creates the part, turned off.
   *
   * @param calm tests whether, at a time, the group has a quorum and no speaker restarts or stalls
   */
  public EvenSpread(
      StepContext step,
      LocalNode self,
      Placement placement,
      OwnershipReconciler ownership,
      BooleanSupplier anyRestart,
      LongPredicate calm) {
    this.step = step;
    this.calm = calm;
    this.anyRestart = anyRestart;
    node = step.node();
    members = self.members();
    own = self.own();
    this.placement = placement;
    this.ownership = ownership;
    local = new LocalAllotment(node);
  }

  /** Follows the plans, after the owner table has. */
  @Override
  public void subscribe(Subscriptions on) {
    on.change(
        Event.PlanChanged.class,
        (it, _, _) -> {
          rules = it.placement();
          even = SpreadPlan.isEven(it);
          placement.expectAllotment(even);
          newIps.plan(it);
          input = null;
          planIsNew = true;
        });
    on.change(Event.LeaseChanged.class, (_, _, _) -> owners = updatedInLapse ? Map.of() : owners);
    on.change(
        Event.AddressesReserved.class,
        (it, _, _) -> {
          reserved = it.addresses().keySet();
          input = null;
        });
  }

  @Override
  public void begin(long nowNanos) {
    busy = false;
    planned = planIsNew;
    planIsNew = false;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  public void update(int bytesMax, long nowNanos) {
    room = bytesMax;
    wasCandidate |= own.wanted().settled();
    if (!even && declared == null) {
      return;
    }
    Map<ServiceIp, String> elected = ownership.table().owners();
    var next =
        new Input(
            members.revision(),
            placement.standings(),
            own.effective(),
            placement.inherited(),
            ownership.isEstablished());
    if (next.equals(input)
        && elected == owners
        && !Instants.hasCome(local.deadlineNanos(), nowNanos)) {
      return;
    }
    input = next;
    surveyed = null;
    busy = true;
    updatedInLapse = !step.hasLease();
    if (even) {
      boolean waited = declared == null || !lacking.isEmpty();
      readPeers(next.standings);
      if (!lacking.isEmpty()) {
        local.leaveAll(nowNanos);
      } else if (step.hasLease() && (elected != owners || waited)) {
        // Without its lease a node wins IPs in views of its own, and serves none of them.
        local.elected(elected);
      }
      owners = elected;
      follow(next, nowNanos);
    } else {
      owners = elected;
      lacking = List.of();
      suspend();
      local.retain(Set.of());
      local.release(ownership.table(), next.standings, false, nowNanos);
      declare(null, nowNanos);
    }
  }

  private void readPeers(Standings standings) {
    Set<String> heard = members.nodesWithFields();
    lacking =
        heard.stream()
            .filter(peer -> !standings.allots(peer) && members.sharesServicesWith(peer))
            .toList();
    Map<String, Allotment> allotments = new HashMap<>();
    for (String peer : heard) {
      Allotment allotment = standings.allotment(peer);
      allotments.put(peer, allotment);
      if (!allotment.equals(peerAllotments.get(peer))) {
        local.observe(allotment);
      }
    }
    peerAllotments = allotments;
  }

  private void follow(Input now, long nowNanos) {
    for (ServiceIp ip : now.inherited) {
      if (lacking.isEmpty() && peerAllotments.values().stream().noneMatch(peer -> peer.has(ip))) {
        local.inherit(ip);
      }
    }
    local.retain(ownership.table().rankings().keySet());
    local
        .release(ownership.table(), now.standings, now.self.settled(), nowNanos)
        .forEach(rebalancing::lost);
    if (!wasCandidate
        && (peersHaveIps() || anyRestart.getAsBoolean() || !now.inherited.isEmpty())) {
      // The IPs of the first plan are new only if the whole group is.
      newIps.clear();
    }
    if (!wasCandidate && !now.inherited.isEmpty()) {
      rebalancing.restart(false);
    }
    if (lacking.isEmpty()) {
      reviewNanos = Instants.earlier(reviewNanos, nowNanos + REVIEW_NANOS);
      placeNanos = newIps.isEmpty() ? Instants.NEVER : nowNanos;
    } else {
      suspend();
    }
    declare(local.allotment(), nowNanos);
  }

  /** A group that has formed but placed nothing yet may count on this node to take its part. */
  private boolean peersHaveIps() {
    return members.isEstablished()
        && peerAllotments.values().stream()
            .anyMatch(allotment -> !allotment.equals(Allotment.EMPTY));
  }

  private void suspend() {
    newIps.clear();
    local.standBy(List.of());
    rebalancing.restart(true);
    reviewNanos = Instants.NEVER;
    placeNanos = Instants.NEVER;
  }

  /** Takes IPs, before an election. */
  @Override
  public void derive(long nowNanos, StepEffects out) {
    if (placeNanos != Instants.NEVER && planned) {
      // The plan has taken this step's time.
      newIps.update(ownership.isEstablished(), nowNanos);
      placeNanos = nowNanos + 1;
    } else if (placeNanos != Instants.NEVER || Instants.hasCome(newIps.deadlineNanos(), nowNanos)) {
      placeNanos = Instants.NEVER;
      placeNewIps(nowNanos);
    } else if (Instants.hasCome(reviewNanos, nowNanos)) {
      Distribution all = surveyed;
      surveyed = null;
      if (!own.effective().settled() || !step.hasLease() || !calm.test(nowNanos)) {
        rebalancing.pause();
        reviewNanos = nowNanos + REVIEW_NANOS;
      } else if (all == null) {
        // Each half gets a step without other work.
        surveyed = busy ? null : distribution();
        reviewNanos = nowNanos + 1;
      } else {
        reviewNanos = review(all, nowNanos) ? nowNanos + REVIEW_NANOS : Instants.NEVER;
      }
    }
  }

  private void placeNewIps(long nowNanos) {
    if (ownership.isEstablished()) {
      deferUntilDescribed(nowNanos);
    }
    if (ownership.isEstablished() && placeNanos == Instants.NEVER) {
      Distribution all = distribution();
      List<Unit> taken =
          usable(Balancer.place(all, newIps.retainOpen(all), all.nodes.indexOf(node)));
      local.take(taken, nowNanos);
      newIps.taken(taken);
      declare(local.allotment(), nowNanos);
    }
    newIps.update(ownership.isEstablished(), nowNanos);
  }

  /**
   * Sets {@link #placeNanos} to the end of the wait for unsettled members, or to never if there is
   * no wait. The news that the group has formed may overtake the description of its last member.
   */
  private void deferUntilDescribed(long nowNanos) {
    formedNanos = Instants.earlier(formedNanos, nowNanos + DESCRIBE_NANOS);
    boolean awaits =
        !Instants.hasCome(formedNanos, nowNanos)
            && !members.facts(own.wanted()).values().stream().allMatch(NodeFacts::settled);
    placeNanos = awaits ? formedNanos : Instants.NEVER;
  }

  /** Returns whether another review must follow, even if nothing changes. */
  private boolean review(Distribution all, long nowNanos) {
    rebalancing.retain(ownership.table().rankings().keySet());
    int self = all.nodes.indexOf(node);
    if (all.hasUnknownIps()
        || ownership.table().hasRefusals()
        || !placement.differingPeers().isEmpty()) {
      // Members that count differently would undo each other's choices.
      return true;
    }
    Predicate<Unit> takable =
        unit -> isUsable(unit) && all.nodes.get(unit.owner).equals(owners.get(unit.ip()));
    local.take(rebalancing.review(all, self, rules, takable, nowNanos), nowNanos);
    local.standBy(usable(Balancer.standby(all, self)));
    declare(local.allotment(), nowNanos);
    return rebalancing.isWaiting();
  }

  private Distribution distribution() {
    ownership.rankByStandings();
    // The peers count this node as it has described itself.
    return new Distribution(
        ownership.table().rankings().values(), members.facts(own.wanted()), placement.standings());
  }

  private List<Unit> usable(List<Unit> units) {
    return units.stream().filter(this::isUsable).toList();
  }

  /** This node would win an address of its own host or gateway, and not answer for it. */
  private boolean isUsable(Unit unit) {
    return !reserved.contains(unit.ip())
        && Collections.disjoint(reserved, unit.ranking.demand().companions());
  }

  private void declare(@Nullable Allotment next, long nowNanos) {
    if (!Objects.equals(next, declared)) {
      declared = next;
      placement.declare(next);
      placement.update(ownership.table().owners(), room, nowNanos);
    }
  }

  @Override
  public ClaimRule claimRule() {
    return new SpreadRule(newIps.waiting());
  }

  /** Returns why the setting is not in full effect. */
  @Override
  public List<Problem> problems() {
    if (even && !lacking.isEmpty()) {
      return lacking.stream().map(EvenSpread::waitingFor).toList();
    }
    boolean cut =
        declared != null
            && placement.standings().allotment(node).generations().size()
                < declared.generations().size();
    return cut ? List.of(TOO_LARGE) : List.of();
  }

  private static Problem waitingFor(String peer) {
    return SpreadProblem.SPREAD_WAITING.about(
        peer,
        "spread: even is not in effect, because the setting is missing on " + peer + ".",
        "Give all speakers the same spread.");
  }

  @Override
  public long deadlineNanos() {
    // A review waits for the placement of new IPs.
    return Instants.earlier(
        placeNanos == Instants.NEVER ? reviewNanos : placeNanos,
        Instants.earlier(local.deadlineNanos(), newIps.deadlineNanos()));
  }
}
