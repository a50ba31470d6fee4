package dev.starling.speaker.core.ownership;

import dev.starling.election.Demand;
import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import dev.starling.election.Ranking;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Plan;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.placement.Standings;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The owner of each IP after the last election. Hashes are computed only when the nodes or the
 * services change.
 */
public final class OwnerTable {
  /**
   * One IP as it is wanted.
   *
   * @param hashed the nodes in the order of their hashes
   * @param order the same, sorted by standing and score
   */
  public record Wanted(
      ServicePlan service, Demand demand, List<String> hashed, List<String> order) {
    public ServiceIp ip() {
      return demand.ip();
    }

    /** The whole order with its reasons. */
    public Ranking ranking(SortedMap<String, NodeFacts> facts) {
      return Election.rank(demand, order, facts);
    }
  }

  /**
   * Who owns what, and since when.
   *
   * @param owners an IP without one is missing
   * @param stale the nodes that yield because of a stale plan
   */
  public record Outcome(
      SortedMap<ServiceIp, Wanted> wanted,
      SortedMap<ServiceIp, String> owners,
      SortedMap<ServiceIp, Long> sinceNanos,
      Standings standings,
      Set<String> stale) {

    /** How long {@code ip} has had the owner that it has, or none. */
    public long sinceMillis(ServiceIp ip, long nowNanos) {
      return Instants.millisBetween(sinceNanos.getOrDefault(ip, nowNanos), nowNanos);
    }

    /** Whether only its share ranks the first of {@code candidates} before the second. */
    public boolean isSpread(ServiceIp ip, List<String> candidates) {
      Wanted it = wanted.get(ip);
      if (it == null || candidates.size() < 2 || !standings.share(candidates.getFirst()).has(ip)) {
        return false;
      }
      List<String> swapped = List.of(candidates.get(1), candidates.getFirst());
      return Rendezvous.preferring(swapped, it.service().eligibility()).equals(swapped)
          && standings.rank(swapped.getFirst(), ip, it.service(), true)
              == standings.rank(swapped.getLast(), ip, it.service(), true);
    }

    /** Whether a setting ranks the first of {@code candidates} first, whatever the hash says. */
    public boolean isPreferred(ServiceIp ip, List<String> candidates) {
      Wanted it = wanted.get(ip);
      if (it == null || candidates.size() < 2) {
        return false;
      }
      List<String> scored =
          Rendezvous.preferring(candidates.reversed(), it.service().eligibility());
      return standings.order(ip, it.service(), scored).getFirst().equals(candidates.getFirst());
    }
  }

  /** Has the last word on what the election gives to a node. */
  public interface Gate {
    /**
     * Whether the IP may have that owner.
     *
     * @param previous its owner by the election before, or null
     * @param claimable whether it would have the owner, then, at once
     */
    boolean passes(Wanted want, String owner, @Nullable String previous, boolean claimable);
  }

  /** May leave an IP with an owner that has lost the election. */
  interface Holder {
    boolean holds(Wanted want, String previous, @Nullable String winner);
  }

  private record Rules(QuorumStatus quorum, @Nullable String patient, Gate gate) {}

  private SortedMap<ServiceIp, Wanted> wanted = new TreeMap<>();
  private List<String> nodes = List.of();
  private HashOrders hashes = HashOrders.NONE;
  private SortedMap<ServiceIp, SortedSet<String>> refusals = new TreeMap<>();
  private SortedMap<ServiceIp, Long> sinceNanos = new TreeMap<>();
  private Set<String> stale = Set.of();
  private boolean sinceIsShared;
  private Map<ServiceIp, SortedSet<ServiceIp>> companions = Map.of();
  private Standings standings = Standings.NONE;
  private SortedMap<ServiceIp, String> owners = new TreeMap<>();
  private final Map<ServiceIp, String> lastBefore = new HashMap<>();

  /** The new owners of the last election, which {@link #lastBefore} gets at the next. */
  private Map<ServiceIp, String> gained = Map.of();

  /** The last owners without those that a disturbed speaker elects, which may never have served. */
  private final Map<ServiceIp, String> lastServed = new HashMap<>();

