package dev.starling.core.ownership;

import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.ownership.ledger.OwnerLedger;
import dev.starling.core.ownership.ledger.Reservation;
import dev.starling.core.ownership.ledger.Reservations;
import dev.starling.core.ownership.ledger.Tenures;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.step.time.Instants;
import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The ranking and the owner of each IP after the last election. It is this speaker's one answer to
 * the question of who has an IP, which the other parts and the status read.
 *
 * <p>The table keeps the rankings between elections, and ranks again only the IPs that a new plan,
 * a refusal or a node's standing affects. Hashes are computed only when the nodes or the services
 * change. Without that, each failover would first hash every node with every IP. Its maps are
 * replaced and never modified, so that other threads can read a snapshot. OwnerTableTest covers it.
 */
public final class OwnerTable {
  /**
   * An immutable snapshot of the table.
   *
   * @param owners lacks the IPs that have no owner
   * @param sinceNanos when each IP's owner last changed
   * @param stale the nodes that yield their IPs because their plan is out of date
   */
  public record Outcome(
      SortedMap<ServiceIp, IpRanking> rankings,
      SortedMap<ServiceIp, String> owners,
      SortedMap<ServiceIp, Long> sinceNanos,
      Standings standings,
      Set<String> stale,
      Map<ServiceIp, Reservation> reserved) {

    /** Returns how long {@code ip} has had its current owner, or has been without one. */
    public long sinceMillis(ServiceIp ip, long nowNanos) {
      return Instants.millisBetween(sinceNanos.getOrDefault(ip, nowNanos), nowNanos);
    }
  }

  /** An owner for longer has claimed the IP, even if this speaker has missed its announcements. */
  private static final long CLAIM_NANOS = 10_000_000_000L;

  public final Tenures tenures = new Tenures();
  public final OwnerLedger ledger = tenures.ledger;
  public final Reservations reservations = tenures.reservations;
  private final OwnerAges ages = new OwnerAges(ledger);
  private SortedMap<ServiceIp, IpRanking> rankings = new TreeMap<>();
  private List<String> nodes = List.of();
  private HashOrders hashes = HashOrders.NONE;
  private SortedMap<ServiceIp, SortedSet<String>> refusals = new TreeMap<>();
  private Set<String> stale = Set.of();
  private Map<ServiceIp, SortedSet<ServiceIp>> companions = Map.of();
  private Standings standings = Standings.NONE;
  private SortedMap<ServiceIp, String> owners = new TreeMap<>();

  private boolean anyRetained;
  private Map<ServiceIp, Reservation> reserved = Map.of();

  /** The IPs left without an owner, because their {@code together} service would have two. */
  private Set<ServiceIp> withheld = Set.of();

  /** Ranks the {@code known} nodes for each IP of a new plan. */
  public void plan(Plan plan, Collection<String> known) {
    boolean sameNodes = nodes.equals(List.copyOf(new TreeSet<>(known)));
    SortedMap<ServiceIp, IpRanking> before = rankings;
    SortedMap<ServiceIp, IpRanking> next = new TreeMap<>();
    nodes = List.copyOf(new TreeSet<>(known));
    companions = plan.ipsByKey();
    refusals = new TreeMap<>();
    var builder = new RankingBuilder(nodes, standings, standings, refusals, companions);
    int kept = 0;
    Function<ServiceIp, List<String>> orders = hashes.among(nodes);
    for (ServicePlan service : plan.services()) {
      for (ServiceIp ip : service.ips()) {
        IpRanking old = before.get(ip);
        kept += old == null ? 0 : 1;
        ServiceIp key = service.keyOf(ip);
        next.put(
            ip,
            sameNodes && old != null && old.service().keyOf(ip).equals(key)
                ? builder.replan(old, service)
                : builder.build(ip, service, orders.apply(key)));
      }
    }
    rankings = next;
    if (kept < before.size()) {
      tenures.apply(new Evidence.Planned(rankings.keySet()));
      ages.retain(rankings.keySet());
    }
  }

  /** Stores the precomputed hash orders for the next call of {@link #plan}. */
  public void setHashOrders(HashOrders next) {
    hashes = next;
  }

  /**
   * Whether any node refuses an IP, because its settings file lacks it or its plan is out of date.
   */
  public boolean hasRefusals() {
    return !refusals.isEmpty();
  }

  /**
   * Excludes the nodes that refuse an IP from its election, until the next call or plan.
   *
   * @return whether the refusals have changed
   */
  boolean refuse(SortedMap<ServiceIp, SortedSet<String>> next) {
    if (next.equals(refusals)) {
      return false;
    }
    SortedSet<ServiceIp> affected = new TreeSet<>(refusals.keySet());
    affected.addAll(next.keySet());
    refusals = next;
    rerank(standings, ranking -> affected.contains(ranking.ip()));
    return true;
  }

  /**
   * Ranks the nodes by their standings: health, preference and failback state.
   *
   * @return whether the election must run again
   */
  @SuppressWarnings("ReferenceEquality") // called in each step
  boolean applyStandings(Standings next) {
    if (next == standings) {
      return false;
    }
    SortedSet<ServiceIp> affected = next.changedSince(standings);
    Standings before = standings;
    standings = next;
    if (affected != null && affected.isEmpty()) {
      return false;
    }
    if (affected == null) {
      return rerank(before, _ -> true);
    }
    Set<ServiceIp> ips = new HashSet<>(affected);
    return rerank(
        before,
        ranking ->
            ips.contains(ranking.ip())
                || (ranking.demand().companions().size() > 1
                    && !Collections.disjoint(ips, ranking.demand().companions())));
  }

  /** Returns the nodes that yield their IPs because their plan is out of date. */
  public Set<String> stale() {
    return stale;
  }

