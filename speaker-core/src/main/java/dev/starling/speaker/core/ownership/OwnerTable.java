package dev.starling.speaker.core.ownership;

import dev.starling.election.Demand;
import dev.starling.election.Election;
import dev.starling.election.Eligibility;
import dev.starling.election.NodeFacts;
import dev.starling.election.Ranking;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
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
  private SortedMap<ServiceIp, SortedSet<String>> refusals = new TreeMap<>();
  private SortedMap<ServiceIp, Long> sinceNanos = new TreeMap<>();
  private Set<String> stale = Set.of();
  private boolean sinceIsShared;
  private SortedMap<ServiceIp, SortedSet<ServiceIp>> companions = new TreeMap<>();
  private Standings standings = Standings.NONE;
  private SortedMap<ServiceIp, String> owners = new TreeMap<>();
  private final SortedMap<ServiceIp, String> lastBefore = new TreeMap<>();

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
    Map<List<Object>, Eligibility> shared = new HashMap<>();
    for (ServicePlan service : plan.services()) {
      for (ServiceIp ip : service.ips()) {
        Wanted old = sameNodes ? before.get(ip) : null;
        ServiceIp key = service.keyOf(ip);
        List<String> hashed =
            old != null && old.service().keyOf(ip).equals(key)
                ? old.hashed()
                : Rendezvous.order(key, nodes);
        List<String> order =
            old != null && ranksAlike(old, service, hashed)
                ? old.order()
                : order(ip, service, hashed);
        next.put(ip, new Wanted(service, demand(ip, service, shared), hashed, order));
      }
    }
    wanted = next;
    unshare();
    sinceNanos.keySet().retainAll(wanted.keySet());
  }

  /* A large cluster gets a new plan every second, and sorting 10,000 IPs takes up to 0.3 s. */
  private boolean ranksAlike(Wanted old, ServicePlan service, List<String> hashed) {
    return !standings.isNeutral()
        && old.service().name().equals(service.name())
        && Rendezvous.preferring(old.hashed(), old.service().eligibility())
            .equals(Rendezvous.preferring(hashed, service.eligibility()));
  }

  private List<String> order(ServiceIp ip, ServicePlan service, List<String> hashed) {
    return standings.order(ip, service, Rendezvous.preferring(hashed, service.eligibility()));
  }

  /**
   * Applies the refusals and the standings. IPs with equal candidates use one of {@code shared}.
   */
  private Demand demand(ServiceIp ip, ServicePlan service, Map<List<Object>, Eligibility> shared) {
    Eligibility planned = service.eligibility();
    SortedSet<String> out = standings.excluded(ip);
    out.addAll(refusals.getOrDefault(ip, Collections.emptySortedSet()));
    Eligibility left =
        out.isEmpty()
            ? planned
            : shared.computeIfAbsent(List.of(planned, out), _ -> without(planned, out));
    SortedSet<ServiceIp> with = standings.companions(ip);
    if (with.isEmpty()) {
      with = companions.getOrDefault(service.keyOf(ip), Collections.emptySortedSet());
    }
    return new Demand(ip, left, with);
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
    renew(affected);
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
    standings = next;
    if (affected != null && affected.isEmpty()) {
      return false;
    }
    renew(affected == null ? wanted.keySet() : affected);
    return true;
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

  private void renew(Collection<ServiceIp> ips) {
    // Snapshots on other threads hold the old map.
    SortedMap<ServiceIp, Wanted> next = new TreeMap<>(wanted);
    Map<List<Object>, Eligibility> shared = new HashMap<>();
    for (ServiceIp ip : ips) {
      Wanted old = wanted.get(ip);
      if (old != null) {
        ServicePlan service = old.service();
        List<String> order = order(ip, service, old.hashed());
        next.put(ip, new Wanted(service, demand(ip, service, shared), old.hashed(), order));
      }
    }
    wanted = next;
  }

  private Eligibility without(Eligibility planned, SortedSet<String> out) {
    SortedMap<String, Terms> left = new TreeMap<>();
    for (String node : nodes) {
      Terms terms = planned.of(node);
      if (terms != null && !out.contains(node)) {
        left.put(node, terms);
      }
    }
    return new Eligibility.Listed(left);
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
    SortedMap<ServiceIp, String> next = new TreeMap<>();
    Rules rules = new Rules(quorum, patient, gate);
    Map<ServiceIp, String> held = new HashMap<>();
    withheld.clear();
    List<ServiceIp> vacant = new ArrayList<>();
    SortedMap<ServiceIp, String> grouped = new TreeMap<>();
    wanted.forEach(
        (ip, want) -> {
          String owner = Election.owner(want.demand(), want.order(), facts);
          // A unique IP may lack an owner for a moment before a view arrives.
          String previous = owners.getOrDefault(ip, lastBefore.get(ip));
          previous = previous == null ? remembered.get(ip) : previous;
          if (previous != null && !previous.equals(owner) && holder.holds(want, previous, owner)) {
            held.put(ip, previous);
          } else if (owner == null
              && previous != null
              && standings.excluded(ip).contains(previous)) {
            vacant.add(ip);
          } else if (owner != null && standings.together(ip).size() > 1) {
            grouped.put(ip, owner);
          } else if (owner != null && isOwner(ip, want, owner, rules)) {
            next.put(ip, owner);
          }
        });
    next.putAll(held);
    grouped.forEach(
        (ip, winner) -> {
          if (splitsService(ip, winner, grouped, held)) {
            vacant.add(ip);
            withheld.add(ip);
          } else if (isOwner(ip, Objects.requireNonNull(wanted.get(ip)), winner, rules)) {
            next.put(ip, winner);
          }
        });
    unshare();
    boolean same = owners.size() == next.size();
    for (ServiceIp ip : wanted.keySet()) {
      boolean keeps = Objects.equals(owners.get(ip), next.get(ip));
      if (!keeps || !sinceNanos.containsKey(ip)) {
        sinceNanos.put(ip, nowNanos);
      }
      same &= keeps;
    }
    lastBefore.putAll(owners);
    // A restart of its last owner must not revive an IP that has none on purpose.
    vacant.forEach(ip -> lastBefore.remove(ip));
    vacant.forEach(remembered::remove);
    lastBefore.keySet().retainAll(wanted.keySet());
    owners = same ? owners : next;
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
    last.keySet().retainAll(wanted.keySet());
    Map<String, List<ServiceIp>> byNode = new HashMap<>();
    last.forEach((ip, node) -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(ip));
    return byNode;
  }

  private boolean isOwner(ServiceIp ip, Wanted want, String owner, Rules rules) {
    boolean unique = want.service().unique();
    String previous = owners.get(ip);
    boolean claimable = rules.quorum().silence(unique) == null;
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
