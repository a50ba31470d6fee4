package dev.starling.core.connections.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import org.junit.jupiter.api.Test;

class LocalDrainsTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");

  private final LocalDrains drains = new LocalDrains();

  @Test
  void aLateSuccessorGetsTwentySeconds() {
    assertThat(isCutOff(true, 0)).isFalse();
    assertThat(isCutOff(true, 19_999)).isFalse();
    assertThat(isCutOff(true, 20_000)).isTrue();
  }

  @Test
  void aNodeThatStaysUnreachableAfterTheClaimGetsTheShortWait() {
    assertThat(isCutOff(true, 0)).isFalse();
    assertThat(isCutOff(false, 10)).isFalse();
    assertThat(isCutOff(false, 3_510)).isTrue();
  }

  private boolean isCutOff(boolean lateClaim, long millis) {
    drains.recordUnreachable(IP, lateClaim, millis * 1_000_000);
    return drains.isCutOff(IP, millis * 1_000_000);
  }
}
