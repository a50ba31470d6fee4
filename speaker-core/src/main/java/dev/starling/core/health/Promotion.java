package dev.starling.core.health;

import dev.starling.core.health.Roles.Role;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Follows the commands of one service, to tell whether its application may be a primary. */
final class Promotion {
  /** The pause before a failed demotion runs again. */
  static final long RETRY_NANOS = 10_000_000_000L;

  /** The IPs whose claim has begun, and whose release has not ended. */
  private final Set<ServiceIp> promoted = new HashSet<>();

  private final Set<ServiceIp> known = new HashSet<>();

  private final Map<ServiceIp, Transitions.Change> failed = new HashMap<>();

  /**
   * The IPs whose release has failed at a start. The application may have booted as a primary, but
   * its data may be old, so the host asks for nothing but another attempt.
   */
  private final Map<ServiceIp, Transitions.Change> failedAtStart = new HashMap<>();

  /** The IPs that were claimed again after a failed release. */
  private final Set<ServiceIp> resumed = new HashSet<>();

  private long retryNanos = Instants.NEVER;

  void began(Transitions.Run run) {
    if (run.change().owned()) {
      promoted.addAll(run.ips());
      known.addAll(run.ips());
      run.ips().forEach(failedAtStart::remove);
      run.ips().stream().filter(ip -> failed.remove(ip) != null).forEach(resumed::add);
    }
  }

  /** Takes the end of a release. */
  void released(Transitions.Run run, boolean succeeded, long nowNanos) {
    known.addAll(run.ips());
    for (ServiceIp ip : run.ips()) {
      resumed.remove(ip);
      if (succeeded) {
        promoted.remove(ip);
        failed.remove(ip);
        failedAtStart.remove(ip);
      } else {
        (promoted.contains(ip) ? failed : failedAtStart).put(ip, run.change());
        retryNanos = nowNanos + RETRY_NANOS;
      }
    }
  }

  /**
   * Repeats the failed releases, or forgets them once the application is dead. Call it only while
   * no command of the service runs or waits.
   */
  void review(Transitions transitions, boolean dead, long nowNanos) {
    if (dead) {
      promoted.removeAll(failed.keySet());
      failed.clear();
      resumed.clear();
    } else if (Instants.hasCome(retryNanos, nowNanos)) {
      retryNanos = Instants.NEVER;
      for (var releases : List.of(failed, failedAtStart)) {
        releases.forEach(
            (ip, change) ->
                transitions.putBack(new Transitions.Run(change, List.of(ip), List.of())));
      }
    }
  }

  /** Forgets the IPs that the service has lost. Call it only when their release has ended. */
  void retain(List<ServiceIp> ips) {
    Set<ServiceIp> kept = Set.copyOf(ips);
    promoted.retainAll(kept);
    known.retainAll(kept);
    failed.keySet().retainAll(kept);
    failedAtStart.keySet().retainAll(kept);
  }

  /** Adds the role of each IP, unless the host is its standby. */
  void addTo(Map<ServiceIp, Role> roles, List<ServiceIp> ips, Transitions transitions) {
    promoted.forEach(ip -> roles.putIfAbsent(ip, Role.DEMOTING));
    ips.forEach(ip -> addTo(roles, ip, Boolean.TRUE.equals(transitions.owns(ip))));
  }

  private void addTo(Map<ServiceIp, Role> roles, ServiceIp ip, boolean owned) {
    if (owned) {
      roles.put(ip, resumed.contains(ip) || failed.containsKey(ip) ? Role.RESUMED : Role.PRIMARY);
    } else if (failed.containsKey(ip)) {
      roles.put(ip, Role.UNDEMOTED);
    } else if (!known.contains(ip)) {
      roles.putIfAbsent(ip, Role.UNKNOWN);
    }
  }
}
