package dev.starling.core.ownership.damping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.damping.DampingField.Count;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerFailuresTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");
  private static final MemberId PEER = MemberId.of("n2", 7);
  private static final long SECOND = 1_000_000_000L;

  private final PeerFailures peers = new PeerFailures("n1");

  @Test
  void theSuccessorCountsOnceAndReportsUntilThePeerAgrees() {
    leave(new Count(3, 1, false));
    assertThat(peers.countTakeovers(Map.of(IP, "n3"), 0)).isFalse();
    assertThat(peers.countTakeovers(Map.of(IP, "n1"), 0)).isTrue();
    assertThat(peers.countTakeovers(Map.of(IP, "n1"), 0)).isFalse();
    assertThat(told()).containsExactly(new Count(4, 2, true));
    assertThat(peers.reports(Map.of("n2", new Count(4, 2, true)))).isEmpty();
    assertThat(peers.reports(Map.of())).as("while the peer is absent").isEmpty();
  }

  @Test
  void aSpeakerThatCrashesBeforeItHearsItsCountKeepsIt() {
    leave(new Count(3, 3, true));
    leave(Count.NONE);
    assertThat(told()).containsExactly(new Count(3, 3, true));
    peers.retain(List.of("n1", "n2"), 3_600 * SECOND);
    assertThat(told()).isEmpty();
  }

  @Test
  void aNodeThatWasCutOffItselfBlamesNoPeer() {
    leave(Count.NONE);
    peers.observe(true, false, 0);
    peers.observe(true, true, SECOND);
    assertThat(peers.countTakeovers(Map.of(IP, "n1"), SECOND)).isFalse();
  }

  @Test
  void anIpThatMovesInTheMergeIsNoFailure() {
    leave(Count.NONE);
    peers.heard(PEER);
    assertThat(peers.countTakeovers(Map.of(IP, "n1"), 0)).isFalse();
  }

  private void leave(Count declared) {
    peers.left("n2", PEER, declared, Map.of(IP, "n2"), false, 0);
  }

  private List<Count> told() {
    return peers.reports(Map.of("n2", Count.NONE)).stream().map(it -> it.count()).toList();
  }
}
