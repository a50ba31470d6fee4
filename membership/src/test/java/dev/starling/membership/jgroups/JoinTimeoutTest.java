package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinTimeoutTest {
  @ParameterizedTest
  @CsvSource({"5, 500", "400, 500", "1200, 1200", "3700, 2000"})
  void theJoinTimeoutGrowsOnlyOnABusyMachine(long buildMillis, long joinMillis) {
    assertThat(ProtocolStack.joinMillis(buildMillis * 1_000_000)).isEqualTo(joinMillis);
  }
}
