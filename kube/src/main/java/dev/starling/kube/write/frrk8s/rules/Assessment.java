package dev.starling.kube.write.frrk8s.rules;

import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.core.step.problems.Problem;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.state.FrrState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares what frr-k8s reports with what is desired. frr-k8s reports a reload up to 30 s late, so
 * a route counts as sent until a problem says otherwise.
 */
final class Assessment {
  /** How long frr-k8s may take to report a new peer or prefix. */
  static final long REPORT_NANOS = 75_000_000_000L;

  private final FrrConfigurationName target;
  private final FrrK8sProblems problems;
  private Map<String, Long> unreportedNanos = Map.of();

  /** {@code failure} is the reason why the last write failed, or empty. */
  record Writes(boolean stored, String failure, long failures) {}

  Assessment(FrrConfigurationName target) {
    this.target = target;
    problems = new FrrK8sProblems(target);
  }

  Delivery of(Desired desired, Translation wanted, Observed seen, Writes writes, long nowNanos) {
    List<Neighbor> peers = wanted.peers().stream().map(PeerCandidate::neighbor).toList();
    List<String> prefixes = wanted.prefixes();
    boolean writable = seen.current() && writes.failure.isEmpty();
    String overdue = overdue(writable ? unreported(peers, prefixes, seen) : List.of(), nowNanos);
    // A node without a peer need not run frr-k8s.
    Problem obstacle =
        peers.isEmpty() && seen.stored() == null
            ? null
            : problems.obstacle(seen, writes.failure, overdue);
    Set<String> missing = new HashSet<>(obstacle == null ? List.of() : prefixes);
    missing.removeIf(
        each -> seen.storedPrefixes().contains(each) && seen.networks().contains(each));

    Map<String, FrrState.SessionState> sessions = new HashMap<>();
    Map<String, FrrState.BfdState> bfd = new HashMap<>();
    Set<String> working = new HashSet<>();
    for (Neighbor peer : peers) {
      Observed.Session session = seen.sessionWith(peer.address());
      if (session == null) {
        continue;
      }
      boolean up = session.bgp().equals("Established");
      long sent =
          wanted.prefixesFor(List.of(peer)).stream().filter(it -> !missing.contains(it)).count();
      String address = peer.address().text();
      sessions.put(
          address,
          new FrrState.SessionState(session.bgp(), 0, 0, up ? sent : 0, 0, "", Map.of(), Map.of()));
      if (peer.bfd() != null) {
        String state = session.bfd().toLowerCase(Locale.ROOT);
        bfd.put(
            address,
            new FrrState.BfdState(
                state, 0, "", 0, 0, 0, 0, peer.multihop(), /* echoesLost= */ false));
      }
      // Skip stale reports, because the core takes a session as proof of connectivity.
      if (up && seen.current()) {
        working.add(peer.name());
      }
    }
    boolean converged = writes.stored && obstacle == null && unreportedNanos.isEmpty();
    return new Delivery(
        target,
        new FrrState(List.of(), sessions, bfd, List.of(), converged, writes.failures),
        wanted.routerId(desired.routerId()),
        missing,
        held(seen),
        working,
        Stream.concat(
                Stream.ofNullable(obstacle), FrrK8sProblems.unsupported(desired.status().plan()))
            .toList());
  }

  /* After a failed merge or reload, FRR keeps a prefix that the object has lost. */
  private static Set<String> held(Observed seen) {
    Set<String> held = new HashSet<>(seen.storedPrefixes());
    if (seen.state() != null && !seen.state().failure().isEmpty()) {
      held.addAll(seen.networks());
    }
    return held;
  }

  private static List<String> unreported(
      List<Neighbor> peers, List<String> prefixes, Observed seen) {
    return Stream.concat(
            peers.stream()
                .map(Neighbor::address)
                .filter(address -> seen.sessionWith(address) == null)
                .map(address -> "the peer " + address.text()),
            prefixes.stream().filter(prefix -> !seen.networks().contains(prefix)))
        .toList();
  }

  /** Returns the first item that has been unreported for too long, or an empty text. */
  private String overdue(List<String> unreported, long nowNanos) {
    Map<String, Long> next = new LinkedHashMap<>();
    unreported.forEach(item -> next.put(item, unreportedNanos.getOrDefault(item, nowNanos)));
    unreportedNanos = next;
    return next.entrySet().stream()
        .filter(each -> nowNanos - each.getValue() >= REPORT_NANOS)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("");
  }
}
