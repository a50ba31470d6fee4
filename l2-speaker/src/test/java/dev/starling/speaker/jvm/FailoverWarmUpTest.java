package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.FlightRecord;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("exhaustive")
class FailoverWarmUpTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatIsRehearsedIsARealFailover(boolean connections) throws InterruptedException {
    FailoverWarmUp.Result result =
        FailoverWarmUp.run(new FailoverWarmUp.Features(connections, false), () -> {});
    SpeakerStatus status = result.status();

    assertThat(result.proxyRounds()).isEqualTo(3);
    assertThat(result.detours() > 0).isEqualTo(connections);
    assertThat(status.state()).isEqualTo(SpeakerState.ACTIVE);
    assertThat(status.ips()).anyMatch(SpeakerStatus.IpStatus::answering);
    assertThat(status.failovers())
        .anySatisfy(
            flight -> {
              assertThat(flight.cause()).isEqualTo(FlightRecord.Cause.DEATH);
              assertThat(flight.from()).isEqualTo("n2");
              assertThat(flight.firstFrameNanos()).isNotZero();
            });
  }

  @Test
  void mostFailoversAreSilentCutsThatMoveIps() throws InterruptedException {
    assertThat(FailoverWarmUp.run(FailoverWarmUp.Features.NONE, () -> {}).status().failovers())
        .filteredOn(flight -> flight.cause() == FlightRecord.Cause.DEATH)
        .hasSizeGreaterThan(6);
  }

  @Test
  void withShortTimersMostOfThemAreEarlyClaims() throws InterruptedException {
    var features = new FailoverWarmUp.Features(true, true);

    assertThat(FailoverWarmUp.run(features, () -> {}).status().failovers())
        .filteredOn(flight -> flight.cause() == FlightRecord.Cause.DEATH && flight.viewNanos() == 0)
        .hasSizeGreaterThan(6);
  }

  @Test
  void mostChangesOfHealthGoThroughAChallenge() throws InterruptedException {
    assertThat(FailoverWarmUp.runChecks(() -> {})).isGreaterThan(12);
  }
}
