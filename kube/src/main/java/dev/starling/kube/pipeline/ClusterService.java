package dev.starling.kube.pipeline;

import dev.starling.kube.accept.rules.IpsInUse;
import dev.starling.kube.model.NodeExclusion;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.Planned;
import dev.starling.kube.plan.Unplanned;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A Kubernetes Service as {@code starling why} explains it, whether or not it is announced.
 *
 * <p>The core knows only the IPs in its plan. Without this record, a question about a Service that
 * has no IP, no pool or another class would find nothing, although that is when an operator asks.
 * {@link ClusterPlanner#services} builds the list on request, from the last plan.
 *
 * @param ips as its status spells them
 * @param reason why the plan leaves it out; empty if it does not
 * @param kept null unless it has lost its pool or an advertisement
 * @param cordoned the cluster's cordoned Nodes
 */
public record ClusterService(
    String name,
    List<String> ips,
    String reason,
    String detail,
    Map<String, NodeExclusion> excluded,
    IpsInUse.@Nullable Entry kept,
    Set<String> cordoned) {

  /** Returns the Services of a snapshot, each with the verdict of the plan. */
  public static List<ClusterService> all(
      Snapshot snapshot, Planned planned, IpsInUse.Result inUse) {
    Map<ObjectName, IpsInUse.Entry> kept = new HashMap<>();
    inUse.entries().forEach(each -> kept.put(each.service(), each));
    Map<String, Unplanned> reports = new HashMap<>();
    planned.unplanned().forEach(each -> reports.putIfAbsent(each.what(), each));
    Set<String> cordoned =
        snapshot.nodes().entrySet().stream()
            .filter(it -> it.getValue().unschedulable())
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
    List<ClusterService> all = new ArrayList<>();
    snapshot
        .services()
        .forEach(
            (key, service) -> {
              String name = key.toString();
              ServiceVerdict verdict = planned.verdicts().get(key);
              Unplanned report = reports.get(name);
              // A Service of another type or class has a verdict, but no report.
              if (report == null && verdict instanceof ServiceVerdict.Withheld withheld) {
                report = new Unplanned(name, withheld.reason().word(), withheld.text());
              }
              all.add(
                  new ClusterService(
                      name,
                      service.ingress(),
                      report == null ? "" : report.reason(),
                      report == null ? "" : report.detail(),
                      verdict == null ? Map.of() : verdict.excluded(),
                      kept.get(key),
                      cordoned));
            });
    return all;
  }
}
