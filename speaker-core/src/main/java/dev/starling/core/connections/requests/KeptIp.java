package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * An IP whose connections are drained or reset, with all that the core needs to know about it from
 * the plan. It is built once for each plan, so that no step has to look the rule up or compute the
 * key again.
 *
 * @param key its name in a {@link HolderReport}
 * @param managed whether the speaker puts the address on the host, so that it expires without one
 */
public record KeptIp(ServiceIp ip, int key, ConnectionRule rule, boolean managed) {
  /** A speaker recognises its addresses by a lifetime of at most this. */
  private static final long ADDRESS_NANOS_MAX = 300_000_000_000L;

  /**
   * Returns the IPs in their order. The speaker manages the addresses of {@code managed} services.
   */
  public static List<KeptIp> of(Map<ServiceIp, ConnectionRule> rules, Set<String> managed) {
    List<KeptIp> ips = new ArrayList<>();
    new TreeMap<>(rules)
        .forEach(
            (ip, rule) ->
                ips.add(
                    new KeptIp(ip, HolderReport.key(ip), rule, managed.contains(rule.service()))));
    return ips;
  }

  /** Whether several nodes take new flows at the same time, which only a ring makes possible. */
  public boolean isActiveActive() {
    return rule.isActiveActive() && rule.drains();
  }

  public long drainNanos() {
    return rule.drain().toNanos();
  }

  /**
   * Returns how long a host serves its connections after its speaker has stopped. A managed address
   * expires after five minutes at most, and the connections end with it.
   */
  public long afterStopNanos() {
    return managed ? Math.min(drainNanos(), ADDRESS_NANOS_MAX) : drainNanos();
  }
}
