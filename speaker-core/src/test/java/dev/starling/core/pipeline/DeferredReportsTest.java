package dev.starling.core.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.PeerMessage;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeferredReportsTest {
  private static final long MS = 1_000_000;
  private static final Event REPORT =
      new Event.MessageReceived(MemberId.of("n2", 1), new PeerMessage.Applied(1));

  private final DeferredReports reports = new DeferredReports();

  @Test
  void aSpeakerThatKeepsUpDefersNothing() {
    assertThat(reports.add(REPORT, false, 0, 2 * MS)).isFalse();
    assertThat(reports.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void laterReportsJoinTheFirstUntilItsDeadline() {
    assertThat(reports.add(REPORT, true, 0, 10 * MS)).isTrue();
    assertThat(reports.add(REPORT, true, 89 * MS, 89 * MS)).isTrue();
    assertThat(reports.add(new Event.LeaseChanged(false), true, 0, 89 * MS)).isFalse();
    assertThat(reports.add(REPORT, true, 0, 90 * MS)).isFalse();

    assertThat(reports.take())
        .extracting(DeferredReports.Report::arrivedNanos)
        .containsExactly(0L, 89 * MS);
    assertThat(reports.take()).isEmpty();
  }

  @Test
  void announcementsShareAStepAlsoIfTheSpeakerKeepsUp() {
    var claim =
        new Event.ForeignClaim(ServiceIp.of("192.0.2.80"), "eth0", "02:00:00:00:00:02", true);
    assertThat(reports.addAnnouncement(claim, 0, 0)).isTrue();
    assertThat(reports.addAnnouncement(claim, 19 * MS, 19 * MS)).isTrue();
    assertThat(reports.addAnnouncement(claim, 20 * MS, 20 * MS)).isFalse();
    assertThat(reports.take()).hasSize(2);
  }

  @Test
  void theResultsOfAThousandServicesShareAStep() {
    for (int service = 0; service < 1_000; service++) {
      var result = new Event.HealthChanged("s" + service, ServiceHealth.DEMOTED, 1, 1, 1);
      assertThat(reports.addHealth(result, 0, 0)).isTrue();
    }
    assertThat(reports.deadlineNanos()).isEqualTo(10 * MS);
    assertThat(reports.take()).hasSize(1_000);
  }

  @Test
  void aFloodGetsItsStep() {
    assertThat(IntStream.range(0, 1_000).filter(_ -> reports.add(REPORT, true, 0, 10 * MS)))
        .hasSize(256);
  }

  @ParameterizedTest
  @CsvSource({"true, 900, 250", "false, 100, 250", "false, 200, 400", "false, 900, 1000"})
  void onlyASlowSpeakerWithoutIpsRests(boolean serving, long stepMillis, long waitMillis) {
    var _ = reports.take();
    reports.worked(stepMillis * MS);
    reports.worked(0);

    assertThat(reports.add(REPORT, serving, -100 * MS, 0)).isTrue();
    assertThat(reports.deadlineNanos()).isEqualTo(waitMillis * MS);
    assertThat(reports.isResting()).isEqualTo(waitMillis > 250);
  }
}
