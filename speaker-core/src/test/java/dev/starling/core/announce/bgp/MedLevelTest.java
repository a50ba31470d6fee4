package dev.starling.core.announce.bgp;

import static dev.starling.core.announce.bgp.MedLevel.ACKNOWLEDGE_NANOS;
import static dev.starling.core.announce.bgp.MedLevel.FIRST;
import static dev.starling.core.announce.bgp.MedLevel.PAUSE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.time.Instants;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MedLevelTest {
  private final PeerReports peers = new PeerReports(new MemberTable(Cast.member("a"), "a"));
  private final MedLevel level = new MedLevel();

  private void update(boolean acknowledged, long nowNanos) {
    level.update(true, peers, true, () -> acknowledged, nowNanos);
  }

  private void death(long lastLevel) {
    update(true, 0);
    level.died(
        new TreeMap<>(
            Map.of(
                "b",
                new RouteReport(
                    true, false, lastLevel, 0, Set.of(), false, false, Map.of(), false))),
        0);
    update(true, 0);
  }

  @Test
  void aLevelIsUsedOnlyAfterThePeersKnowIt() {
    death(FIRST);
    update(false, 1);
    assertThat(level.declared()).isEqualTo(FIRST - 1);
    assertThat(level.med()).isEqualTo(FIRST);
    update(true, 2);
    assertThat(level.med()).isEqualTo(FIRST - 1);
  }

  @Test
  void aSilentPeerDelaysALevelOnlyBriefly() {
    death(FIRST - 5);
    assertThat(level.deadlineNanos()).isEqualTo(ACKNOWLEDGE_NANOS);
    update(false, ACKNOWLEDGE_NANOS);
    assertThat(level.med()).isEqualTo(FIRST - 6);
    assertThat(level.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void theLevelStopsAtOne() {
    death(1);
    update(true, 1);
    assertThat(level.med()).isEqualTo(1);
  }

  @Test
  void thePauseAfterADeathWithoutAMedEnds() {
    death(0);
    assertThat(level.waitingFor()).containsExactly("b");
    assertThat(level.med()).isZero();
    assertThat(level.deadlineNanos()).isEqualTo(PAUSE_NANOS);
    update(true, PAUSE_NANOS);
    assertThat(level.med()).isEqualTo(FIRST);
  }
}
