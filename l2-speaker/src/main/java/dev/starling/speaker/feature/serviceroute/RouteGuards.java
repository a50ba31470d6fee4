package dev.starling.speaker.feature.serviceroute;

import dev.starling.arpndp.link.RouteTable;
import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.core.announce.serviceroute.ServiceRouteProblem;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Removes the routes that the kernel cannot expire, even if the speaker is killed or frozen. Each
 * service IP with such routes has a guard: a shell process that waits until the address has gone,
 * and then deletes them. For one thread; any thread may read the problems.
 */
final class RouteGuards {
  /**
   * The guard's script; its arguments are the IP and the routes. If its speaker has died and a
   * later speaker renews the address, it exits, because that speaker starts its own guard.
   */
  private static final String SCRIPT =
      """
      PATH=$PATH:/usr/sbin:/sbin
      trap 'kill $!; exit 0' TERM
      orphan=
      while :; do
        line=$(ip -oneline address show to "$1") || exit
        [ -n "$line" ] || break
        left=${line#*valid_lft }
        left=${left%%sec*}
        case $left in *[!0-9]*) left=5 ;; esac
        [ -n "$orphan" ] && [ "$left" -gt 2 ] && exit 0
        kill -0 "$PPID" || orphan=yes
        sleep $((left + 1)) &
        wait $! || exit
      done
      shift
      for route; do ip -4 route delete $route; done
      exit 0
      """;

  /**
   * A guard counts as working once it has run this long. One that exits sooner is restarted only
   * when this time has passed.
   */
  private static final long PROBATION_NANOS = 2_000_000_000L;

  /** {@code process} is null if it could not be started. */
  private record Guard(List<ServiceRoute> routes, @Nullable Process process, long startNanos) {}

  private final Map<ServiceIp, Guard> guards = new HashMap<>();
  private final Runnable guardEnded;
  private volatile @Nullable String failure;

  /**
   * {@code guardEnded} runs on another thread when a guard exits, and must lead to a call of {@link
   * #follow}.
   */
  RouteGuards(Runnable guardEnded) {
    this.guardEnded = guardEnded;
  }

  /**
   * Runs a guard for each service IP with a route that cannot expire, and ends the other guards.
   */
  void follow(List<ServiceRoute> installed, long nowNanos) {
    if (installed.isEmpty() && guards.isEmpty()) {
      return;
    }
    Map<ServiceIp, List<ServiceRoute>> needed =
        installed.stream()
            .filter(route -> !route.expires())
            .collect(Collectors.groupingBy(ServiceRoute::ip));
    guards
        .entrySet()
        .removeIf(each -> retire(each.getValue(), needed.get(each.getKey()), nowNanos));
    needed.forEach((ip, routes) -> guards.computeIfAbsent(ip, _ -> start(ip, routes, nowNanos)));
    if (areProven(nowNanos)) {
      failure = null;
    }
  }

  /** Whether every guard is running, and has run for at least {@link #PROBATION_NANOS}. */
  boolean areProven(long nowNanos) {
    return guards.values().stream().allMatch(guard -> isProven(guard, nowNanos));
  }

  private static boolean isProven(Guard guard, long nowNanos) {
    return guard.process != null
        && guard.process.isAlive()
        && nowNanos - guard.startNanos >= PROBATION_NANOS;
  }

  /**
   * Ends a guard whose routes have changed, or that has exited and is due for a restart. Returns
   * whether the caller must remove it.
   */
  private boolean retire(Guard guard, @Nullable List<ServiceRoute> needed, long nowNanos) {
    Process process = guard.process;
    boolean alive = process != null && process.isAlive();
    if (process != null && !alive && process.exitValue() != 0) {
      failure = "it has ended with the code " + process.exitValue();
    }
    if (guard.routes.equals(needed) && (alive || nowNanos - guard.startNanos < PROBATION_NANOS)) {
      return false;
    }
    if (process != null) {
      process.destroy();
    }
    return true;
  }

  private Guard start(ServiceIp ip, List<ServiceRoute> routes, long nowNanos) {
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "starling-route-guard", ip.text()));
    routes.forEach(route -> command.add(route.key() + " proto " + RouteTable.PROTOCOL));
    try {
      var builder = new ProcessBuilder(command);
      builder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
      Process process = builder.start();
      var _ = process.onExit().thenRun(guardEnded);
      return new Guard(routes, process, nowNanos);
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
      return new Guard(routes, null, nowNanos);
    }
  }

  List<Problem> problems() {
    String cause = failure;
    return cause == null
        ? List.of()
        : List.of(
            ServiceRouteProblem.ROUTE_UNGUARDED.of(
                "Some IPv4 routes would outlive a killed speaker, because the shell that removes"
                    + " them fails: "
                    + cause
                    + ".",
                "Install iproute2 and /bin/sh, or give each IPv4 route a source and no table."));
  }
}
