package dev.starling.core.absence.primary;

import dev.starling.core.Event;
import dev.starling.core.RestartState;
import dev.starling.core.ServicePlan;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.State;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one {@link Replica}, this host's role and term, for each service with a primary that this
 * host or a member has.
 *
 * <p>Suppose that n1 is the primary, and an operator renames the service or changes its IPs. If the
 * new plan began with a new replica, n1 would forget that its database accepts writes, and a second
 * host could be promoted. So a service is known by its IPs, or else by its name, and an edit of
 * either changes no role ({@code PrimarySimTest.renumberingOneHostAtATimeGivesNoSecondPrimary}). A
 * removed service keeps its replica until it is demoted.
 *
 * <p>A host also gets a replica for each service that only its peers have. It just votes there;
 * without its vote the others might lack a quorum.
 */
final class Replicas {
  /**
   * If an edit joins several replicas, the one that may be a primary goes on, or else the newest.
   */
  private static final Comparator<Replica> GRAVITY =
      Comparator.comparing((Replica it) -> it.state().role().mayWrite())
          .thenComparing(it -> it.service() != null)
          .thenComparing(it -> it.state().memory(), StoredTerms.AGE);

  private final String node;
  private final StoredTerms terms;
  private List<Replica> all = new ArrayList<>();
  private final Map<ServiceIp, Replica> byIp = new HashMap<>();

  /** The IPs that the previous speaker has served until its planned restart. */
  private Set<ServiceIp> restored = Set.of();

  /** Whether the next plan is the first after a planned restart. */
  private boolean restarted;

  Replicas(String node, StoredTerms terms) {
    this.node = node;
    this.terms = terms;
  }

  void restore(RestartState state) {
    restored = Set.copyOf(state.owned());
    restarted = true;
  }

  List<Replica> all() {
    return all;
  }

  @Nullable Replica of(ServiceIp ip) {
    return byIp.get(ip);
  }

  /** Returns the replicas of a service. A voter has no name for it, and asks the peers' fields. */
  List<Replica> named(String service, Collection<KnownPeer> peers) {
    int key = PrimaryField.key(service);
    Set<ServiceIp> ips = new HashSet<>();
    peers.forEach(peer -> ips.addAll(peer.ipsOf(key)));
    return all.stream()
        .filter(
            it ->
                it.key() == key
                    || (it.service() == null && it.ips().stream().anyMatch(ips::contains)))
        .toList();
  }

  void plan(Event.PlanChanged changed) {
    List<Replica> next = new ArrayList<>();
    Set<Replica> used = new HashSet<>();
    Set<ServiceIp> listed = new HashSet<>();
    Set<ServiceIp> ordinary = new HashSet<>();
    for (ServicePlan service : changed.plan().services()) {
      listed.addAll(service.ips());
      if (!changed.placement().takeover(service.name()).promotes()) {
        ordinary.addAll(service.ips());
      }
    }
    terms.plan(changed.plan().expected(), ordinary);
    Map<Integer, Replica> renumbered = new HashMap<>();
    all.stream()
        .filter(it -> it.isWhole() && it.ips().stream().noneMatch(listed::contains))
        .forEach(it -> renumbered.put(it.key(), it));
    for (ServicePlan service : changed.plan().services()) {
      ServiceRule rule =
          changed.placement().services().getOrDefault(service.name(), ServiceRule.NONE);
      if (!rule.takeover().promotes()) {
        continue;
      }
      boolean whole = rule.leader() != null || service.ips().size() == 1;
      int key = whole ? PrimaryField.key(service.name()) : 0;
      List<List<ServiceIp>> units =
          whole
              ? List.of(List.copyOf(service.ips()))
              : service.ips().stream().map(List::of).toList();
      for (List<ServiceIp> ips : units) {
        Replica replica = continued(ips, key, renumbered.get(key), used);
        replica.configure(ips, service, rule, whole);
        next.add(replica);
      }
    }
    for (Replica gone : all) {
      if (!used.contains(gone)) {
        if (gone.service() != null && gone.ips().stream().anyMatch(ordinary::contains)) {
          gone.orders.abandon();
        }
        gone.retire();
        next.add(gone);
      }
    }
    all = next;
    byIp.clear();
    all.forEach(replica -> replica.ips().forEach(ip -> byIp.put(ip, replica)));
    restored = Set.of();
    restarted = false;
  }

  /**
   * Returns the replica that has had one of the IPs, or a new one.
   *
   * @param key that of the service's name, or 0 for a part of a service
   * @param renumbered the replica of the same name, if an edit has replaced all its IPs
   */
  private Replica continued(
      List<ServiceIp> ips, int key, @Nullable Replica renumbered, Set<Replica> used) {
    List<Replica> earlier =
        Stream.concat(Stream.ofNullable(renumbered), ips.stream().map(byIp::get))
            .filter(Objects::nonNull)
            .toList();
    Replica best = earlier.stream().max(GRAVITY).orElse(null);
    boolean shared = used.contains(best);
    used.addAll(earlier);
    Memory stored = terms.initial(ips, key);
    if (best == null) {
      // The restart file also lists an IP that has had no owner since this host's demotion.
      boolean servedOn = stored.token() != 0 && ips.stream().anyMatch(restored::contains);
      State start = State.atStart(node, stored, stored.isBlank() || servedOn);
      return new Replica(node, ips, start, stored.equals(Memory.NONE), restarted);
    }
    State state = best.state();
    if (best.service() == null && !state.role().mayWrite()) {
      // The host has only voted so far, and knows nothing of its application.
      boolean older = state.memory().promised().number() < stored.promised().number();
      Memory memory = older ? stored.withToken(0) : state.memory();
      State start = State.atStart(node, memory, state.watch() == State.Watch.KEPT);
      return new Replica(node, ips, start, /* mayInherit= */ true, /* restarted= */ false);
    }
    return shared ? best.copy() : best;
  }

  private void voteFor(ServiceIp ip) {
    if (!byIp.containsKey(ip)) {
      Memory memory = terms.initial(List.of(ip), /* key= */ 0).withToken(0);
      State state = State.atStart(node, memory, memory.isBlank());
      var replica =
          new Replica(node, List.of(ip), state, /* mayInherit= */ false, /* restarted= */ false);
      all.add(replica);
      byIp.put(ip, replica);
    }
  }

  /** Begins to vote for the members' services, and ends the replica of one that no host has. */
  void follow(Collection<KnownPeer> peers) {
    Set<ServiceIp> wanted = new TreeSet<>();
    for (KnownPeer peer : peers) {
      peer.currentField().entries().entrySet().stream()
          .filter(each -> each.getValue().report().candidate())
          .forEach(each -> wanted.add(each.getKey()));
    }
    wanted.forEach(this::voteFor);
    if (peers.stream().allMatch(KnownPeer::isFullyKnown)) {
      Predicate<Replica> unused =
          it ->
              it.service() == null
                  && !it.state().role().mayWrite()
                  && it.ips().stream().noneMatch(wanted::contains);
      all.removeIf(unused);
      byIp.values().removeIf(unused);
    }
  }
}
