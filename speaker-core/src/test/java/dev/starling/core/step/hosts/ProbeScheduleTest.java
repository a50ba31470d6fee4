package dev.starling.core.step.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProbeScheduleTest {
  private static final long MS = 1_000_000;
  private static final ServiceIp HOST = ServiceIp.of("192.0.2.11");
  private static final MacAddress CARD = new MacAddress(0x020000000001L);
  private static final MacAddress OTHER_CARD = new MacAddress(0x020000000002L);
  private static final MacAddress ROUTER = new MacAddress(0x020000000100L);

  private final ProbeSchedule schedule = new ProbeSchedule();
  private final List<Long> sentMillis = new ArrayList<>();
  private ProbeTally last = ProbeTally.NONE;
  private @Nullable MacAddress inSocket;
  private long now;

  private void order(@Nullable Set<MacAddress> macs) {
    var proof = macs == null ? ProbeTarget.Proof.ANY_CARD : ProbeTarget.Proof.SAME_CARD;
    var target = new ProbeTarget.OnLink("eth0", HOST, macs, proof);
    schedule.order(List.of(new ProbeOrder(1, target, new ProbeOrder.Pace(10 * MS, 20 * MS))), now);
  }

  /** Runs the turns of this time. {@code network} gives the reply to a probe's destination. */
  private void run(long millis, Function<@Nullable MacAddress, @Nullable MacAddress> network) {
    long end = now + millis * MS;
    for (now = Math.max(now, schedule.deadlineNanos());
        now <= end;
        now = schedule.deadlineNanos()) {
      if (inSocket != null) {
        schedule.replied("eth0", HOST, inSocket);
        inSocket = null;
      }
      last = schedule.judge(now).getOrDefault(1L, last);
      for (ProbeSchedule.Probe probe : schedule.due(now)) {
        schedule.sent(probe, now);
        sentMillis.add(now / MS);
        inSocket = network.apply(probe.to());
      }
    }
    now = end;
  }

  @Test
  void aKnownMacAddressSparesTheBroadcast() {
    var target = new ProbeTarget.OnLink("eth0", HOST, null, ProbeTarget.Proof.SAME_CARD);
    MacAddress mac = MacAddress.parse("02:00:00:00:00:09").orElseThrow();
    var known = new ProbeSchedule();

    known.order(List.of(new ProbeOrder(1, target, new ProbeOrder.Pace(10, 10), mac)), 0);

    assertThat(known.due(0)).containsExactly(new ProbeSchedule.Probe(1, target, mac, 1));
  }

  @Test
  void aUnicastFollowsTheFirstReplyAtOnceAndTheNextOnesAfterARest() {
    order(Set.of(CARD));
    run(50, _ -> CARD);
    assertThat(sentMillis).containsExactly(0L, 1L, 22L, 43L);
    assertThat(last).isEqualTo(new ProbeTally(CARD, 4, 0));
  }

  /** A switch with ARP suppression answers only the broadcasts, which one of the orders repeats. */
  @Test
  void theReplyToOneOrdersBroadcastDoesNotCountForAnothersUnicast() {
    var pace = new ProbeOrder.Pace(10 * MS, 10 * MS);
    var unicasts = new ProbeTarget.OnLink("eth0", HOST, null, ProbeTarget.Proof.SAME_CARD);
    var searches = new ProbeTarget.OnLink("eth0", HOST, null, ProbeTarget.Proof.ANY_CARD);
    schedule.order(
        List.of(new ProbeOrder(1, unicasts, pace, CARD), new ProbeOrder(2, searches, pace, CARD)),
        now);
    run(200, to -> to == null ? CARD : null);
    assertThat(last).isEqualTo(new ProbeTally(CARD, 0, 20));
  }

  private void orderStanding() {
    var target = new ProbeTarget.OnLink("eth0", HOST, null, ProbeTarget.Proof.SAME_CARD);
    schedule.order(List.of(new ProbeOrder(1, target, ProbeOrder.Pace.standing(2 * MS), CARD)), now);
  }

  @Test
  void aStandingOrderReportsAMissAtOnceButNotEachReply() {
    orderStanding();
    run(100, _ -> CARD);
    assertThat(sentMillis).hasSize(51);
    assertThat(last).isEqualTo(new ProbeTally(CARD, 2, 0));
    run(4, _ -> null);
    assertThat(last).isEqualTo(new ProbeTally(CARD, 51, 1));
  }

  @Test
  void aStandingOrderSlowsDownForAHostThatStaysSilent() {
    orderStanding();
    run(11_000, _ -> null);
    assertThat(sentMillis).filteredOn(it -> it > 1_000).hasSizeLessThan(25);
  }

  @Test
  void eachMissHasHadItsFullTime() {
    order(Set.of(CARD));
    run(39, _ -> null);
    assertThat(last).isEqualTo(new ProbeTally(null, 0, 3));
  }

  @Test
  void aPauseOfTheThreadCostsOneProbeAtMost() {
    order(Set.of(CARD));
    run(0, _ -> null);
    now += 5_000 * MS;
    run(0, _ -> null);
    assertThat(last.misses()).isEqualTo(1);
  }

  @Test
  void aReplyThatHasWaitedThroughAPauseCounts() {
    order(Set.of(CARD));
    run(0, _ -> CARD);
    now += 5_000 * MS;
    run(0, _ -> null);
    assertThat(last).isEqualTo(new ProbeTally(CARD, 1, 0));
  }

  @Test
  void aProbeThatCouldNotLeaveIsNoMiss() {
    order(Set.of(CARD));
    assertThat(schedule.due(0)).hasSize(1);
    assertThat(schedule.judge(20 * MS)).isEmpty();
    assertThat(schedule.due(20 * MS)).hasSize(1);
  }

  @Test
  void aRouterWithProxyArpDoesNotAnswerForAHost() {
    order(Set.of(CARD));
    run(100, _ -> ROUTER);
    assertThat(last).isEqualTo(new ProbeTally(null, 0, 10));
  }

  @Test
  void aSwitchThatAnswersBroadcastsDoesNotKeepADeadHostAlive() {
    order(/* macs= */ null);
    run(201, to -> to == null ? CARD : null);
    assertThat(last).isEqualTo(new ProbeTally(CARD, 1, 20));
  }

  @Test
  void aHostWithUnknownCardsIsFoundAtANewAddress() {
    order(/* macs= */ null);
    run(10, _ -> CARD);
    run(100, to -> CARD.equals(to) ? null : OTHER_CARD);
    assertThat(last.mac()).isEqualTo(OTHER_CARD);
    assertThat(last.misses()).isZero();
  }

  @Test
  void aSecondCardDoesNotHideThatTheFirstIsDead() {
    order(Set.of(CARD, OTHER_CARD));
    run(10, _ -> CARD);
    run(112, _ -> OTHER_CARD);
    assertThat(last).isEqualTo(new ProbeTally(CARD, 2, 10));
  }
}
