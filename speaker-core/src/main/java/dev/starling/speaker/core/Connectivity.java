package dev.starling.speaker.core;

import dev.starling.speaker.core.bgp.BgpAdvertiser;
import dev.starling.speaker.core.cluster.IsolationDetector;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.QuorumTracker;
import dev.starling.speaker.core.l2.LinkTable;
import dev.starling.speaker.core.linkcheck.LinkChecks;
import dev.starling.speaker.core.restart.RestartGrace;
import dev.starling.speaker.core.time.ListeningClock;

/** Runs the link checks and the isolation detector, and applies their verdicts to the links. */
record Connectivity(
    MemberTable members,
    QuorumTracker quorums,
    LinkTable links,
    LinkChecks linkChecks,
    IsolationDetector isolation,
    BgpAdvertiser bgp,
    RestartGrace restarts,
    ListeningClock listening) {
  void handle(Event event, long nowNanos) {
    // The capture reports a witness once in 100 ms, and may have spent that on a link's probe.
    if (linkChecks.handle(event) || event instanceof Event.WitnessHeard) {
      isolation.witnessHeard(listening.at(nowNanos));
    }
  }

  /**
   * Judges the service links.
   *
   * @param reported whether every member's reports have arrived, or the wait for them is over
   */
  void checkLinks(boolean reported, boolean candidate, long nowNanos, StepEffects out) {
    boolean alone = quorums.at(nowNanos).isAlone();
    var group = new LinkChecks.Group(members.members().size(), alone, reported, candidate);
    linkChecks.update(group, listening.at(nowNanos), out);
    links.demote(linkChecks.demotion());
    links.reachesRouter(bgp.reachesRouter());
  }

  void checkIsolation(long nowNanos, StepEffects out) {
    var group =
        new IsolationDetector.GroupState(
            quorums.at(nowNanos).isAlone(),
            members.expectedMembers() == 2,
            members.isAnyPeerDraining() || restarts.isAnyPeerRestarting());
    isolation
        .update(group, links.witnessing(), linkChecks::isProven, listening.at(nowNanos))
        .forEach(out::send);
    links.doubt(isolation.doubtedLinks());
  }
}
