package dev.starling.speaker.feature.egress;

import dev.starling.core.Event;
import dev.starling.core.Owners;
import dev.starling.core.step.problems.Problem;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.ServiceWarning;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.egress.EgressPlan;
import dev.starling.kube.watch.ClusterObserver;
import dev.starling.netfilter.footprint.Footprint;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.connections.kernel.Upkeep;
import dev.starling.speaker.feature.ClusterContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.routine.Routine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects egress to the speaker. An {@link EgressKeeper} exists only while a Service has egress,
 * so any other speaker has no watch, no rule and no timer for it.
 */
final class EgressEdge implements FeatureEdge, ClusterObserver, Upkeep.Keeper {
  private static final Logger LOG = LoggerFactory.getLogger(EgressEdge.class);

  private final SpeakerSettings settings;
  private final Upkeep upkeep = new Upkeep("egress");
  private volatile Event.@Nullable PlanChanged plan;
  private volatile @Nullable Owners owners;
  private volatile @Nullable ApiConnection api;
  private volatile @Nullable EgressKeeper keeper;
  private volatile Consumer<Map<ObjectName, ServiceWarning>> warnings = _ -> {};
  private volatile boolean stopping;

  /** Whether this speaker or an earlier one may have left a table. */
  private volatile boolean mayHaveTable = true;

  EgressEdge(SpeakerSettings settings) {
    this.settings = settings;
  }

  @Override
  public void attachToCluster(ClusterContext cluster) {
    cluster.plans().supply(this);
  }

  @Override
  public Set<String> annotations() {
    return Set.of();
  }

  @Override
  public void warnBy(Consumer<Map<ObjectName, ServiceWarning>> receiver) {
    warnings = receiver;
  }

  @Override
  public void connect(KubeAccess access, ApiConnection shared) {
    api = shared;
    upkeep.wake();
  }

  @Override
  public void snapshot(Snapshot snapshot) {}

  @Override
  public void planned(Map<ObjectName, ServiceVerdict> verdicts) {}

  @Override
  public void begin() {
    upkeep.start(this);
  }

  @Override
  public void plan(Event.PlanChanged next) {
    plan = next;
    if (mayHaveTable || hasEgress(next)) {
      upkeep.wake();
    }
  }

  private static boolean hasEgress(Event.PlanChanged plan) {
    return !EgressPlan.in(plan.features()).services().isEmpty();
  }

  @Override
  public void ownersChanged(Owners next) {
    owners = next;
    if (keeper != null) {
      upkeep.wake();
    }
  }

  /* Until the first plan, an earlier speaker's rules stay in force. */
  @Override
  public long apply() throws IOException {
    Event.PlanChanged current = plan;
    ApiConnection connected = api;
    if (current == null || connected == null) {
      return Routine.UNTIL_WOKEN;
    }
    if (!hasEgress(current)) {
      turnOff();
      return Routine.UNTIL_WOKEN;
    }
    mayHaveTable = true;
    EgressKeeper active = keeper;
    if (active == null) {
      active = new EgressKeeper(settings, connected, upkeep::wake, warnings);
      keeper = active;
    }
    active.turn(new EgressKeeper.Inputs(current, owners, upkeep.failure(), stopping));
    return Upkeep.VERIFY_NANOS;
  }

  private void turnOff() {
    close();
    if (mayHaveTable) {
      mayHaveTable = false;
      warnings.accept(Map.of());
      try {
        Footprint.remove(List.of(Footprint.EGRESS), settings.cluster(), Set.of(), LOG::debug);
      } catch (IOException e) {
        // This is normal without NET_ADMIN.
        LOG.debug("cannot remove the table for egress: {}", e.getMessage());
      }
    }
  }

  @Override
  public boolean isUrgent() {
    EgressKeeper active = keeper;
    return active != null && active.hasRules();
  }

  @Override
  public void close() {
    EgressKeeper active = keeper;
    keeper = null;
    if (active != null) {
      active.close();
    }
  }

  @Override
  public List<Problem> clusterProblems() {
    EgressKeeper active = keeper;
    return active == null ? List.of() : active.report().problems();
  }

  @Override
  public @Nullable Record statusFields() {
    EgressKeeper active = keeper;
    return active == null ? null : active.report().fields();
  }

  @Override
  public @Nullable Record counters() {
    EgressKeeper active = keeper;
    return active == null ? null : active.counters();
  }

  @Override
  public void beginStop() {
    stopping = true;
  }

  /** Writes the rules for the time without a speaker, and leaves them in force. */
  @Override
  public void leaveHost() throws InterruptedException {
    upkeep.close();
  }
}
