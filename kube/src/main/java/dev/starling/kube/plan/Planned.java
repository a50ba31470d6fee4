package dev.starling.kube.plan;

import dev.starling.core.Plan;
import dev.starling.kube.model.ExpectedSpeaker;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Planner} makes for one speaker. {@code ClusterPlanner} passes the plan to the
 * core, the peers to the membership, and the rest to the status, the log and the Events.
 *
 * @param plan the plan for the core
 * @param peers the other speakers that have a usable address, sorted by node
 * @param verdicts the final verdict on each Service
 * @param unplanned what is not announced, sorted, without Services of another type or class
 * @param absence why this speaker must claim nothing, or null
 */
public record Planned(
    Plan plan,
    List<ExpectedSpeaker> peers,
    SortedMap<ObjectName, ServiceVerdict> verdicts,
    List<Unplanned> unplanned,
    @Nullable Absence absence) {
  public Planned {
    peers = List.copyOf(peers);
    verdicts = Collections.unmodifiableSortedMap(new TreeMap<>(verdicts));
    unplanned = List.copyOf(unplanned);
  }

  /** Returns an equal result that reuses the unchanged instances of the previous plan. */
  public Planned after(Planned before) {
    return new Planned(Unchanged.keep(before.plan, plan), peers, verdicts, unplanned, absence);
  }
}
