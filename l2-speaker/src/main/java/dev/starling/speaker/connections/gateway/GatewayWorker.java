package dev.starling.speaker.connections.gateway;

import dev.starling.arpndp.link.AddressEvents;
import dev.starling.arpndp.link.HostChanges;
import dev.starling.election.ServiceIp;
import dev.starling.membership.Problem;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.RoutingRules;
import dev.starling.speaker.connections.kernel.KernelWorker;
import dev.starling.speaker.connections.kernel.Routine;
import dev.starling.speaker.connections.kernel.RulesetWatch;
import dev.starling.speaker.core.Event;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that keeps the gateways of the plan, whichever node owns their IPs. The rules attract
 * no traffic, so they have no lifetime, and serve on through a restart or a crash.
 */
public final class GatewayWorker {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayWorker.class);
  private static final Duration CLOSE_LIMIT = Duration.ofMillis(500);
  private static final Duration EVENT_INTERVAL = Duration.ofMillis(50);

  /** Routes are polled, because on a router they change too often to follow their events. */
  private static final long POLL_NANOS = 1_000_000_000L;

  private final KernelWorker.Host host;
  private final Routine routine = new Routine();
  private final RulesetWatch ruleset = new RulesetWatch(routine::wake);
  private volatile Event.@Nullable PlanChanged plan;
  private volatile List<Problem> problems = List.of();
  private volatile @Nullable GatewayKeeper keeper;
  private volatile boolean restarting;
  private volatile boolean last;
  private @Nullable HostChanges changes;
  private boolean searched;
  private long turnNanos = System.nanoTime() - POLL_NANOS;

  public GatewayWorker(KernelWorker.Host host) {
    this.host = host;
  }

  /** Allows changes to the host. Until the first plan, an earlier speaker's rules stay. */
  public void begin() {
    routine.start("gateways", this::turn, this::finish);
  }

  public void plan(Event.PlanChanged next) {
    plan = next;
    routine.wake();
  }

  public List<Problem> problems() {
    return problems;
  }

  private long turn() {
    Event.PlanChanged current = plan;
    if (current == null) {
      return Routine.UNTIL_WOKEN;
    }
    long restNanos = turnNanos + EVENT_INTERVAL.toNanos() - System.nanoTime();
    if (restNanos > 0) {
      return restNanos;
    }
    boolean wanted = !current.linkPolicy().gateways().isEmpty();
    GatewayKeeper active = keeper;
    if (active == null) {
      if (!wanted && !findsLeftovers()) {
        return Routine.UNTIL_WOKEN;
      }
      active = new GatewayKeeper(host);
      keeper = active;
      ruleset.start();
    }
    followHost(wanted);
    problems = active.reconcile(current);
    ruleset.need(active.usesMarks());
    turnNanos = System.nanoTime();
    return wanted || !problems.isEmpty() ? POLL_NANOS : Routine.UNTIL_WOKEN;
  }

  private boolean findsLeftovers() {
    if (searched) {
      return false;
    }
    searched = true;
    try (var rules = new RoutingRules()) {
      return !rules.list(Family.IPV4).isEmpty() || !rules.list(Family.IPV6).isEmpty();
    } catch (IOException e) {
      LOG.debug("cannot look for an earlier speaker's routing rules: {}", e.getMessage());
      return false;
    }
  }

  private void followHost(boolean wanted) {
    if (wanted && changes == null) {
      changes =
          new HostChanges(
              AddressEvents.withLinksAndRules(), "rule-events", EVENT_INTERVAL, routine::wake);
    } else if (!wanted && changes != null) {
      changes.close();
      changes = null;
    }
  }

  private void finish() {
    followHost(false);
    ruleset.routine.stop();
    try (GatewayKeeper active = keeper) {
      if (active != null && (last || (!restarting && !isDraining()))) {
        active.reconcile(null).forEach(problem -> LOG.warn("{}", problem.message()));
      }
    }
  }

  /** Whether the host has connections that it serves on without its speaker. */
  private boolean isDraining() {
    Event.PlanChanged current = Objects.requireNonNull(plan);
    Set<ServiceIp> ips =
        current.linkPolicy().gateways().keySet().stream()
            .filter(current::drains)
            .collect(Collectors.toSet());
    try {
      return KernelWorker.hasOpenConnection(ips);
    } catch (IOException e) {
      LOG.debug("cannot list the connections: {}", e.getMessage());
      return false;
    }
  }

  /**
   * Removes the rules, unless the next speaker or a connection drain needs them.
   *
   * @param lastSpeaker removes them in any case, because no later speaker will
   */
  public void close(boolean restart, boolean lastSpeaker) throws InterruptedException {
    restarting = restart;
    last = lastSpeaker;
    routine.stop();
    if (keeper != null && !routine.awaitEnd(CLOSE_LIMIT)) {
      LOG.warn("the rules of the gateways were not removed in time");
    }
  }
}
