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
 * Works out which routes have reached the routers, from what frr-k8s reports. The result feeds the
 * status, and tells the core which BGP sessions work.
 *
 * <p>Suppose that n1 has written a new prefix into its {@code FRRConfiguration}, and frr-k8s does
 * not list it yet. That is normal, because frr-k8s reports a reload up to 30 s late. So the route
 * counts as sent until there is an <i>obstacle</i>: a failed request, an error of frr-k8s, or 75 s
 * without a report. Without that patience each new Service would raise a problem. Without the
 * limit, a node on which frr-k8s has stopped would show its routes as announced forever.
 *
 * <p>{@code FrrK8sTest#aRouteCountsAsSentUntilFrrK8sIsOverdue} shows it.
 */
final class Assessment {
  /** How long frr-k8s may take to report a new peer or prefix. */
  static final long REPORT_NANOS = 75_000_000_000L;

  private final FrrConfigurationName target;
  private final FrrK8sProblems problems;
  private Map<String, Long> unreportedNanos = Map.of();

  /**
   * The state of this speaker's writes.
   *
   * @param stored whether the API server has what is desired
   * @param failure why the last write failed, or empty
   * @param failures the number of failed writes since the start
   */
  record Writes(boolean stored, String failure, long failures) {}

  Assessment(FrrConfigurationName target) {
    this.target = target;
    problems = new FrrK8sProblems(target);
  }

  /** Records which peers and prefixes frr-k8s has yet to report, and returns the routes' state. */
  Delivery update(
      Desired desired, Translation wanted, Observed seen, Writes writes, long nowNanos) {
    List<Neighbor> peers = wanted.peers().stream().map(PeerCandidate::neighbor).toList();
    List<String> prefixes = wanted.prefixes();
    boolean writable = seen.current() && writes.failure.isEmpty();
    trackUnreported(writable ? unreported(peers, prefixes, seen) : List.of(), nowNanos);
    String overdue = firstOverdue(nowNanos);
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
      sessions.put(address, sessionState(session, up ? sent : 0));
      if (peer.bfd() != null) {
        bfd.put(address, bfdState(session, peer));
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

  /** Converts a session's state. frr-k8s reports no times and no counters. */
  private static FrrState.SessionState sessionState(Observed.Session session, long prefixesSent) {
    return new FrrState.SessionState(
        session.bgp(),
        /* uptimeMillis= */ 0,
        /* holdSeconds= */ 0,
        prefixesSent,
        /* drops= */ 0,
        /* lastError= */ "",
        /* sent= */ Map.of(),
        /* received= */ Map.of());
  }

  private static FrrState.BfdState bfdState(Observed.Session session, Neighbor peer) {
    return new FrrState.BfdState(
        session.bfd().toLowerCase(Locale.ROOT),
        /* uptimeMillis= */ 0,
        /* diagnostic= */ "",
        /* upEvents= */ 0,
        /* downEvents= */ 0,
        /* packetsSent= */ 0,
        /* packetsReceived= */ 0,
        peer.multihop(),
        /* echoesLost= */ false);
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

  /** Records since when each item has been unreported, and forgets all others. */
  private void trackUnreported(List<String> unreported, long nowNanos) {
    Map<String, Long> next = new LinkedHashMap<>();
    unreported.forEach(item -> next.put(item, unreportedNanos.getOrDefault(item, nowNanos)));
    unreportedNanos = next;
  }

  /** Returns the first item that has been unreported for too long, or an empty text. */
  private String firstOverdue(long nowNanos) {
    return unreportedNanos.entrySet().stream()
        .filter(each -> nowNanos - each.getValue() >= REPORT_NANOS)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("");
  }
}
