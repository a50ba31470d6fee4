package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CutRehearsalTest {
  @Test
  void bothSurvivorsSuspectTheSilentMemberByAlerts() {
    assertThat(CutRehearsal.run()).isEqualTo(2);
  }
}
