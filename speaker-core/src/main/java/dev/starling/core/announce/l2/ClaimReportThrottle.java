package dev.starling.core.announce.l2;

import dev.starling.arpndp.responder.Radar;
import dev.starling.election.ServiceIp;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Mirrors the rate limit of the capture, which reports a foreign claim of an IP only once per
 * interval. A probe within that interval would miss its reply.
 */
final class ClaimReportThrottle {
  private static final int IPS_MAX = 4_096;

  private final SortedMap<ServiceIp, Long> reportedNanos = new TreeMap<>();

  /** Records that the capture has reported a claim of {@code ip}. */
  void reported(ServiceIp ip, long nowNanos) {
    if (reportedNanos.size() >= IPS_MAX) {
      reportedNanos.values().removeIf(nanos -> nowNanos - nanos >= Radar.QUIET_NANOS);
    }
    if (reportedNanos.size() < IPS_MAX || reportedNanos.containsKey(ip)) {
      reportedNanos.put(ip, nowNanos);
    }
  }

  /** Returns the earliest time, from now on, at which the capture reports {@code ip} again. */
  long endsNanos(ServiceIp ip, long nowNanos) {
    Long last = reportedNanos.get(ip);
    if (last == null || nowNanos - last >= Radar.QUIET_NANOS) {
      return nowNanos;
    }
    return last + Radar.QUIET_NANOS;
  }
}
