package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a process has been running, by what the kernel says. */
class ProcessStartTest {
  private static final String STAT =
      "42 (a ) name) S 1 42 42 0 -1 4194560 9 0 0 0 3 1 0 0 20 0 9 0 12345 1000 20 0";

  @Test
  void isKnownToAHundredthOfASecond() {
    assertThat(ProcessStart.age(STAT, "125.67 200.00\n")).contains(Duration.ofMillis(2_220));
  }

  @ParameterizedTest
  @CsvSource({"'', 1.0", "'42 (java) S 1', 1.0", "'42 (java', ''"})
  void isNotGuessed(String stat, String uptime) {
    assertThat(ProcessStart.age(stat, uptime)).isEmpty();
  }

  @Test
  void isNotNegativeWhereAContainerHasAnUptimeOfItsOwn() {
    assertThat(ProcessStart.age(STAT, "1.00 1.00\n")).isEmpty();
  }

  @Test
  void ofThisProcessIsBeforeItsVirtualMachine() {
    Instant virtualMachine =
        Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());

    // The machine may have been busy between the two, but not the other way round.
    assertThat(ProcessStart.ofThis()).isBefore(virtualMachine.plusMillis(20));
  }
}
