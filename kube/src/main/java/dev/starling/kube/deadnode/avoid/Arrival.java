package dev.starling.kube.deadnode.avoid;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.Timer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Holds back the new Pods of a node that has booted or joined, until the Pod network has reached
 * that node.
 *
 * <p>n3 boots, and its Pods start at new addresses. n3's kubelet probes them locally, so it reports
 * them as ready before the network plugin has its tunnel to n1. kube-proxy on n1 would send them
 * requests at once, and those would be lost. So n1 avoids n3's new Pods until one of them accepts a
 * probe from n1. That releases all Pods of the same address family, since they share the tunnel.
 *
 * <p>A network policy may drop every probe, so the wait also ends a minute after the first Pod
 * appears, or 20 s on a node that has just joined. {@code
 * AvoidanceSimTest#newPodsWaitForThePodNetworkAfterABootADrainOrAJoin} shows it.
 */
final class Arrival {
  /** The plugin's files survive a boot, so Pods may start long before its agent. */
  static final long BOOT_MILLIS = 60_000;

  /** The agent of a new node installs those files itself. A scale-out should not wait for long. */
  static final long JOIN_MILLIS = 20_000;

  /** A Pod that is first ready this long after its host needs no proof. */
  private static final long WATCH_MILLIS = 300_000;

  /** The port of each Pod that is held back, or 0. The next one to probe comes first. */
  final SequencedMap<ServiceIp, Integer> held = new LinkedHashMap<>();

  /** The families, by whether they are IPv6, that have reached a Pod. Each has its own tunnel. */
  private final Set<Boolean> reached = new HashSet<>();

  private final Timer deadline = new Timer();
  private long holdMillis;
  private boolean open;
  private boolean hasPods;

  /** Begins the wait. It ends {@code holdMillis} after the first Pod, if policies stop probes. */
  void begin(long holdMillis, long nowNanos) {
    this.holdMillis = holdMillis;
    held.clear();
    reached.clear();
    open = true;
    hasPods = false;
    postpone(nowNanos);
  }

  /** Restarts the wait's time limit. */
  void postpone(long nowNanos) {
    deadline.start(nowNanos, hasPods ? holdMillis : WATCH_MILLIS);
  }

  /** Takes the ready Pods that need the Pod network, and that are not in doubt already. */
  void listed(Map<ServiceIp, Integer> pods, long nowNanos) {
    if (open && !deadline.isRunning(nowNanos)) {
      end();
    }
    if (open) {
      held.keySet().retainAll(pods.keySet());
      held.putAll(pods);
      held.keySet().removeIf(it -> reached.contains(it.isIpv6()));
      if (!hasPods && !(held.isEmpty() && reached.isEmpty())) {
        hasPods = true;
        postpone(nowNanos);
      }
    }
  }

  /** Takes a Pod that has accepted a probe, and returns whether that releases any. */
  boolean recordReached(ServiceIp pod) {
    reached.add(pod.isIpv6());
    return held.keySet().removeIf(it -> it.isIpv6() == pod.isIpv6());
  }

  void end() {
    open = false;
    held.clear();
  }

  boolean isOpen() {
    return open;
  }
}
