package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All features of hosts in one simulation, from real settings files to the verdict. {@link
 * MixedHistory} has the operations, and {@link MixedInvariants} the promises.
 */
class MixedSimTest {
  @Test
  void thereIsOnePrimaryWhateverTheOperatorDoes() {
    assertThat(Histories.firstFailure(Math.max(4, Histories.COUNT / 10), MixedHistory::run))
        .isEmpty();
  }

  @Test
  void aFitPrimaryStaysThroughOverlappingFaults() {
    assertThat(
            Histories.firstFailure(
                Math.max(4, Histories.COUNT / 20), MixedHistory::runDisturbances))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        382, // a merge of files that differ
        598, // the restart of a holder
        631, // a late return during a grace
        47, // a share with an IP that the owner lacks
        305, // a restart of all hosts, of which one owns nothing
        741, // a sick owner beside a draining host
        53, // a partition between files that differ
        42, // a shared check between files that differ
        540, // a service whose IPs wait for their probes
        85, // an outage of the successor during a drain
        720201, // a host that recovers while its speaker restarts
        830001, // a sick host that returns as the link to a draining one
        830120, // a reboot during a restart
        830241, // an idle primary with a slow first check
        900106, // a merge of a fit primary with sick standbys
        900152, // a view that arrives while a speaker inherits a drain
        900239, // a rebalancing while a minor check fails on all hosts
        900368, // the rules of a late host expire while it links to a restarting one
        900390, // a merge just after the stall graces have expired, and then a sick primary
        900521, // a sick primary that ends its inherited drain before it claims
      })
  void rareHistoriesKeepTheInvariants(long seed) {
    MixedHistory.run(seed);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        1295, // a host whose first check ends just after its peers have formed the group
        710030, // a deaf standby that has lost one peer before the other
        710043, // a switch pause during a restart, without a witness
        710801, // a review of the spread that is due while new IPs wait
        710874, // a preferred host that restarts beside a stalled one
        710327, // a stalled proxy of a restarting host
        900282, // two standbys that each take the other for the successor of a stalled primary
        900285, // the death of a standby that has won the IP of a restarting primary
        900308, // a standby that returns from a crash while the primary restarts
        710660, // a view of a deaf standby that arrives late
      })
  void rareDisturbancesKeepTheInvariants(long seed) {
    MixedHistory.runDisturbances(seed);
  }
}
