package dev.starling.core.announce.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Export;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reports the hosts whose files announce other routes than this host's.
 *
 * <p>Suppose that an operator adds a routed IP to n1's file, and forgets n2's. The IP works, and
 * the mistake would show only when n1 fails. So each host sends a digest of its routed services,
 * and a difference that lasts becomes a problem. See {@code
 * BgpSimTest.filesThatAnnounceOtherIpsAreReportedAfterTenSeconds}.
 */
final class RouteComparison {
  private static final int EXAMPLES_MAX = 3;

  private final SortedMap<String, Long> dueNanos = new TreeMap<>();
  private Set<ServiceIp> ips = Set.of();
  private List<Problem> problems = List.of();
  private int digest;
  private long reportsRevision = -1;
  private long deadlineNanos = Instants.NEVER;

  /** Takes the routed services of this host's file. Their names, order and nodes do not count. */
  void plan(List<RoutedService> services) {
    ips = services.stream().flatMap(each -> each.ips().stream()).collect(Collectors.toSet());
    digest = 0;
    for (RoutedService service : services) {
      // Other releases compute this too, so it uses only hash codes that Java specifies.
      int options =
          List.of(
                  service.ownerOnly(),
                  service.gatesStaticBfd(),
                  service.unique(),
                  service.advertisements().stream().map(RouteComparison::values).toList())
              .hashCode();
      for (ServiceIp ip : service.ips()) {
        digest += Long.hashCode(MemberId.hash(ip.text() + " " + options));
      }
    }
    reportsRevision = -1;
  }

  private static List<Object> values(Advertisement each) {
    Export export = each.export();
    return List.of(
        each.lengthV4(),
        each.lengthV6(),
        export.peers(),
        export.communities().toString(),
        String.valueOf(export.localPref()));
  }

  int digest() {
    return digest;
  }

  /** An edit reaches each host at another time, hence the grace. */
  void update(PeerReports peers, long nowNanos) {
    if (reportsRevision == peers.revision() && !Instants.hasCome(deadlineNanos, nowNanos)) {
      return;
    }
    reportsRevision = peers.revision();
    SortedMap<String, RouteReport> differing = peers.differingFrom(digest);
    dueNanos.keySet().retainAll(differing.keySet());
    List<Problem> found = new ArrayList<>();
    deadlineNanos = Instants.NEVER;
    differing.forEach(
        (peer, report) -> {
          long due = dueNanos.computeIfAbsent(peer, _ -> nowNanos + Delays.FILES_DIFFER_NANOS);
          if (Instants.hasCome(due, nowNanos)) {
            found.add(problem(peer, report));
          } else {
            deadlineNanos = Instants.earlier(deadlineNanos, due);
          }
        });
    problems = List.copyOf(found);
  }

  private Problem problem(String peer, RouteReport report) {
    String foreign =
        report.announced().stream()
            .filter(ip -> !ips.contains(ip))
            .sorted()
            .limit(EXAMPLES_MAX)
            .map(ServiceIp::text)
            .collect(Collectors.joining(", "));
    String how = "in the IPs, `policy` or `bgp` of its routed services";
    if (report.digest() == 0) {
      how = "in `announce`: none of its services has bgp or static";
    } else if (!foreign.isEmpty()) {
      how =
          "in `ips` or `announce`: it announces " + foreign + " to routers, and this file does not";
    }
    return ProblemCode.ROUTES_DIFFER.about(
        peer,
        "The settings file of " + peer + " differs from this node's " + how + ".",
        "Give all hosts the same services, and limit a service to some hosts with `nodes`.");
  }

  List<Problem> problems() {
    return problems;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
