package dev.starling.core.health.linkcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathCheckTest {
  private static final int STEP_MILLIS = 10;
  private static final List<ServiceIp> WITNESS = List.of(ServiceIp.parse("192.0.2.1"));

  @ParameterizedTest
  @ValueSource(ints = {0, 300, 2_500, 6_000})
  void aNodeThatAloneLacksItsWitnessIsDemotedAfterTwoProofs(int delayMillis) {
    var check = new PathCheck("eth0");
    List<Long> challenges = new ArrayList<>();
    long millis = 0;
    for (; millis < 60_000 && !check.isDead(); millis += STEP_MILLIS) {
      challenges.addFirst(check.report("eth0", List.of()).challenge());
      long proof = challenges.get(Math.min(delayMillis / STEP_MILLIS, challenges.size() - 1));
      var peer = new LinkReport("eth0", List.of(), Reach.WITNESS, true, 0, 0, proof);
      var segment = new Segment(List.of(), List.of(peer), true, 2);
      check.update(WITNESS, segment, true, millis * 1_000_000, new StepEffects());
    }
    assertThat(millis - 2L * delayMillis).isBetween(2_000L, 2_500L);
  }
}
