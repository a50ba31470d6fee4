package dev.starling.arpndp.responder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that come just before a hold begins, or before the permit returns. */
class UnansweredRequestsTest {
  private static final MacAddress HOST = new MacAddress(0x0200_0000_7777L);
  private static final InetAddress V4 = ReferenceTable.V4;
  private static final InetAddress V6 = ReferenceTable.V6;
  private static final AnswerTable BLANK =
      AnswerTable.of(ReferenceTable.OWN, List.of(V4, V6), List.of());

  private long nowNanos;
  private long leaseNanos = Long.MAX_VALUE;
  private Runnable onClock = () -> {};
  private final Responder responder =
      new Responder(this::now, () -> leaseNanos, Radar.DEAF, Responder.answerLimit());

  UnansweredRequestsTest() {
    responder.publish(BLANK);
  }

  @Test
  void eachGetsTheUsualReplyOnceWhenItsIpIsHeld() {
    assertThat(ask(V4)).isEmpty();
    assertThat(ask(V6)).isEmpty();
    for (InetAddress ip : List.of(V4, V6)) {
      assertThat(hold(ip, HOST)).containsExactly(ask(ip));
      assertThat(hold(ip, HOST)).isEmpty();
    }
  }

  @Test
  void aRequestExpiresAfterASecond() {
    ask(V4);
    nowNanos++;
    ask(V4);
    nowNanos = UnansweredRequests.AGE_MAX_NANOS;
    assertThat(hold(V4, HOST)).hasSize(1);
  }

  @Test
  void noneIsAnsweredWithoutTheLease() {
    ask(V4);
    leaseNanos = nowNanos;
    assertThat(hold(V4, HOST)).isEmpty();
    leaseNanos++;
    assertThat(hold(V4, HOST)).hasSize(1);
  }

  @Test
  void aHostIsNotToldItsOwnAddress() {
    ask(V4);
    assertThat(hold(V4, ReferenceTable.ASKER)).isEmpty();
  }

  @Test
  void aDeferredProbeStaysUnanswered() {
    responder.defer(new Deferral(Set.of(V4), Set.of(ReferenceTable.ASKER), Set.of()));
    ask(V4);
    assertThat(hold(V4, HOST)).isEmpty();
  }

  @Test
  void theNewestReplaceTheOldest() {
    ask(V6);
    for (int i = 0; i < UnansweredRequests.CAPACITY; i++) {
      ask(V4);
    }
    assertThat(hold(V6, HOST)).isEmpty();
    assertThat(hold(V4, HOST)).hasSize(UnansweredRequests.CAPACITY);
  }

  @Test
  void aHoldThatBeginsWhileTheRequestIsJudgedAnswersItOnce() {
    onClock =
        () -> {
          onClock = () -> {};
          assertThat(hold(V4, HOST)).isEmpty();
        };
    assertThat(ask(V4)).isNotEmpty();
    assertThat(hold(V4, HOST)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"99, true, 2", "100, true, 0", "10, false, 0"})
  void anOwnerAnswersAfterAShortLapse(long millis, boolean stillOwns, int replies) {
    ask(V4);
    responder.publish(BLANK.withOwned(List.of(V4, V6)));
    leaseNanos = nowNanos;
    assertThat(List.of(ask(V4), ask(V6))).allMatch(reply -> reply.length == 0);
    assertThat(responder.pollEndedLapse()).isFalse();

    nowNanos += millis * 1_000_000;
    responder.publish(stillOwns ? BLANK.withOwned(List.of(V4, V6)) : BLANK);
    leaseNanos = Long.MAX_VALUE;
    List<Integer> sent = new ArrayList<>();
    assertThat(responder.pollEndedLapse()).isTrue();
    responder.answerRecent((_, length) -> sent.add(length));
    assertThat(sent).hasSize(replies);
    assertThat(responder.pollEndedLapse()).isFalse();
  }

  private long now() {
    onClock.run();
    return nowNanos;
  }

  private byte[] ask(InetAddress ip) {
    List<InetAddress> sources = List.of(ReferenceTable.V4_ASKER, ReferenceTable.V6_ASKER);
    byte[] frame = WitnessProbe.frame(ip, ReferenceTable.ASKER, sources).orElseThrow();
    byte[] out = new byte[Responder.LONGEST_ANSWER];
    return Arrays.copyOf(out, Math.max(0, responder.respond(frame, frame.length, out)));
  }

  private List<byte[]> hold(InetAddress ip, MacAddress host) {
    List<byte[]> sent = new ArrayList<>();
    responder.publish(BLANK.withProxied(Map.of(ip, host)));
    responder.answerRecent((frame, length) -> sent.add(Arrays.copyOf(frame, length)));
    return sent;
  }
}
