package dev.starling.core.absence.primary;

import dev.starling.core.absence.primary.protocol.Fitness;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import org.jspecify.annotations.Nullable;

/** Tells the operator why this host is not promoted, and the one command that ends the block. */
record PromotionBlocks(String node, Fences fences) {
  private static final String START = "Start the missing nodes, or repair the network. ";

  /** Returns null if the promotion only waits for a command, or another problem explains it. */
  @Nullable Problem of(Replica replica, String service, String unfit) {
    String peer = replica.decision().obstacle().peer();
    String promote = promote("the missing nodes are switched off");
    return switch (replica.declared().obstacle()) {
      case NO_RECORD ->
          blocked(
              service,
              "it cannot rule out that %s is or was the primary: too few nodes have a record of the service"
                  .formatted(peer),
              "Start the speaker on %s, or repair the network. %s".formatted(peer, promote));
      case LACKS_SERVICE ->
          blocked(
              service,
              "the service is new, and the settings of %s do not have it yet".formatted(peer),
              "Add it to that file, or leave %s out of its `nodes`.".formatted(peer));
      case UNLISTED ->
          blocked(
              service,
              peer + " may still be the primary, although the settings do not list it any more",
              promote("that host is switched off"));
      case NO_QUORUM -> blocked(service, "its side has no quorum", START + promote);
      case TIE_LOST ->
          blocked(
              service,
              "it has been off or cut off, and a missing node may have been the primary meanwhile",
              START + promote("they are lost with their newest writes"));
      case NO_TIEBREAKER ->
          blocked(service, "it cannot tell whether " + peer + " is dead or only cut off", promote);
      case HOST_ANSWERS ->
          blocked(
              service,
              "the host " + peer + " still answers, and its speaker has not confirmed a demotion",
              "Restart the speaker on %s, or repair the path to it. %s"
                  .formatted(peer, force(peer)));
      case FENCE -> ofFence(service, peer);
      case DEMOTION_FAILED ->
          blocked(
              service,
              "onRelease has failed on " + peer + ", whose application may still accept writes",
              "Read the command's error in the log of %s. %s".formatted(peer, force(peer)));
      case NONE, SILENCE, DEMOTION, UNFIT, TERM ->
          replica.report().fitness().allowsPromotion()
              ? null
              : blocked(service, unfit, remedyForUnfit(replica, service));
    };
  }

  /** Every node's status shows the remedy, so it names the host on which the command must run. */
  private String promote(String condition) {
    return "If %s, run `starling promote` on %s.".formatted(condition, node);
  }

  private String force(String peer) {
    return "If you have stopped the application on %s, run `starling promote --force` on %s."
        .formatted(peer, node);
  }

  private @Nullable Problem ofFence(String service, String peer) {
    return fences.isTrying(peer)
        ? null
        : blocked(
            service,
            "the fence command has not switched " + peer + " off",
            "Read the command's error in this node's log, or repair the path to %s. %s"
                .formatted(peer, force(peer)));
  }

  private String remedyForUnfit(Replica replica, String service) {
    if (replica.report().fitness() == Fitness.NO_DISK) {
      return ReplicaFindings.REPAIR_DISK;
    }
    if (replica.report().served().number() == 0) {
      return "Run `starling move %s HOST --force` for the host with the newest data."
          .formatted(service);
    }
    String force = "starling move %s %s --force".formatted(service, node);
    return "Start the host that was the primary last. To accept the loss of the newest writes, "
        + "run `%s`.".formatted(force);
  }

  private static Problem blocked(String service, String why, String remedy) {
    // Meaning (problems 4): This is the problem `promotion_blocked`. The service has no primary and
    // is down, because a promotion could cause a split brain or lose writes. With `its side has no
    // quorum`, this node does not reach more than half of the nodes.
    // Remedy: Start the missing nodes, or repair the network. The rest of the line says how to
    // force a promotion, and when that is safe.
    return ProblemCode.PROMOTION_BLOCKED.of(
        "This node is not promoted for service %s, because %s.".formatted(service, why), remedy);
  }
}
