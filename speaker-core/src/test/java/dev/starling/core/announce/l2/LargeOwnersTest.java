package dev.starling.core.announce.l2;

import static dev.starling.core.Cast.MILLI_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.ClaimRequest.Previous;
import dev.starling.core.step.time.ListeningClock;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cut-off speaker probes for many IPs of one owner. */
class LargeOwnersTest {
  private final ListeningClock clock = new ListeningClock();
  private final DuplicateAddressProbe probe = new DuplicateAddressProbe(1, clock);
  private final List<ServiceIp> ips = new ArrayList<>();
  private long nowNanos;
  private boolean backlog;

  @ParameterizedTest
  @CsvSource({"10000, 1400", "1000, 900", "200, 200"})
  void shortSilencesFreeNoIp(int count, int silentMillis) {
    seek(count);
    for (int i = 0; i < 8; i++) {
      run(2_700, _ -> true);
      run(silentMillis, _ -> false);
    }
    assertThat(probe.changes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1000, 100", "1000, 5000", "1000, 5500", "500, 5000", "100, 5000"})
  void theIpsOfADeadOwnerAreFreeWithinTwoSeconds(int count, int aliveMillis) {
    seek(count);
    run(aliveMillis, _ -> true);
    run(1_900, _ -> false);
    assertThat(free()).hasSize(count);
  }

  @Test
  void aMajorityThatMissesTheFirstProbesKeepsItsIps() {
    seek(10_000);
    probe.presumeLargeOwner(nowNanos);
    run(1_200, _ -> false);
    run(15_000, _ -> true);
    assertThat(probe.changes()).isZero();
    assertThat(probe.answeredElsewhere()).isEqualTo(10_000);
  }

  @ParameterizedTest
  @CsvSource({"500, 31", "1000, 1501", "10000, 9600"})
  void theIpsOfADeadMajorityAreFreeInTime(int count, int millis) {
    seek(count);
    probe.presumeLargeOwner(nowNanos);
    run(millis, _ -> false);
    assertThat(free()).hasSize(count);
  }

  @Test
  void aSmallOwnerIsNotWaitedFor() {
    seek(LargeOwners.IPS_MIN - 1);
    run(1, _ -> true);
    run(160, _ -> false);
    assertThat(free()).isEqualTo(ips);
  }

  @Test
  void anOwnerThatKeepsAnsweringMayMissOneRound() {
    seek(1);
    run(200, _ -> true);
    run(600, _ -> false);
    run(2_000, _ -> true);
    assertThat(probe.changes()).isZero();
    run(1_600, _ -> false);
    assertThat(free()).isEqualTo(ips);
  }

  @Test
  void anIpWithoutAnOwnerIsFreeAlthoughTheOthersAreAnswered() {
    seek(1_000);
    run(1_900, ip -> !ip.equals(ips.getFirst()));
    assertThat(free()).containsExactly(ips.getFirst());
  }

  @Test
  void aBacklogExcusesTheOwnerForABoundedTime() {
    seek(1_000);
    run(3_000, _ -> true);
    backlog = true;
    run(5_000, _ -> false);
    assertThat(probe.changes()).isZero();
    run(2_000, _ -> false);
    assertThat(free()).hasSize(1_000);
  }

  private void seek(int count) {
    for (int i = 0; i < count; i++) {
      ips.add(ServiceIp.of("10.0." + i / 250 + "." + (1 + i % 250)));
      probe.requestClaim(ips.getLast(), Previous.UNKNOWN, true, nowNanos);
    }
  }

  private List<ServiceIp> free() {
    return ips.stream().filter(ip -> probe.silenceOf(ip) == null).toList();
  }

  private void run(int millis, Predicate<ServiceIp> answered) {
    for (int i = 0; i < millis; i++) {
      if (backlog) {
        clock.fellBehind();
      }
      probe.evaluate(true, nowNanos);
      for (ServiceIp ip : probe.dueProbes(nowNanos)) {
        if (answered.test(ip)) {
          probe.answeredBy(ip, "02:00:00:00:00:01", false, false, nowNanos);
          probe.heard(ip, true, nowNanos);
        }
      }
      nowNanos += MILLI_NANOS;
    }
  }
}
