package dev.starling.status.why;

import java.util.List;

/** The reasons why an IP has no owner, and why a node is no candidate. */
public final class ElectionReasons {
  private static final Reason OWNER_UNKNOWN =
      new Reason(
          "this node has a stale plan, and does not know which node took over",
          "Ask a speaker on another node, and repair this node's path to the API server.");

  private static final Reason OWNER_LACKS_IP =
      new Reason(
          "its service keeps its IPs together, and the owner's file lacks this one",
          "Give the service the same IPs on all hosts.");

  private static final Reason CARD_LOST =
      new Reason(
          "the group has no quorum, and one of the service's interfaces has failed",
          "Repair the link that starling status names.");

  private static final Reason IP_OF_LINK =
      new Reason(
          "it is an address of the winning node itself",
          "If a program such as kube-vip added the address, stop it and delete the address."
              + " Otherwise give the Service another IP, and remove this one from the pool.");

  private static final Reason PODS_TERMINATING =
      Reason.harmless("the traffic policy is Local, and every Pod on the node is terminating");
  private static final Reason PROXY_NOT_READY =
      Reason.harmless("the node's service proxy does not forward to its new Pod yet");

  private static final Reason PROBE_FAILED =
      new Reason(
          "the node fails the service probes that another node has passed",
          "Follow the remedy of that node's finding in starling status.");

  private ElectionReasons() {}

  /** Explains why an IP has no owner, or why its owner does not answer. */
  public static Reason silence(String code, List<? extends WhyFeature> features) {
    Reason ofFeature = WhyFeature.first(features, it -> it.delay(code));
    return ofFeature != null ? ofFeature : silence(code);
  }

  /** Explains a code that belongs to no optional feature. */
  static Reason silence(String code) {
    return switch (code) {
      case "NO_CANDIDATE" ->
          new Reason("no node may own it", "Make one of the excluded nodes eligible.");
      case "NO_MAJORITY" ->
          new Reason(
              "it has a primary or the policy unique, and the group has no quorum",
              "Start the missing speakers, or repair the partition. If they are off for long, run starling promote.");
      case "ISOLATED" ->
          new Reason(
              "the speaker hears neither a peer nor its witness",
              "Check the cable, the switch port and the gateway. Another machine's reply is not"
                  + " enough for a service with onClaim or a route, so add an always-on neighbour"
                  + " to witness.");
      case "ANSWERED_ELSEWHERE" ->
          new Reason(
              "the group has no quorum, and a host outside it answers for the IP",
              "Restore UDP between the speakers, or find the host with the MAC address in"
                  + " the log.");
      case "CARD_LOST" -> CARD_LOST;
      case "UNIQUE_NEEDS_OBSERVERS" ->
          new Reason(
              "its policy is unique, and a speaker has too few observers",
              "Set detection.observers to 3 or more.");
      case "YIELDING" ->
          new Reason(
              "the speaker is merging with a larger group",
              "If this lasts or recurs, look for packet loss between the speakers.");
      case "LOCAL_STALL" ->
          new Reason(
              "the speaker has lost its lease",
              "Look for CPU starvation or packet loss: run starling doctor there.");
      case "DEMOTION_FAILED" ->
          new Reason(
              "the old primary's onRelease has failed, and its application may still serve",
              "Repair the command. Or stop the old primary's application, and run starling promote --force on the standby.");
      case "PRIMARY_UNCONFIRMED", "AWAITING_FENCE", "MAY_BE_OUTDATED", "NO_FIT_STANDBY" ->
          promotion(code);
      case "STALE_PLAN" -> OWNER_UNKNOWN;
      case "OWNER_LACKS_IP" -> OWNER_LACKS_IP;
      case "IP_OF_GATEWAY" ->
          new Reason(
              "it is the address of the winning node's gateway",
              "Give the Service another IP, and remove this one from the pool.");
      case "IP_OF_LINK" -> IP_OF_LINK;
      default -> delay(code);
    };
  }

  /** Explains why no node is promoted for a service with a primary. */
  private static Reason promotion(String code) {
    return switch (code) {
      case "PRIMARY_UNCONFIRMED" ->
          new Reason(
              "the old primary's host still answers, and its speaker has not confirmed a demotion",
              "Restart that speaker or repair the path to it, or switch that host off.");
      case "AWAITING_FENCE" ->
          new Reason(
              "the fence command has not switched the old primary's host off yet",
              "Ask again. If this lasts, read the command's error in the winner's log.");
      case "MAY_BE_OUTDATED" ->
          new Reason(
              "the node cannot rule out that another node has been the primary, and has newer data",
              "Start the missing nodes or repair the network, and add a new service to every node's file. starling status names the node, and the command for one that is lost.");
      default ->
          new Reason(
              "no standby is fit to be promoted",
              "Start or undrain the last primary, if there was one, or repair a standby. starling status says why each is unfit, and how to force a promotion.");
    };
  }

