package dev.starling.speaker.announce.bgp.observe;

import dev.starling.status.why.RouteReasons;

/** Explains why a node does not announce a route. */
final class Reasons {
  private Reasons() {}

  /**
   * Returns the explanation of a reason code from {@code BgpStatus.Route.withheld}, or the code
   * itself if it is unknown.
   */
  static String explain(String word) {
    return switch (word) {
      case "joining" -> "the speaker is joining its group";
      case "replaced" -> "a newer speaker has this node's name";
      case "draining" -> "this node is draining";
      case "unhealthy" -> "a health check fails on this node";
      case "demoted" -> "this node is unhealthy, and a healthier node announces it";
      case "notOwner" -> "only the owner announces it, and this node is not the owner";
      case "stalePlan" -> "this node has a stale plan, and a peer announces the IP";
      case "noQuorum" -> "the policy is unique, and this node has no quorum";
      case "noLease" -> "this speaker has lost its lease";
      case "reserved" -> "it is an address of this node or of its gateway";
      case "delayed" -> "bgp.announceDelay has not passed yet";
      case "staticBfdDown" -> "another service keeps the static BFD sessions down";
      case "noEndpoints" -> "the Service has no ready endpoint";
      case "noLocalEndpoints" -> "the traffic policy is Local, and this node has no ready endpoint";
      case "nodeNotSelected", "nodeNotListed" -> "the configuration does not select this node";
      case "noPeer" ->
          "this node has no peer for it; check peers, and dualStack or dualStackAddressFamily";
      case "noNode" -> "the cluster has no Node of this name";
      case "nodeNetworkUnavailable" -> "the Node has the condition NetworkUnavailable";
      case "nodeExcludeLabel" -> "the Node has the label exclude-from-external-load-balancers";
      case "nodeNotReady" -> "the Node is not ready";
      case "nodeOutOfService" -> "the Node has the taint out-of-service";
      case "nodeCordoned" -> "the Node is cordoned";
      case "nodeDrainAnnotation" -> "the Node has the drain annotation";
      case "removed" -> "it is no longer configured";
      case "probeFailed", "probePending", "podsTerminating", "proxyNotReady" ->
          RouteReasons.withheld(word).clause();
      default -> word;
    };
  }
}
