package dev.starling.core.health.linkcheck;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * What the peers contribute to the check of one link.
 *
 * @param targets the peers' addresses on it, in the order in which this node probes them
 * @param reports what the current members report of their links on it
 * @param complete whether every member's reports have arrived, or the wait for them is over
 * @param members the size of the view, by which the probes of a witness slow down
 */
record Segment(List<ServiceIp> targets, List<LinkReport> reports, boolean complete, int members) {

  /** Whether a peer reaches more than {@code reach}. */
  boolean exceeds(Reach reach) {
    return reports.stream().anyMatch(report -> report.reach().exceeds(reach));
  }

  /** Whether a peer has reached more than {@code reach} after it learnt of {@code challenge}. */
  boolean refutes(Reach reach, long challenge) {
    for (LinkReport report : reports) {
      long peerProof = reach == Reach.NONE ? report.peerProof() : 0;
      if (report.reach().exceeds(reach)
          && Math.max(peerProof, report.witnessProof()) >= challenge) {
        return true;
      }
    }
    return false;
  }

  /** Returns the highest challenge of a peer that reaches less than {@code reach}, or 0. */
  long challengeBelow(Reach reach) {
    long highest = 0;
    for (LinkReport report : reports) {
      highest = reach.exceeds(report.reach()) ? Math.max(highest, report.challenge()) : highest;
    }
    return highest;
  }

  long highestCounter() {
    return reports.stream().mapToLong(LinkReport::highestCounter).max().orElse(0);
  }

  boolean everAnswered() {
    return reports.stream().anyMatch(LinkReport::everAnswered);
  }
}
