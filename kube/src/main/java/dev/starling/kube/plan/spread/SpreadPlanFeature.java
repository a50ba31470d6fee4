package dev.starling.kube.plan.spread;

import dev.starling.core.ownership.spread.SpreadPlan;
import dev.starling.kube.model.Admitted;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.PlanAddition;
import dev.starling.kube.plan.PlanFeature;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.spread.SpreadSettings;
import java.util.List;

/**
 * Passes the setting {@code spread} to the core. The core reads settings only from the plan, so
 * without this class {@code spread: even} would have no effect on Kubernetes, and the hash alone
 * would place the IPs.
 */
public final class SpreadPlanFeature implements PlanFeature {
  @Override
  public PlanAddition plan(SpeakerSettings config, Snapshot snapshot, List<Admitted> services) {
    return PlanAddition.of(new SpreadPlan(SpreadSettings.isEven(config)));
  }
}
