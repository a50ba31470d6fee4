package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.core.Note;
import dev.starling.core.Speaker;
import dev.starling.core.step.FeatureValues;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.KubeStatus;
import dev.starling.membership.MemberId;
import dev.starling.settings.Configs;
import dev.starling.speaker.announce.link.FakeInterfaces;
import dev.starling.speaker.announce.link.FakeOpener;
import dev.starling.speaker.announce.link.Port;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.announce.link.Ports;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.loop.EffectExecutor;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.FrameLease;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.loop.NotificationDispatcher;
import dev.starling.speaker.loop.ScriptedMembership;
import dev.starling.speaker.serve.log.NoteLine;
import dev.starling.speaker.serve.metrics.EdgeCounters;
import dev.starling.speaker.serve.metrics.SpeakerMetrics;
import dev.starling.speaker.source.KubernetesReport;
import dev.starling.status.node.KubernetesStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SpeakerHealthTest {
  private static final long SETTLE_NANOS = 1_000_000_000;

  private final List<Throwable> broken = new ArrayList<>();
  private final List<String> joinings = new ArrayList<>();
  private final MemberId self = MemberId.of("n1", 1);
  private final FakeOpener opener = new FakeOpener();
  private final EventQueue queue = new EventQueue(this::now, broken::add);
  private final ScriptedMembership membership =
      new ScriptedMembership(self, new MembershipEvents(queue));
  private final FrameLease permit = new FrameLease(membership::leaseUntilNanos, 0);
  private final PortTable table = new PortTable(this::now, permit);
  private final NoteReporter reporter =
      new NoteReporter(Instant.now(), NoteLine::of, () -> joinings.add("joined"));
  private final NotificationDispatcher notifications = new NotificationDispatcher(reporter);
  private final Loop loop =
      new Loop(
          queue,
          new Speaker(self, "n1", new Speaker.Patience(SETTLE_NANOS, 0), 1, 0),
          new EffectExecutor(
              table, _ -> {}, membership, notifications, () -> {}, _ -> {}, this::now),
          this::now,
          permit,
          broken::add);
  private final Ports ports =
      new Ports(
          table,
          queue,
          new Ports.Host(
              this::now,
              opener,
              (link, ips, anew) -> {},
              TreeMap::new,
              new FakeInterfaces(),
              (_, _, _) -> false),
          permit,
          Runnable::run);
  private List<String> overruns = List.of();
  private long watched;
  private long linksTicked;
  private @Nullable KubernetesStatus report;
  private long now;

  private final SpeakerHealth health =
      new SpeakerHealth(loop, table, () -> watched, () -> linksTicked, () -> overruns);

  private List<String> whyNotReady() {
    return health.whyNotReady(() -> "", () -> report, membership);
  }

  private long now() {
    return now;
  }

  @AfterEach
  void end() {
    notifications.close();
    assertThat(broken).isEmpty();
  }

  @Test
  void aLoopThatTurnsIsHealthyAndOneThatDoesNotIsNot() throws InterruptedException {
    now = 900_000_000L;
    assertThat(health.whyUnhealthy(now)).isEmpty();

    now = 1_500_000_000L;
    assertThat(health.whyUnhealthy(now))
        .containsExactly("the event loop has been stuck for 1500 ms");

    loop.turn();
    assertThat(health.whyUnhealthy(now)).isEmpty();
  }

  @Test
  void aWatcherThatIsStuckAndALinkThatIsNotCapturedAreNamed() throws InterruptedException {
    opener.refusing = true;
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(FakeOpener.up("eth0"));
    now = 4_000_000_000L;
    loop.turn();

    assertThat(health.whyUnhealthy(now))
        .containsExactly("the interfaces are not watched", "eth0 is not captured: told to");
  }

  @Test
  void aWaitPastItsDeadlineFailsTheHealthCheck() {
    overruns = List.of("still joining");
    assertThat(health.whyUnhealthy(now)).containsExactly("still joining");
  }

  @Test
  void aStuckLinkThreadFailsTheHealthCheck() throws InterruptedException {
    now = 31_000_000_000L;
    watched = now;
    loop.turn();
    assertThat(health.whyUnhealthy(now))
        .containsExactly("the link thread has been stuck for 31000 ms");

    linksTicked = now;
    assertThat(health.whyUnhealthy(now)).isEmpty();
  }

  @Test
  void thePortOfABridgeIsExplainedAndNoReasonToRestart() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));
    LinkInfo up = FakeOpener.up("eth0");
    ports.seen(
        new LinkInfo("eth0", true, 7, true, true, 1, up.mac(), false, "br0", 1500, up.assigned()));
    loop.turn();

    assertThat(health.whyUnhealthy(now)).isEmpty();
    assertThat(table.all())
        .extracting(Port::obstacle)
        .containsExactly("port of br0: name br0 instead");
  }

  @Test
  void oneOfSeveralLinksThatIsNotCapturedIsNoReasonToRestart() throws InterruptedException {
    ports.configure(
        Configs.links(Configs.THREE.replace("interfaces: [eth0]", "interfaces: [eth0, eth1]")));
    ports.seen(FakeOpener.up("eth0"));
    opener.refusing = true;
    ports.seen(FakeOpener.up("eth1"));
    loop.turn();
    assertThat(health.whyUnhealthy(now)).isEmpty();
  }

  @Test
  void aSpeakerIsNotReadyBeforeItHasSettled() {
    assertThat(whyNotReady()).containsExactly("not settled yet");
  }

  @Test
  void notesOfTheStartAreCountedOnceThereAreMetrics() {
    reporter.onNote(new Note.Suspected("n2", 200), 0);
    SpeakerMetrics metrics =
        new SpeakerMetrics(
            new StatusAssembler(loop.lastStatus())::build,
            () -> EdgeCounters.of(table, queue, loop, notifications, 0, FeatureValues.NONE),
            SpeakerFeatures.metrics());
    reporter.count(metrics::note);
    reporter.onNote(new Note.Suspected("n3", 200), 0);

    assertThat(metrics.scrape())
        .contains("starling_suspicions_total 2.0", "starling_lost_total{kind=\"Note\"} 0.0");
    assertThat(joinings).isEmpty();
  }

  @Test
  void theFirstViewIsTheJoiningAndNoLaterOneIs() {
    Note view = new Note.ViewInstalled("1@a", List.of("n1"), List.of("n1"), List.of(), false);
    reporter.onNote(view, 0);
    reporter.onNote(view, 1);

    assertThat(joinings).containsExactly("joined");
  }

  @Test
  void aSpeakerThatItsClusterDoesNotCountSaysSo() {
    var known = new KubeStatus(true, 1, List.of(), Collections.emptySortedMap());
    report = KubernetesReport.of(known, null, List.of(), "no Pod of ours");
    assertThat(whyNotReady()).containsExactly("no Pod of ours");
  }

  @Test
  void aSpeakerThatKnowsNothingOfItsClusterSaysWhatIsWrong() {
    var kind =
        new KindStatus(
            "pods", KindStatus.State.STARTING, 0, 0, 0, 0, 0, 0, "connection refused", false);
    report =
        KubernetesReport.of(
            new KubeStatus(false, 0, List.of(kind), Collections.emptySortedMap()),
            null,
            List.of(),
            "");
    assertThat(whyNotReady())
        .singleElement()
        .asString()
        .contains("has not told yet", "pods: connection refused");
  }
}
