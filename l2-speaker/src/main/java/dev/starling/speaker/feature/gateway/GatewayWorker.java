package dev.starling.speaker.feature.gateway;

import dev.starling.arpndp.link.AddressEvents;
import dev.starling.arpndp.link.HostChanges;
import dev.starling.core.Event;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.gateway.GatewayProblem;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.gateway.RoutingRules;
import dev.starling.speaker.connections.kernel.KernelWorker;
import dev.starling.speaker.connections.kernel.Upkeep;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.routine.Routine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that keeps the gateways of the plan, whichever node owns their IPs. The rules attract
 * no traffic, so they have no lifetime, and serve on through a restart or a crash.
 */
final class GatewayWorker implements FeatureEdge, Upkeep.Keeper {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayWorker.class);

  private static final Duration EVENT_INTERVAL = Duration.ofMillis(50);

  /** Routes are polled, because on a router they change too often to follow their events. */
  private static final long POLL_NANOS = 1_000_000_000L;

  private final KernelWorker.Host host;
  private final Upkeep upkeep = new Upkeep("gateways");
  private volatile Event.@Nullable PlanChanged plan;
  private volatile List<Problem> problems = List.of();
  private @Nullable GatewayKeeper keeper;
  private @Nullable HostChanges changes;
  private boolean searched;
  private long turnNanos = System.nanoTime() - POLL_NANOS;

  GatewayWorker(KernelWorker.Host host) {
    this.host = host;
  }

  /** Allows changes to the host. Until the first plan, an earlier speaker's rules stay. */
  @Override
  public void begin() {
    upkeep.start(this);
  }

  @Override
  public void plan(Event.PlanChanged next) {
    plan = next;
    upkeep.wake();
  }

  @Override
  public List<Problem> hostProblems() {
    Exception failure = upkeep.failure();
    return failure == null
        ? problems
        : List.of(
            GatewayProblem.GATEWAY_RULES_REFUSED.of(
                "The setting gateway fails with an internal error: " + failure + ".",
                "Report the error in the speaker's log."));
  }

  @Override
  public long apply() {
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
      if (!wanted && !searchLeftoversOnce()) {
        return Routine.UNTIL_WOKEN;
      }
      active = new GatewayKeeper(host);
      keeper = active;
    }
    followHost(wanted);
    problems = active.reconcile(current);

    turnNanos = System.nanoTime();
    return wanted || !problems.isEmpty() ? POLL_NANOS : Routine.UNTIL_WOKEN;
  }

  /** Looks for an earlier speaker's rules at the first call, and returns whether it found some. */
  private boolean searchLeftoversOnce() {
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
              AddressEvents.withLinksAndRules(), "rule-events", EVENT_INTERVAL, upkeep::wake);
    } else if (!wanted && changes != null) {
      changes.close();
      changes = null;
    }
  }

  @Override
  public boolean isUrgent() {
    return keeper != null && keeper.usesMarks();
  }

  @Override
  public void close() {
    followHost(false);
    if (keeper != null) {
      keeper.close();
    }
  }

  /** Ends the thread, and leaves the rules. */
  @Override
  public void leaveHost() throws InterruptedException {
    upkeep.close();
  }
}