  private boolean trusted;
  private boolean gainsAreNew;
  private BiPredicate<String, ServiceIp> resumes = (_, _) -> false;
  private boolean lostIps;
  private boolean anyHeld;

  /** The owners that the previous speaker knew. They only let a restart grace hold an IP. */
  private final Map<ServiceIp, String> remembered = new HashMap<>();

  /** The IPs that have no owner because that would split their service. */
  private final Set<ServiceIp> withheld = new HashSet<>();

  /** Takes over the services, to be owned by nodes of {@code known}. */
  void plan(Plan plan, Collection<String> known) {
    boolean sameNodes = nodes.equals(List.copyOf(new TreeSet<>(known)));
    SortedMap<ServiceIp, Wanted> before = wanted;
    SortedMap<ServiceIp, Wanted> next = new TreeMap<>();
    nodes = List.copyOf(new TreeSet<>(known));
    companions = plan.ipsByKey();
    refusals = new TreeMap<>();
    var builder = new WantedBuilder(nodes, standings, standings, refusals, companions);
    int kept = 0;
    Function<ServiceIp, List<String>> orders = hashes.among(nodes);
    for (ServicePlan service : plan.services()) {
      for (ServiceIp ip : service.ips()) {
        Wanted old = before.get(ip);
        kept += old == null ? 0 : 1;
        ServiceIp key = service.keyOf(ip);
        next.put(
            ip,
            sameNodes && old != null && old.service().keyOf(ip).equals(key)
                ? builder.replan(old, service)
                : builder.build(ip, service, orders.apply(key)));
      }
    }
    wanted = next;
    if (kept < before.size()) {
      lostIps = true;
      unshare();
      sinceNanos.keySet().retainAll(wanted.keySet());
    }
  }

  /** Takes the orders that the next plan will need. */
  public void prepare(HashOrders next) {
    hashes = next;
  }

  /** Whether the file or the stale plan of any node keeps it from owning an IP. */
  public boolean hasRefusals() {
    return !refusals.isEmpty();
  }

  /**
   * Takes the nodes that refuse an IP out of its election, until the next call or plan.
   *
   * @return whether that is a change
   */
  boolean refuse(SortedMap<ServiceIp, SortedSet<String>> next) {
    if (next.equals(refusals)) {
      return false;
    }
    SortedSet<ServiceIp> affected = new TreeSet<>(refusals.keySet());
    affected.addAll(next.keySet());
    refusals = next;
    renew(standings, want -> affected.contains(want.ip()));
    return true;
  }

