package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All probes of the kernel of one restarting node, and the verdict whether its host has died.
 *
 * <p>While n1's speaker restarts, n2 answers for n1's IPs with n1's MAC address. If n1 loses its
 * power in that time, no heartbeat can reveal it, and n2 would send clients to a dead host until
 * the grace ends. So n2 probes n1 on each link on which it answers for it ({@link HostMonitor}), or
 * by ICMP echo if a provider routes the IPs ({@link EchoMonitor}). Silence on one link ends the
 * grace, unless n2's own outage explains it ({@link DeadHostCheck}). {@code
 * RestartSimTest.aPowerCutDuringTheGraceCostsNoMoreThanAnyOther} shows that.
 *
 * <p>Times are those of the {@code ListeningClock}, which leaves out the time in which the loop was
 * busy.
 */
public final class KernelProbes {
  /** This host's links, and a test whether the link checks have a witness that answers on one. */
  public record Witnesses(OwnLinks links, Predicate<String> answerOn) {}

  private record OnLink(HostMonitor monitor, DeadHostCheck check) {}

  private final SortedMap<String, OnLink> links = new TreeMap<>();

  /** Replaces the links if this speaker would take over only IPs that a provider routes. */
  private final EchoMonitor echo = new EchoMonitor();

  private boolean dead;

  KernelProbes() {}

  /**
   * Probes on exactly these links from now on, or by ICMP echo if there is none and {@code routed}.
   */
  public void use(Departure host, Set<String> names, boolean routed, long nowNanos) {
    links.keySet().retainAll(names);
    host.addresses()
        .forEach(
            (link, target) -> {
              if (names.contains(link) && !links.containsKey(link)) {
                var monitor =
                    new HostMonitor(link, target, host.macs(), Delays.PROBE_GAP_NANOS, nowNanos);
                links.put(link, new OnLink(monitor, new DeadHostCheck()));
              }
            });
    echo.enable(names.isEmpty() && routed, nowNanos);
  }

  /** Sends the probes that are due. */
  public void probe(String node, long nowNanos, StepEffects out) {
    links.values().forEach(each -> each.monitor.probe(nowNanos, out));
    echo.probe(node, nowNanos, out);
  }

  /** Takes a reply, and returns whether it is the host's. */
  public boolean answered(Event.ProbeAnswered reply, long nowNanos) {
    OnLink on = links.get(reply.link());
    return on != null && on.monitor.answered(reply, nowNanos);
  }

  public void echoed() {
    echo.resetMisses();
  }

  /** Returns the MAC address that has answered on the link, or null. */
  public @Nullable MacAddress macOn(String link) {
    OnLink on = links.get(link);
    return on == null ? null : on.monitor.mac();
  }

  /**
   * Judges the host for {@link #isDead}, and probes the witnesses where that is due.
   *
   * @param cutOff whether this speaker reaches no neighbour at all
   * @param misses how many unanswered probes on a link mean a dead host
   */
  public void review(
      Witnesses witnesses,
      boolean cutOff,
      int misses,
      long timeoutNanos,
      long nowNanos,
      StepEffects out) {
    if (cutOff) {
      echo.resetMisses();
    }
    dead = echo.isSilent(timeoutNanos);
    for (var each : links.entrySet()) {
      String link = each.getKey();
      OnLink on = each.getValue();
      on.check.review(link, on.monitor, witnesses, cutOff, misses, nowNanos, out);
      dead |= on.check.isHostDead();
    }
  }

  /** Whether the last {@link #review} has found the host dead on any link, or by echo. */
  public boolean isDead() {
    return dead;
  }

  /** Whether a probe has had its time and no reply. */
  public boolean hasMissed(long nowNanos) {
    return echo.hasMissed(nowNanos)
        || links.values().stream().anyMatch(it -> it.monitor.isSilent(1, nowNanos));
  }

  /** Whether the host has missed a probe since its last reply, so that a verdict may follow. */
  public boolean isInDoubt() {
    return echo.isInDoubt()
        || links.values().stream()
            .anyMatch(it -> it.monitor.unanswered() > 1 || it.check.isRunning());
  }

  public long deadlineNanos() {
    long next = echo.deadlineNanos();
    for (OnLink each : links.values()) {
      next = Instants.earlier(next, each.monitor.deadlineNanos());
    }
    return next;
  }
}
