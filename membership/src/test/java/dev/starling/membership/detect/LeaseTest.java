package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MemberId;
import dev.starling.membership.StallPolicy;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseTest {
  private static final MemberId OBSERVER = new MemberId(1, 1);
  private final Lease lease = new Lease(DetectorSettings.standard());
  private long nowNanos;
  private long number;

  @BeforeEach
  void pauseUntilTheLeaseHasExpired() {
    install();
    exchange(0);
    assertThat(exchange(number)).isTrue();
    nowNanos += 3_100_000_000L;
  }

  private void install() {
    lease.observedBy(new TreeSet<>(Set.of(OBSERVER)), nowNanos);
  }

  /** Takes and acknowledges a heartbeat, and returns whether the lease is valid. */
  private boolean exchange(long lastAck) {
    nowNanos += 50_000_000;
    lease.confirmed(
        OBSERVER, new Signal.Probe(++number, lastAck, false, 0, false, false), nowNanos);
    lease.acknowledged(OBSERVER, number, nowNanos);
    return lease.untilNanos(nowNanos) > nowNanos;
  }

  @ParameterizedTest
  @CsvSource({"false, 50, true", "true, 50, false", "false, 250, false"})
  void aLoneMemberKeepsItsLeaseForASlowJoinerUnlessItIsSealedOrPauses(
      boolean sealed, long tickMillis, boolean kept) {
    lease.policy(new StallPolicy(3_000_000_000L, sealed));
    lease.observedBy(new TreeSet<>(), nowNanos);
    install();
    for (int tick = 0; tick < 10; tick++) {
      nowNanos += tickMillis * 1_000_000;
      lease.awaitFirstPeer(nowNanos);
    }
    assertThat(lease.untilNanos(nowNanos) > nowNanos).isEqualTo(kept);
  }

  @Test
  void anObserverThatHasKeptThisMemberRenewsTheLease() {
    exchange(number);
    assertThat(exchange(number)).isTrue();
  }

  @Test
  void anObserverThatHasMergedFirstRenewsItOnlyWithTheNewView() {
    exchange(0);
    assertThat(exchange(number)).isFalse();
    install();
    assertThat(exchange(number)).isTrue();
  }

  @Test
  void aMemberThatHasMergedFirstDoesNotWait() {
    install();
    exchange(0);
    assertThat(exchange(number)).isTrue();
  }

  @Test
  void theWaitForTheViewHasADeadline() {
    exchange(0);
    nowNanos += 2_000_000_000L;
    exchange(number);
    assertThat(exchange(number)).isTrue();
  }
}