  void setStale(Set<String> nodes) {
    stale = nodes;
  }

  public Standings standings() {
    return standings;
  }

  /**
   * Ranks the nodes again for the affected IPs, and returns whether the election must run again. It
   * need not if each IP's owner is still first, and its eligible nodes are unchanged.
   */
  private boolean rerank(Standings before, Predicate<IpRanking> affected) {
    // Snapshots on other threads still read the old map.
    SortedMap<ServiceIp, IpRanking> next = new TreeMap<>(rankings);
    var builder = new RankingBuilder(nodes, standings, before, refusals, companions);
    boolean same = true;
    var present = new OwnerChanges(owners);
    for (Map.Entry<ServiceIp, IpRanking> entry : next.entrySet()) {
      IpRanking old = entry.getValue();
      if (affected.test(old)) {
        IpRanking now = builder.rerank(old);
        entry.setValue(now);
        String first = now.order().getFirst();
        same =
            same
                && first.equals(old.order().getFirst())
                && first.equals(present.advanceTo(old.ip()))
                && now.demand().equals(old.demand())
                && standings.companions(old.ip()).isEmpty();
      }
    }
    rankings = next;
    // While an owner restarts, any new order needs an election: the second node answers for it.
    return !same || anyRetained;
  }

  /** Whether a node that the plan lists for {@code ip} refuses it. */
  public boolean isRefused(ServiceIp ip) {
    SortedSet<String> refusing = refusals.get(ip);
    ServicePlan service = serviceOf(ip);
    return refusing != null
        && service != null
        && !withheld.contains(ip)
        && refusing.stream().anyMatch(node -> service.eligibility().of(node) != null);
  }

  public SortedMap<ServiceIp, IpRanking> rankings() {
    return Collections.unmodifiableSortedMap(rankings);
  }

  /**
   * Returns the owner of each IP that has one. The map is the same object until an owner changes,
   * so callers can compare it by identity.
   */
  public SortedMap<ServiceIp, String> owners() {
    return owners;
  }

  /** Stores the result of an election. */
  void apply(Ballot ballot, long nowNanos) {
    OwnerChanges next = ballot.changes;
    withheld = ballot.withheld;
    reserved = ballot.reserved;
    anyRetained = !ballot.retained.isEmpty();
    SortedMap<ServiceIp, String> before = owners;
    owners = next.apply();
    ages.elected(ballot.round.node(), before, next, rankings.keySet(), nowNanos);
    tenures.apply(new Evidence.Elected(ballot.round.node(), next.gained, ballot.vacant));
  }

  /**
   * Returns the nodes that refuse the IP: their settings file lacks it, or their plan is outdated.
   */
  public Set<String> refusing(ServiceIp ip) {
    return refusals.getOrDefault(ip, Collections.emptySortedSet());
  }

  /** Returns the IPs that this node has won, and leaves free for their last owners. */
  public Map<ServiceIp, Reservation> reserved() {
    return reserved;
  }

  Set<ServiceIp> withheld() {
    return withheld;
  }

  /** Returns each node's IPs, including the ownerless IPs that it owned last. */
  public Map<String, List<ServiceIp>> lastOwned() {
    return rankings.keySet().stream()
        .filter(ip -> ledger.lastOwner(ip) != null)
        .collect(Collectors.groupingBy(ledger::lastOwner));
  }

  /**
   * Returns the IPs that {@code owner} has just won, and that clients still send to another node.
   * Its host does not serve them yet, so a grace would be an outage.
   */
  public Set<ServiceIp> unclaimedBy(String owner, long nowNanos) {
    return owners.entrySet().stream()
        .filter(each -> owner.equals(each.getValue()))
        .map(Map.Entry::getKey)
        .filter(ip -> !owner.equals(Objects.requireNonNullElse(ledger.announcer(ip), owner)))
        .filter(ip -> ledger.isOvertaken(ip) || nowNanos - ages.of(ip, nowNanos) < CLAIM_NANOS)
        .collect(Collectors.toSet());
  }

  /** Returns a snapshot that any thread may read. */
  public Outcome outcome() {
    return new Outcome(rankings, owners, ages.snapshot(), standings, stale, reserved);
  }

  /** Returns the IPs that have no owner because no node has a usable link for them. */
  SortedSet<ServiceIp> linkless(SortedMap<String, NodeFacts> facts) {
    SortedSet<ServiceIp> linkless = new TreeSet<>();
    if (owners.size() < rankings.size()) {
      rankings.forEach(
          (ip, ranking) -> {
            if (!owners.containsKey(ip) && Election.lacksLink(ranking.demand(), facts)) {
              linkless.add(ip);
            }
          });
    }
    return linkless;
  }

  /** Returns the IPs that a node may own, but has no usable link for. */
  Set<ServiceIp> unreachableFrom(NodeFacts facts) {
    Set<ServiceIp> ips = new HashSet<>();
    rankings.forEach(
        (ip, ranking) -> {
          var terms = ranking.demand().eligibility().of(facts.node());
          if (terms != null && Collections.disjoint(facts.usableLinks(), terms.links())) {
            ips.add(ip);
          }
        });
    return ips;
  }

  /**
   * Whether {@code node} has lost the subnet of {@code ip}, or of an IP that must share its owner.
   */
  boolean hasLostSubnet(NodeFacts node, ServiceIp ip) {
    IpRanking ranking = rankings.get(ip);
    return ranking != null && ranking.demand().touches(node.lastResortFor());
  }

  /** Returns how many IPs have no owner. */
  public int unowned() {
    return rankings.size() - owners.size();
  }

  public @Nullable ServicePlan serviceOf(ServiceIp ip) {
    IpRanking known = rankings.get(ip);
    return known == null ? null : known.service();
  }
}
