package dev.starling.kube.deadnode.avoid;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.Timer;
import dev.starling.kube.watch.readers.CountedSlice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Schedules the tests of whether this node's firewall lets requests avoid a dead Pod, and keeps
 * their verdict for each address family. Not thread-safe.
 *
 * <p>To avoid a Pod, the node sends the packet through {@code lo}, so that kube-proxy picks again.
 * That is a <i>redraw</i>. A firewall's forward chain may drop a Pod's packet that arrives on
 * {@code lo}, and the request then waits a second or more for its retransmission. Nobody would
 * notice that before a node dies. So a test packet takes the same way every ten minutes, and a
 * failure becomes a problem with the missing firewall rule. A failed test is repeated each minute,
 * so the problem ends soon after the repair.
 *
 * <p>{@code RedrawTrialsSimTest#aFirewallIsFoundBeforeAnyNodeDiesAndItsRepairWithinAMinute} shows
 * it.
 */
public final class RedrawTrials {
  private static final long PASSED_MILLIS = 600_000;
  private static final long RETRY_MILLIS = 60_000;

  /** A test blocks its thread for a moment, so it follows the urgent steps of an avoidance. */
  private static final long SETTLE_MILLIS = 3_000;

  private static final int LOCAL_SOURCES = 2;

  /** Stands for the port of a Service without TCP. The packet never leaves this node. */
  private static final int DISCARD_PORT = 9;

  /**
   * Asks for a test with each source, until one passes. An egress policy may refuse a local Pod, so
   * the last source is the remote Pod itself.
   */
  public record Trial(List<ServiceIp> sources, ServiceIp pod, int port) {}

  private final Timer pause = new Timer();
  private final Set<Boolean> blocked = new HashSet<>();
  private boolean avoids;
  private boolean waitsForPods = true;

  /** Returns the tests that are due, at most one for each family, and schedules the next ones. */
  public List<Trial> startDue(
      Avoidance.Cluster cluster,
      Avoidance.Rules rules,
      Supplier<List<CountedSlice>> slices,
      long nowNanos) {
    if (!avoids && !rules.avoided().isEmpty()) {
      pause.start(nowNanos, Math.min(SETTLE_MILLIS, pause.remainingMillis(nowNanos)));
    }
    avoids = !rules.avoided().isEmpty();
    if (pause.isRunning(nowNanos)) {
      return List.of();
    }
    List<CountedSlice> all = slices.get();
    List<Trial> trials = new ArrayList<>();
    for (boolean ipv6 : List.of(false, true)) {
      List<Trial> ofFamily = trial(cluster, rules, all, ipv6);
      if (ofFamily.isEmpty()) {
        // No request can be drawn again for another node's Pod.
        blocked.remove(ipv6);
      }
      trials.addAll(ofFamily);
    }
    waitsForPods &= all.isEmpty();
    pause.start(
        nowNanos, waitsForPods ? SETTLE_MILLIS : trials.isEmpty() ? RETRY_MILLIS : PASSED_MILLIS);
    return trials;
  }

  private static List<Trial> trial(
      Avoidance.Cluster cluster, Avoidance.Rules rules, List<CountedSlice> slices, boolean ipv6) {
    Set<ServiceIp> hosts =
        cluster.hosts().values().stream().flatMap(List::stream).collect(Collectors.toSet());
    Set<ServiceIp> sources = new LinkedHashSet<>();
    ServiceIp target = null;
    int port = 0;
    for (CountedSlice slice : slices) {
      for (CountedSlice.Pod pod : slice.pods()) {
        ServiceIp ip = pod.address();
        if (ip.isIpv6() != ipv6 || pod.node() == null || hosts.contains(ip)) {
          continue;
        }
        if (pod.node().equals(cluster.self().node()) && sources.size() < LOCAL_SOURCES) {
          sources.add(ip);
        } else if (target == null
            && cluster.hosts().containsKey(pod.node())
            && !rules.avoided().containsKey(ip)) {
          target = ip;
          port = slice.tcpPort() == 0 ? DISCARD_PORT : slice.tcpPort();
        }
      }
    }
    if (target == null) {
      return List.of();
    }
    sources.add(target);
    return List.of(new Trial(List.copyOf(sources), target, port));
  }

  /** Takes the result of a test whose packet has reached the firewall. */
  public void tested(Trial trial, boolean passed, long nowNanos) {
    if (passed) {
      blocked.remove(trial.pod.isIpv6());
    } else {
      blocked.add(trial.pod.isIpv6());
      repeat(nowNanos);
    }
  }

  /** Repeats the tests soon, as after one that has shown nothing. */
  public void repeat(long nowNanos) {
    pause.start(nowNanos, RETRY_MILLIS);
  }

  public boolean isBlocked(boolean ipv6) {
    return blocked.contains(ipv6);
  }
}