  /** Explains a delay of a claim, which ends by itself. */
  private static Reason delay(String code) {
    return switch (code) {
      case "ASKING" ->
          new Reason(
              "the group has no quorum, and probes the segment before a claim",
              "Ask again; the probe takes 30 ms.");
      case "SUCCESSION" ->
          new Reason(
              "the previous owner might still hold its lease",
              "Ask again; the lease ends within the detection timeout, or within eight timeouts"
                  + " where there are more peers than observers.");
      case "SETTLING" ->
          new Reason(
              "the speakers are still forming their group",
              "Ask again in a few seconds. If this lasts, read the problems in starling"
                  + " status.");
      case "AWAITING_OWNER" ->
          new Reason(
              "the speakers have lost contact, and the last owner may resume first",
              "Ask again; another node claims the IP if the last owner does not.");
      case "AWAITING_DEMOTION" ->
          new Reason(
              "the old primary's onRelease has not ended yet",
              "Ask again; commandTimeout limits that command.");
      case "AWAITING_TERM" ->
          new Reason(
              "the winner collects the votes for its promotion, and stores the term",
              "Ask again. If this lasts, check the disks of the nodes' state folders.");
      case "AWAITING_PEERS" ->
          new Reason(
              "the group has just changed, and a member has not reported its state yet",
              "Ask again; the winner waits for at most 0.5 s.");
      case "AWAITING_HEALTHY_NODE" ->
          new Reason(
              "the node has lost its peers and is not healthy, so another node may claim first",
              "Ask again; the node claims the IP after 0.5 s if no other has.");
      case "AWAITING_PROXY" ->
          new Reason(
              "it is new, and the service proxy has no rule for it yet",
              "Ask again; the node waits for at most 2 s.");

      default -> Reason.unknown(code);
    };
  }

  /** Explains for whom the winner leaves an IP free. */
  public static Reason reservation(String code, String node) {
    return switch (code) {
      case "RECONNECTED" -> Reason.harmless("it was just cut off, so an absent owner may be alive");
      case "ABSENT" -> Reason.harmless(node + " has left the group, but may be alive");
      case "RESETTLING" -> Reason.harmless(node + " ranks higher, and is rejoining");
      // For 0.5 members: only they leave an IP free for the following reasons.
      case "HIDDEN" -> Reason.harmless(node + " is outside the group, and its host answers");
      case "STALLED" -> Reason.harmless(node + " is still within its stall grace");
      case "RESTARTING" -> Reason.harmless("the speaker of " + node + " is restarting");
      case "STARTING" -> Reason.harmless(node + " held it before a restart, and is still starting");
      case "ARRIVING" -> Reason.harmless(node + " ranks higher, and is rejoining");
      default -> Reason.unknown(code);
    };
  }

  /** Explains why a node is no candidate, or only a last resort. */
  public static Reason exclusion(String code) {
    return switch (code) {
      case "NOT_A_MEMBER" ->
          new Reason(
              "the speaker is not in the group",
              "Start the speaker, unless it is restarting. If it runs, read the problems in"
                  + " starling status.");
      case "NODE_NOT_LISTED" ->
          new Reason(
              "the service does not list the node",
              "Add the node to the service's nodes, if it should serve the IP.");
      case "VOTE_ONLY" -> Reason.harmless("the node only votes");
      case "SETTLING" -> Reason.harmless("the speaker has just started or rejoined");
      case "DRAINING" ->
          new Reason(
              "the speaker is draining",
              "If the drain is not intended, run starling undrain there, or kubectl starling"
                  + " undrain NODE.");
      case "NO_USABLE_LINK" ->
          new Reason(
              "no interface of the service is usable",
              "Bring the interface up, or correct interfaces. Name a bridge or bond instead"
                  + " of its port.");
      case "SUBNET_LOST" ->
          new Reason(
              "the node is in another subnet, or a link of the service is down, lacks an address"
                  + " or a route, or fails its check",
              "If starling status names a link on that node, repair it.");
      case "STALE_PLAN" ->
          new Reason(
              "a node has missed changes from the API server, and the newer plan decides",
              "Repair the path to the API server on the node that reports plan_stale.");
      case "SETTINGS_DIFFER" ->
          new Reason(
              "the node's own file lacks the IP, or does not let the node own it",
              "Give all hosts the same services.");
      case "UNHEALTHY" ->
          new Reason(
              "a health check fails, or the node cannot add the address",
              "Repair the application, or correct the check.");
      case "CHECK_FAILED" ->
          new Reason(
              "a health check with onFailure: exclude fails",
              "Repair the application, or correct the check.");
      case "FAILBACK" ->
          new Reason(
              "failback keeps the IP with its present owner",
              "To move the IP now, or under failback: never, drain its owner.");
      case "PODS_TERMINATING" -> PODS_TERMINATING;
      case "PROXY_NOT_READY" -> PROXY_NOT_READY;
      case "PROBE_FAILED" -> PROBE_FAILED;
      case "PROBE_PENDING" ->
          Reason.harmless(
              "the node has yet to pass its service probes, or to show that its Pod network works");
      default -> KubernetesReasons.node(code);
    };
  }
}
