package dev.starling.status.why;

/** The reasons why a node does not announce a route. */
public final class RouteReasons {
  private RouteReasons() {}

  /** Explains a word of {@code BgpStatus.Route.withheld}. */
  public static Reason withheld(String code) {
    return switch (code) {
      case "joining" -> Reason.harmless("the speaker is joining its group");
      case "replaced" ->
          new Reason("a newer speaker has the node's name", "Give each host its own node name.");
      case "unhealthy" ->
          new Reason("a health check fails", "Repair the application, or correct the check.");
      case "demoted" ->
          new Reason(
              "a health check fails, and a healthier node announces the IP",
              "Repair the application, or correct the check.");
      case "notOwner" -> Reason.harmless("only the owner announces this IP");
      case "reserved" ->
          new Reason(
              "the IP is an address of the node or its gateway", "Give the service another IP.");
      case "delayed" -> Reason.harmless("bgp.announceDelay has not passed");
      case "staticBfdDown" ->
          new Reason(
              "another service keeps the static BFD sessions down",
              "Repair that service; all static routes of a node share its sessions.");
      case "noPeer" ->
          new Reason(
              "the node has no BGP peer for this IP",
              "Give the node a peer that the service selects and that carries the IP's"
                  + " family.");
      case "removed" -> Reason.harmless("the service is not configured any more");
      case "probeFailed" -> ElectionReasons.exclusion("PROBE_FAILED");
      case "probePending" -> ElectionReasons.exclusion("PROBE_PENDING");
      case "podsTerminating" -> ElectionReasons.exclusion("PODS_TERMINATING");
      case "proxyNotReady" -> ElectionReasons.exclusion("PROXY_NOT_READY");
      case "draining" -> ElectionReasons.exclusion("DRAINING");
      case "nodeNotListed" -> ElectionReasons.exclusion("NODE_NOT_LISTED");
      case "stalePlan" -> ElectionReasons.exclusion("STALE_PLAN");
      case "noQuorum" -> ElectionReasons.silence("NO_MAJORITY");
      case "noLease" -> ElectionReasons.silence("LOCAL_STALL");
      case "noEndpoints" -> KubernetesReasons.service(code);
      default -> KubernetesReasons.node(code);
    };
  }
}
