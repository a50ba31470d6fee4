package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class WeekEventTest {
  private static final WeekEvent.Absence DELETED = new WeekEvent.Absence(1_000, 3_500);

  @Test
  void onlyAFailureDuringTheAbsenceIsExcused() {
    assertThat(event(DELETED, List.of(), 1_000, 3_499).meetsTarget()).isTrue();
    assertThat(event(WeekEvent.Absence.NONE, List.of(), 0).meetsTarget()).isFalse();
    assertThat(event(DELETED, List.of(), 999, 2_000, 3_500).line())
        .isEqualTo(
            "MISSED Sync: 3 of 2000 requests failed in 10 s;"
                + " 2 of them outside the 2.5 s of the Services' absence; 0 moves");
  }

  @Test
  void aFaultMissesTheTargetWithoutAFailedRequest() {
    assertThat(event(WeekEvent.Absence.NONE, List.of("an IP changed\ndetails")).line())
        .isEqualTo("MISSED Sync: 0 of 2000 requests failed in 10 s; 0 moves; an IP changed");
  }

  private static WeekEvent event(WeekEvent.Absence absence, List<String> faults, double... failed) {
    List<PlannedPhase.Failure> failures =
        DoubleStream.of(failed)
            .mapToObj(millis -> new PlannedPhase.Failure(millis, "Local", "10.77.0.128", "reset"))
            .toList();
    var phase =
        new PlannedPhase(
            "Sync", Instant.EPOCH, 10_000, 2_000, List.of(), List.of(), failures, List.of());
    return new WeekEvent(phase, "", absence, faults);
  }
}
