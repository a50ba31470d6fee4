package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MemberId;
import dev.starling.membership.StallPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member whose rounds are 100 ms late, and whose peers acknowledge one round too late. */
class OverloadTest {
  private static final long MS = 1_000_000;
  private static final int ROUND_MILLIS = 150;

  private final Map<MemberId, List<Long>> heartbeats = new HashMap<>();
  private final MemberId self = MemberId.of("n0", 1);
  private final Detector detector = new Detector(self, DetectorSettings.standard());
  private long nowNanos;
  private long number;
  private boolean kernelsLive;

  @Test
  void aLargeViewKeepsItsHeartbeatsRoutineAndStillFindsDeadPeers() {
    start(6);

    assertThat(run(20, true)).isNotEmpty().allMatch(it -> it instanceof DetectorEffect.SendRoutine);
    assertThat(run(20, false)).anyMatch(OverloadTest::isAlert);
  }

  @ParameterizedTest
  @CsvSource({"5, 3", "6, 15"})
  void aLargeViewWaitsLongerForStalledPeers(int size, int graceSeconds) {
    start(size);
    kernelsLive = true;

    assertThat(run((graceSeconds - 1) * 1_000 / ROUND_MILLIS, false))
        .noneMatch(OverloadTest::isAlert);
    assertThat(run(2_000 / ROUND_MILLIS, false)).anyMatch(OverloadTest::isAlert);
  }

  private static boolean isAlert(DetectorEffect effect) {
    return effect instanceof DetectorEffect.Send send && send.signal() instanceof Signal.Alert;
  }

  @Test
  void aSmallViewProbesItsLatePeersUrgently() {
    start(5);

    assertThat(run(20, true)).anyMatch(it -> it instanceof DetectorEffect.Send);
  }

  @Test
  void aStarvedMemberNeitherProbesThePortsOfLatePeersNorWakesForThat() {
    start(3);

    assertThat(run(20, true)).isNotEmpty().noneMatch(it -> it instanceof DetectorEffect.Knock);
    assertThat(detector.nextDeadlineNanos() - nowNanos)
        .isGreaterThan(DetectorSettings.standard().lateNanos());
  }

  @Test
  void theOverloadEndsWhenTheMemberIsLeftAlone() {
    start(6);
    assertThat(detector.delayNanos()).isGreaterThan(1_000 * MS);

    var _ = detector.viewInstalled(List.of(self), 0, /* merge= */ true, nowNanos);

    assertThat(detector.delayNanos()).isLessThanOrEqualTo(100 * MS);
  }

  private void start(int size) {
    List<MemberId> view = IntStream.range(0, size).mapToObj(i -> MemberId.of("n" + i, 1)).toList();
    detector.stallPolicy(new StallPolicy(3_000 * MS, false), nowNanos);
    var _ = detector.viewInstalled(view, 0, /* merge= */ true, nowNanos);
    detector.viewTaken(view, nowNanos);
    var _ = run(20, true);
  }

  private List<DetectorEffect> run(int rounds, boolean peersLive) {
    List<DetectorEffect> all = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      nowNanos += ROUND_MILLIS * MS;
      for (MemberId peer : peersLive ? detector.subjects() : List.<MemberId>of()) {
        List<Long> sent = heartbeats.getOrDefault(peer, List.of());
        long answered = sent.isEmpty() ? 1 : sent.get(Math.max(0, sent.size() - 2));
        var probe = new Signal.Probe(++number, 0, false, answered, true, true);
        var _ = detector.receivedRoutine(peer, probe, nowNanos, nowNanos);
      }
      for (DetectorEffect effect : detector.tick(nowNanos)) {
        switch (effect) {
          case DetectorEffect.SendRoutine(MemberId to, Signal.Probe probe) -> sent(to, probe);
          case DetectorEffect.Send(MemberId to, Signal.Probe probe) -> sent(to, probe);
          case DetectorEffect.ProbeHost(_, long echo) when peersLive || kernelsLive ->
              detector.hostReplied(echo, nowNanos);
          default -> {}
        }
        all.add(effect);
      }
    }
    return all;
  }

  private void sent(MemberId to, Signal.Probe probe) {
    heartbeats.computeIfAbsent(to, _ -> new ArrayList<>()).add(probe.number());
  }
}
