package dev.starling.core.health.linkcheck;

import dev.starling.core.ownership.IpRanking;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the kernel's routing whether the host can serve the clients on a link. The route may
 * use any live link, because asymmetric routing is common. Owning an IP must not worsen the result,
 * or the IP would flap.
 */
final class ReplyCheck {

  private Map<String, ReplyPath> paths = Map.of();
  private Set<String> onLoopback = Set.of();
  private Set<String> unanswered = Set.of();

  void paths(Map<String, ReplyPath> next) {
    paths = next;
  }

  void onLoopback(Set<String> services) {
    onLoopback = services;
  }

  /** Whether the replies of every link leave by that link. */
  boolean isDirect() {
    return paths.isEmpty();
  }

  /** Sets the links on which no neighbour answers, and returns whether they have changed. */
  boolean unanswered(Set<String> links) {
    boolean changed = !links.equals(unanswered);
    unanswered = links;
    return changed;
  }

  /** Whether {@code ip} waits for duplicate address detection, which is no fault. */
  boolean waits(String link, ServiceIp ip) {
    return ip.isIpv6() && paths.getOrDefault(link, ReplyPath.DIRECT).tentative();
  }

  /** Returns why routing keeps all of {@code links} from serving an IP, or null. */
  @Nullable Problem fault(List<ServiceLink> links, IpRanking ranking) {
    Problem first = null;
    for (ServiceLink link : links) {
      if (!unanswered.contains(link.name)) {
        Problem fault = faultOn(link.name, ranking);
        if (fault == null) {
          return null;
        }
        first = first == null ? fault : first;
      }
    }
    return first;
  }

  private @Nullable Problem faultOn(String link, IpRanking ranking) {
    ReplyPath path = paths.getOrDefault(link, ReplyPath.DIRECT);
    ReplyPath.Vrf vrf = path.vrf();
    if (vrf != null && isOutside(vrf, ranking)) {
      return problem(
          ProblemCode.ADDRESS_OUTSIDE_VRF,
          link + " is in the VRF " + vrf.name() + ", which does not see the service IPs on lo.",
          "Put the IPs on a dummy interface in that VRF, and set `address: none`.");
    }
    return path.routes().entrySet().stream()
        .filter(each -> each.getKey().contains(ranking.ip()))
        .max(Map.Entry.comparingByKey())
        .map(each -> judge(link, each.getKey(), each.getValue()))
        .orElse(null);
  }

  /* A managed address counts before it is there, or the node would claim and yield in turn. */
  private boolean isOutside(ReplyPath.Vrf vrf, IpRanking ranking) {

    boolean managed = onLoopback.contains(ranking.service().name());
    return (managed ? vrf.lacking() : vrf.outside()).contains(ranking.ip());
  }

  private @Nullable Problem judge(String link, Subnet subnet, ReplyPath.Route route) {
    return switch (route) {
      case ReplyPath.Via via when via.carrier() && !unanswered.contains(via.link()) -> null;
      case ReplyPath.Via(String egress, boolean carrier) ->
          problem(
              ProblemCode.LINK_NO_ROUTE,
              "Replies to "
                  + subnet
                  + " on "
                  + link
                  + " leave by "
                  + egress
                  + (carrier ? ", where no neighbour answers." : ", which has no carrier."),
              "Repair " + egress + ". For two cards in one subnet, use a bond.");
      case ReplyPath.NoRoute _ ->
          problem(
              ProblemCode.LINK_NO_ROUTE,
              "The host has no route for replies to " + subnet + " on " + link + ".",
              "Restore the route; see `ip route` and `ip rule`.");
      case ReplyPath.NoDefaultRoute _ ->
          problem(
              ProblemCode.LINK_NO_ROUTE,
              "The host has lost its default route through " + subnet + " on " + link + ".",
              "Restore the route. If you removed it on purpose, restart the speaker.");
    };
  }

  private static Problem problem(ProblemCode cause, String message, String remedy) {
    return cause.of(message + LinkProblems.DEMOTED, remedy);
  }
}
