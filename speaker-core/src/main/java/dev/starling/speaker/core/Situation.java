package dev.starling.speaker.core;

import dev.starling.speaker.core.cluster.DrainState;
import dev.starling.speaker.core.cluster.IsolationDetector;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.cluster.Settling;

/**
 * What the speaker as a whole is doing, in a word and in a few.
 *
 * @param settled whether being settled is in effect
 * @param confirming whether it has settled, which the others may have to confirm yet
 * @param unconfirmed how many have not
 * @param replaced whether a younger speaker runs under the same node name
 * @param elsewhere how many IPs are not claimed because somebody outside of the group answers
 * @param hailing whether it is alone and gives whoever is missing the time to answer
 * @param doubts whether it is alone, and silent on the links that have a witness
 * @param idle whether it has no IP to own, and so no link on which to ask a witness
 */
record Situation(
    QuorumStatus quorum,
    DrainState drainState,
    boolean settled,
    boolean confirming,
    int unconfirmed,
    boolean permitHeld,
    boolean hailing,
    boolean doubts,
    boolean idle,
    boolean replaced,
    int elsewhere) {
  static Situation of(
      QuorumStatus quorum,
      DrainState drain,
      LocalMemberState own,
      Settling settling,
      IsolationDetector isolation,
      boolean idle,
      boolean replaced,
      int elsewhere) {
    return new Situation(
        quorum,
        drain,
        own.effective().settled(),
        settling.isSettled(),
        own.unconfirmed(),
        isolation.permitHeld(),
        isolation.isHailing(),
        isolation.doubtsWitnessedLinks(),
        idle,
        replaced,
        elsewhere);
  }

  SpeakerState state() {
    if (drainState.isDraining()) {
      return SpeakerState.DRAINING;
    }
    if (!settled || hailing || replaced) {
      return SpeakerState.SETTLING;
    }
    if (!permitHeld) {
      return SpeakerState.LOCAL_STALL;
    }
    if (quorum.yields()) {
      return SpeakerState.YIELDING;
    }
    return quorum.isAlone() && !quorum.witnessed() && !idle
        ? SpeakerState.ISOLATED
        : SpeakerState.ACTIVE;
  }

  String why() {
    return switch (state()) {
      case SETTLING -> whySettling();
      case ACTIVE -> quorum.majority() ? "majority" : whyWithoutMajority();
      case YIELDING -> "a larger group was heard and is being joined";
      case ISOLATED -> "alone, and the witness does not answer";
      case LOCAL_STALL -> "not confirmed by enough observers lately";
      case DRAINING -> drainState.describe();
    };
  }

  private String whySettling() {
    if (replaced) {
      return "replaced: another speaker runs under this node's name";
    }
    if (hailing) {
      return "alone; hailing whoever is missing";
    }
    if (!confirming) {
      return "waiting for the other expected speakers";
    }
    return unconfirmed == 0
        ? "waiting for its first checks, or for a peer that restarts"
        : "waiting for "
            + unconfirmed
            + (unconfirmed == 1 ? " member" : " members")
            + " to confirm";
  }

  private String whyWithoutMajority() {
    return "no majority"
        + (doubts ? "; the witness does not answer: silent on each link that has a witness" : "")
        + (elsewhere == 0 ? "" : "; others on this segment answer for " + elsewhere + " IPs");
  }
}
