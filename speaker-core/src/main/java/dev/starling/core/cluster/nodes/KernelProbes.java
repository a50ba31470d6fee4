package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.hosts.WatchedHost;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All probes of the kernel of one restarting node, and the verdict whether its host has died.
 *
 * <p>While n1's speaker restarts, n2 answers for n1's IPs with n1's MAC address. If n1 loses its
 * power in that time, no heartbeat can reveal it, and n2 would send clients to a dead host until
 * the grace ends. So n2 probes n1 by ARP or NDP on each link on which it answers for it. If a
 * provider routes the IPs, the two may share no segment, and n2 uses ICMP echo ({@code
 * ProviderSimTest.echoFindsAHostThatDiesInItsRestartGrace}). Silence on one link ends the grace,
 * unless n2's own outage explains it ({@link DeadHostCheck}). {@code
 * RestartSimTest.aPowerCutDuringTheGraceCostsNoMoreThanAnyOther} shows that.
 *
 * <p>Times are those of the {@code ListeningClock}, which leaves out the time in which the loop was
 * busy.
 */
public final class KernelProbes {
  /** This host's links, and a test whether the link checks have a witness that answers on one. */
  public record Witnesses(OwnLinks links, Predicate<String> answerOn) {}

  private static final long ECHO_NANOS = 50_000_000L;

  /** Half a second on top of the timeout, because a routed path loses packets in bursts. */
  private static final int SPARE_ECHOES = 10;

  private record OnLink(WatchedHost host, DeadHostCheck check) {}

  private final SortedMap<String, OnLink> links = new TreeMap<>();

  /** Replaces the links if this speaker would take over only IPs that a provider routes. */
  private @Nullable WatchedHost echo;

  private boolean dead;

  KernelProbes() {}

  /**
   * Probes on exactly these links from now on, or by ICMP echo if there is none and {@code routed}.
   */
  public void use(Departure host, Set<String> names, boolean routed) {
    links.keySet().retainAll(names);
    new DescribedHost(host.node(), host.macs(), host.addresses())
        .probes(WatchedHost.IN_GRACE)
        .forEach(
            (link, watched) -> {
              if (names.contains(link)) {
                links.putIfAbsent(link, new OnLink(watched, new DeadHostCheck()));
              }
            });
    if (!names.isEmpty() || !routed) {
      echo = null;
    } else if (echo == null) {
      var pace = new ProbeOrder.Pace(ECHO_NANOS, ECHO_NANOS);
      echo = new WatchedHost(new ProbeTarget.Routed(host.node()), pace);
    }
  }

  public Stream<WatchedHost> watched() {
    return Stream.concat(links.values().stream().map(OnLink::host), Stream.ofNullable(echo));
  }

  /** Returns the MAC address that has answered on the link, or null. */
  public @Nullable MacAddress macOn(String link) {
    OnLink on = links.get(link);
    return on == null ? null : on.host.mac();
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
    if (cutOff && echo != null) {
      echo.forgive();
    }
    dead = echo != null && echo.misses() >= timeoutNanos / ECHO_NANOS + SPARE_ECHOES;
    for (var each : links.entrySet()) {
      String link = each.getKey();
      OnLink on = each.getValue();
      on.check.review(link, on.host, witnesses, cutOff, misses, nowNanos, out);
      dead |= on.check.isHostDead();
    }
  }

  /** Whether the last {@link #review} has found the host dead on any link, or by echo. */
  public boolean isDead() {
    return dead;
  }

  /** Whether the host has missed a probe since its last reply, so that a verdict may follow. */
  public boolean isInDoubt() {
    return watched().anyMatch(host -> host.misses() > 0)
        || links.values().stream().anyMatch(it -> it.check.isRunning());
  }
}
