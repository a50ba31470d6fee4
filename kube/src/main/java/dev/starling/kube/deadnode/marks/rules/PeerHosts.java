package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.deadnode.hosts.Timer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The view, and a {@link PeerHost} for each other node. It schedules the probes that show whether a
 * missing speaker's host is dead, before its Pods are marked as not ready.
 *
 * <p>A missed probe counts only if the host has answered one before. Otherwise a firewall would
 * make a frozen speaker look like a dead host. So hosts are also probed while all is well, for a
 * <i>baseline</i>. Only the five oldest members do that: the probes would otherwise grow with the
 * square of the cluster's size, and five leave a leader and a second opinion after a failure.
 *
 * <p>This class also compares the view with the expected speakers. If several are missing, and over
 * a third, a fault of the network is likelier than so many dead hosts, and {@link
 * #areTooManyMissing} stops all marks. {@code MarkerSimTest} covers that guard.
 */
final class PeerHosts {
  /** The oldest members probe, so that enough remain after a failure at any cluster size. */
  private static final int PROBERS = 5;

  /** A mark needs two speakers beside the dead node's. */
  private static final int NODES_MIN = 3;

  /** Spreads the baseline probes, whose replies share a rate limit with the link checks. */
  private static final long BASELINE_GAP_MILLIS = 50;

  private final String self;
  private final SortedMap<String, PeerHost> hosts = new TreeMap<>();
  private final Timer gap = new Timer();
  private Scope scope = Scope.NONE;
  private List<String> view = List.of();

  PeerHosts(String self) {
    this.self = self;
  }

  @Nullable PeerHost get(String node) {
    return hosts.get(node);
  }

  Scope scope() {
    return scope;
  }

  List<String> view() {
    return view;
  }

  void scope(Scope next) {
    scope = next;
    hosts.forEach(this::address);
  }

  /** Forgets unneeded hosts. Watched ones stay, because a graceful shutdown ends the Pod first. */
  void forgetExcept(Set<String> watched) {
    hosts.keySet().removeIf(it -> !view.contains(it) && !isExpected(it) && !watched.contains(it));
  }

  void view(List<String> next, long nowNanos) {
    for (String node : view) {
      PeerHost host = hosts.get(node);
      if (host != null && !next.contains(node)) {
        host.left(nowNanos);
      }
    }
    for (String node : next) {
      if (!node.equals(self) && !view.contains(node)) {
        hosts.computeIfAbsent(node, PeerHost::new).joined();
      }
    }
    view = next;
    scope(scope);
  }

  private void address(String node, PeerHost host) {
    host.addresses(scope.nodes().getOrDefault(node, List.of()));
  }

  private boolean isExpected(String node) {
    return scope.nodes().containsKey(node);
  }

  boolean isOldest() {
    return !view.isEmpty() && view.getFirst().equals(self);
  }

  /** Returns the nodes that have a speaker's Pod and no member. */
  Set<String> missing() {
    Set<String> missing = new TreeSet<>(scope.nodes().keySet());
    view.forEach(missing::remove);
    return missing;
  }

  boolean areTooManyMissing() {
    return missing().size() > Math.max(1, scope.nodes().size() / 3);
  }

  /** Returns the members whose Pods could never be marked, because their hosts ignore probes. */
  List<String> ignoringProbes() {
    if (scope.nodes().size() < NODES_MIN) {
      return List.of();
    }
    return hosts.entrySet().stream()
        .filter(each -> each.getValue().ignoresProbes())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns how soon a baseline probe is due; {@link Long#MAX_VALUE} for never. */
  long millisToBaseline(long nowNanos) {
    if (!isProber()) {
      return Long.MAX_VALUE;
    }
    return hosts.values().stream()
        .mapToLong(host -> host.millisToBaseline(nowNanos))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  boolean isAnyWanted(long nowNanos) {
    return hosts.values().stream().anyMatch(host -> host.isWanted(nowNanos));
  }

  private boolean isProber() {
    int rank = view.indexOf(self);
    return rank >= 0 && rank < PROBERS;
  }

  /** Returns the other members that probe. */
  Set<String> otherProbers() {
    return view.stream()
        .limit(PROBERS)
        .filter(node -> !node.equals(self))
        .collect(Collectors.toSet());
  }

  void startProbes(long nowNanos, MarkerOutbox out) {
    boolean prober = isProber();
    for (PeerHost host : hosts.values()) {
      if (host.needsEvidence(nowNanos)) {
        out.add(host.startProbe(nowNanos));
      } else if (prober && host.needsBaseline(nowNanos) && !gap.isRunning(nowNanos)) {
        gap.start(nowNanos, BASELINE_GAP_MILLIS);
        out.add(host.startProbe(nowNanos));
      }
    }
  }
}
