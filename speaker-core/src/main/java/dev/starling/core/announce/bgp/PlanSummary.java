package dev.starling.core.announce.bgp;

import dev.starling.core.Note;
import dev.starling.core.Plan;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;

/** Counts the services and IPs of a plan, including the routed ones that have no owner. */
public final class PlanSummary {
  private PlanSummary() {}

  /** Returns the note for the log; {@code elected} are the IPs that have an election. */
  public static Note.ConfigurationApplied of(Plan plan, BgpPlan routes, Set<ServiceIp> elected) {
    List<RoutedService> ownerless =
        routes.services().stream().filter(each -> !elected.containsAll(each.ips())).toList();
    long ips =
        ownerless.stream()
            .flatMap(each -> each.ips().stream())
            .distinct()
            .filter(ip -> !elected.contains(ip))
            .count();
    return new Note.ConfigurationApplied(
        plan.services().size() + ownerless.size(), elected.size() + (int) ips, plan.expected());
  }
}
