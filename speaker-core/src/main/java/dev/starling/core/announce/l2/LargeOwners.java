package dev.starling.core.announce.l2;

import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The hosts outside the view that have just answered for many of the IPs that this speaker wants.
 * If such a host pauses briefly, it misses hundreds of probes. This speaker would wrongly claim
 * those IPs, and the claims would fill the queue that the host's defending announcements must pass.
 * Times come from the real clock.
 */
final class LargeOwners {
  /**
   * The number of IPs that makes an owner large. A smaller owner can defend all its IPs at once.
   */
  static final int IPS_MIN = 100;

  /** A host is gone after this silence. It exceeds the longest wait between two probes. */
  static final long SILENCE_NANOS = 1_500_000_000L;

  /**
   * Within this time of a host's last answer, a backlog of the event loop restarts the host's
   * silence timer, because an answer may have been dropped.
   */
  static final long BACKLOG_MAX_NANOS = 5_000_000_000L;

  /** The most hosts that are tracked. The IPs of further hosts are judged one by one. */
  private static final int HOSTS_MAX = 64;

  private static final String UNKNOWN_MAC = "";

  private static final class Host {
    final Set<ServiceIp> ips = new TreeSet<>();
    boolean presumed;
    long heardNanos;
    long silentSinceNanos;

    boolean isLarge() {
      return presumed || ips.size() >= IPS_MIN;
    }
  }

  private final Map<String, Host> hosts = new TreeMap<>();
  private long gaps;

  void heard(String mac, ServiceIp ip, long nowNanos) {
    if (hosts.size() >= HOSTS_MAX && !hosts.containsKey(mac)) {
      return;
    }
    Host host = hosts.computeIfAbsent(mac, _ -> new Host());
    host.heardNanos = nowNanos;
    host.silentSinceNanos = nowNanos;
    if (!host.isLarge()) {
      host.ips.add(ip);
    }
  }

  /** Assumes a large owner that has not been heard yet, as if it had just answered. */
  void presume(long nowNanos) {
    Host host = new Host();
    host.presumed = true;
    host.heardNanos = nowNanos;
    host.silentSinceNanos = nowNanos;
    hosts.putIfAbsent(UNKNOWN_MAC, host);
  }

  boolean anyHeardAfter(long nanos) {
    return hosts.values().stream().anyMatch(host -> host.heardNanos - nanos > 0);
  }

  /**
   * Whether a large owner may have an IP. {@code mac} is the host that last answered for that IP,
   * or null if none has.
   */
  boolean mayOwn(@Nullable String mac) {
    if (mac == null) {
      return hosts.values().stream().anyMatch(Host::isLarge);
    }
    Host host = hosts.get(mac);
    return host != null && host.isLarge();
  }

  /**
   * Forgets the hosts that are gone, and returns whether a large owner is among them.
   *
   * @param gapsNow the listening clock's count of backlogs
   */
  boolean expire(long gapsNow, long nowNanos) {
    boolean gone = false;
    for (var each = hosts.values().iterator(); each.hasNext(); ) {
      Host host = each.next();
      if (gapsNow != gaps && nowNanos - host.heardNanos <= BACKLOG_MAX_NANOS) {
        host.silentSinceNanos = nowNanos;
      }
      if (nowNanos - host.silentSinceNanos >= SILENCE_NANOS) {
        gone |= host.isLarge();
        each.remove();
      }
    }
    gaps = gapsNow;
    return gone;
  }

  void clear() {
    hosts.clear();
  }
}