  /**
   * Ranks the nodes by their standings.
   *
   * @return whether that may change an election
   */
  @SuppressWarnings("ReferenceEquality") // called in each step
  boolean place(Standings next) {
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
      return renew(before, _ -> true);
    }
    Set<ServiceIp> ips = new HashSet<>(affected);
    return renew(
        before,
        want ->
            ips.contains(want.ip())
                || (want.demand().companions().size() > 1
                    && !Collections.disjoint(ips, want.demand().companions())));
  }

  /** Returns the nodes that yield because of a stale plan. */
  Set<String> stale() {
    return stale;
  }

  void stale(Set<String> nodes) {
    stale = nodes;
  }

  public Standings standings() {
    return standings;
  }

  /** Returns false if each IP still has its owner in the first place, on the same terms. */
  private boolean renew(Standings before, Predicate<Wanted> affected) {
    // Snapshots on other threads hold the old map.
    SortedMap<ServiceIp, Wanted> next = new TreeMap<>(wanted);
    var builder = new WantedBuilder(nodes, standings, before, refusals, companions);
    boolean same = true;
    var present = new OwnerChanges(owners);
    for (Map.Entry<ServiceIp, Wanted> entry : next.entrySet()) {
      Wanted old = entry.getValue();
      if (affected.test(old)) {
        Wanted now = builder.renew(old);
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
    wanted = next;
    // The second node in the order answers for a restarting owner.
    return !same || anyHeld;
  }

  /** Whether a node that the plan lists for {@code ip} refuses it. */
  boolean isRefused(ServiceIp ip) {
    SortedSet<String> out = refusals.get(ip);
    ServicePlan service = serviceOf(ip);
    return out != null
        && service != null
        && !withheld.contains(ip)
        && out.stream().anyMatch(node -> service.eligibility().of(node) != null);
  }

  public SortedMap<ServiceIp, Wanted> wanted() {
    return Collections.unmodifiableSortedMap(wanted);
  }

  /**
   * The owners as last elected; an IP without one is missing. The same map for as long as nothing
   * in it changes, so that whoever compares it with an earlier one need not look at every IP.
   */
  public SortedMap<ServiceIp, String> owners() {
    return owners;
  }

  /**
   * Elects anew; {@link #owners} gives the outcome.
   *
   * @param patient the node that may keep what it has but gains nothing yet, or null
   * @param gate has the last word
   */
  void elect(
      SortedMap<String, NodeFacts> facts,
      QuorumStatus quorum,
      @Nullable String patient,
      Gate gate,
      long nowNanos) {
    elect(facts, quorum, patient, gate, (_, _, _) -> false, nowNanos);
  }

  void elect(
      SortedMap<String, NodeFacts> facts,
      QuorumStatus quorum,
      @Nullable String patient,
      Gate gate,
      Holder holder,
      long nowNanos) {
    Rules rules = new Rules(quorum, patient, gate);
    var next = new OwnerChanges(owners);
    var winners = new Winners(facts);
    Map<ServiceIp, String> held = new HashMap<>();
    withheld.clear();
    List<ServiceIp> vacant = new ArrayList<>();
    SortedMap<ServiceIp, String> grouped = new TreeMap<>();
    for (Wanted want : wanted.values()) {
      ServiceIp ip = want.ip();
      String owner = winners.of(want);
      String current = next.advanceTo(ip);
      // A unique IP may lack an owner for a moment before a view arrives.
      String previous = current != null ? current : lastBefore.getOrDefault(ip, remembered.get(ip));
      if (previous != null && !previous.equals(owner) && holder.holds(want, previous, owner)) {
        held.put(ip, previous);
        next.set(ip, current, previous);
      } else if (owner == null) {
        next.set(ip, current, null);
        if (previous != null && standings.excluded(ip).contains(previous)) {
          vacant.add(ip);
        }
      } else if (standings.together(ip).size() > 1) {
        grouped.put(ip, owner);
      } else {
        next.set(ip, current, isOwner(want, owner, current, rules) ? owner : null);
      }
    }
    grouped.forEach(
        (ip, winner) -> {
          boolean splits = splitsService(ip, winner, grouped, held);
          if (splits) {
            vacant.add(ip);
            withheld.add(ip);
          }
          Wanted want = Objects.requireNonNull(wanted.get(ip));
          String current = owners.get(ip);
          next.set(ip, current, !splits && isOwner(want, winner, current, rules) ? winner : null);
        });
    anyHeld = !held.isEmpty();
    record(next, vacant, nowNanos);
  }

  private void record(OwnerChanges next, List<ServiceIp> vacant, long nowNanos) {
    owners = next.apply();
    unshare();
    next.gained.keySet().forEach(ip -> sinceNanos.put(ip, nowNanos));
    next.lost.forEach(ip -> sinceNanos.replace(ip, nowNanos));
    if (sinceNanos.size() < wanted.size()) {
      wanted.keySet().forEach(ip -> sinceNanos.putIfAbsent(ip, nowNanos));
    }
    lastBefore.putAll(gained);
    gained = next.gained;
    gainsAreNew = true;
    // A restart of its last owner must not revive an IP that has none on purpose.
    vacant.forEach(lastBefore::remove);
    vacant.forEach(remembered::remove);
    vacant.forEach(lastServed::remove);
    if (lostIps) {
      lostIps = false;
      lastBefore.keySet().retainAll(wanted.keySet());
      lastServed.keySet().retainAll(wanted.keySet());
    }
  }

  /**
   * Records who serves after the last election.
   *
   * @param undisturbed whether the election names the true owners
   * @param serving this node, if it holds its lease
   */
  void served(boolean undisturbed, @Nullable String serving) {
    if (undisturbed && !trusted) {
      lastServed.putAll(owners);
    } else if (gainsAreNew) {
      gained.forEach(
          (ip, owner) -> {
            if (undisturbed || owner.equals(serving)) {
              lastServed.put(ip, owner);
            }
          });
    }
    trusted = undisturbed;
    gainsAreNew = false;
  }

  /** Returns the node that served the IP last, as far as this speaker knows. */
  @Nullable String lastServedBy(ServiceIp ip) {
    return lastServed.get(ip);
  }

  /** Sets the test for a node that may claim an IP again while its side gives way to a merge. */
  void resumeBy(BiPredicate<String, ServiceIp> test) {
    resumes = test;
  }

  /*
   * While the files differ, a standby wins the IPs of a together service that the owner's file
   * lacks. Such an IP has no owner, or the service would have two.
   */
  private boolean splitsService(
      ServiceIp ip, String winner, Map<ServiceIp, String> winners, Map<ServiceIp, String> held) {
    SortedSet<String> refusing = refusals.getOrDefault(ip, Collections.emptySortedSet());
    return !(refusing.isEmpty() && held.isEmpty())
        && standings.together(ip).stream()
            .anyMatch(
                other ->
                    !winner.equals(held.getOrDefault(other, winner))
                        || refusing.contains(winners.getOrDefault(other, winner)));
  }

  Set<ServiceIp> withheld() {
    return withheld;
  }

  /** Notes the IPs that the previous speaker knew as those of {@code node}. */
  public void remember(String node, List<ServiceIp> ips) {
    ips.forEach(ip -> remembered.put(ip, node));
  }

  /** Returns each node's IPs, with those that have had no owner since it. */
  public Map<String, List<ServiceIp>> lastOwned() {
    SortedMap<ServiceIp, String> last = new TreeMap<>(remembered);
    last.putAll(lastBefore);
    last.putAll(owners);
    last.putAll(lastServed);
    last.keySet().retainAll(wanted.keySet());
    Map<String, List<ServiceIp>> byNode = new HashMap<>();
    last.forEach((ip, node) -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(ip));
    return byNode;
  }

  private boolean isOwner(Wanted want, String owner, @Nullable String previous, Rules rules) {
    boolean unique = want.service().unique();
    boolean claimable =
        rules.quorum().silence(unique) == null
            || (!unique && rules.quorum().keeps(false) && resumes.test(owner, want.ip()));
    boolean keeps = owner.equals(previous) && (claimable || rules.quorum().keeps(unique));
    if (owner.equals(rules.patient()) && !keeps) {
      return false;
    }
    return rules.gate().passes(want, owner, previous, claimable) && (keeps || claimable);
  }

  /** The outcome as it is now, for any thread: what is in it does not change any more. */
  public Outcome outcome() {
    sinceIsShared = true;
    return new Outcome(wanted, owners, sinceNanos, standings, stale);
  }

  private void unshare() {
    if (sinceIsShared) {
      sinceNanos = new TreeMap<>(sinceNanos);
      sinceIsShared = false;
    }
  }

  /** Those without an owner for want of a usable link, by the last election. */
  SortedSet<ServiceIp> linkless(SortedMap<String, NodeFacts> facts) {
    SortedSet<ServiceIp> linkless = new TreeSet<>();
    if (owners.size() < wanted.size()) {
      wanted.forEach(
          (ip, want) -> {
            if (!owners.containsKey(ip) && Election.lacksLink(want.demand(), facts)) {
              linkless.add(ip);
            }
          });
    }
    return linkless;
  }

  /** Whether {@code node} has lost the subnet of {@code ip}, or of an IP that goes with it. */
  boolean isCutOff(NodeFacts node, ServiceIp ip) {
    Wanted want = wanted.get(ip);
    return want != null && want.demand().touches(node.lostSubnets());
  }

  /** How many IPs have no owner. */
  public int unowned() {
    return wanted.size() - owners.size();
  }

  /** Who owned the IP last before the last election, though maybe not right before it; or null. */
  @Nullable String lastOwnerBefore(ServiceIp ip) {
    return lastBefore.get(ip);
  }

  public @Nullable ServicePlan serviceOf(ServiceIp ip) {
    Wanted known = wanted.get(ip);
    return known == null ? null : known.service();
  }
}
