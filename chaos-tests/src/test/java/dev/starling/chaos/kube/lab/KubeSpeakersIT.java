package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.LogEvent;
import dev.starling.chaos.observe.WireFrame;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Speakers fed by an API server that is well, dead or frozen. */
@Tag("kubernetes")
class KubeSpeakersIT extends SpeakersCase {
  private static final Duration BACK_LIMIT = Duration.ofSeconds(60);
  private static final long AWAY_MILLIS = 3_000;

  /** As long as the announcements of an owner that has just claimed take. */
  private static final long AFTERMATH_MILLIS = 4_000;

  /** Three times the goal. */
  private static final double ASSIGNED_LIMIT_MILLIS = 300;

  private static final String POLICY = "starling.dev/policy";

  /** How an API server is. */
  enum Api {
    WELL,
    DEAD,
    FROZEN
  }

  /** What happens to the owner. */
  enum Fault {
    KILL,
    CUT,
    FREEZE,
    MUTE
  }

  @Override
  String moreOf(String node) {
    return ", cacheFile: " + known(node);
  }

  /** Where a speaker keeps what it knows of the cluster. */
  private Path known(String node) {
    return lab.files().scratch(node).resolve("known");
  }

  @ParameterizedTest
  @CsvSource({"DEAD,CUT", "FROZEN,KILL"})
  void theNextOwnerTakesOverHoweverTheApiServerIs(Api api, Fault fault) {
    failOver(api, fault);
  }

  /** The other pairs: the cases above have each failure of the API server. */
  @ParameterizedTest
  @CsvSource({
    "WELL,KILL",
    "WELL,CUT",
    "WELL,FREEZE",
    "WELL,MUTE",
    "DEAD,KILL",
    "DEAD,FREEZE",
    "DEAD,MUTE",
    "FROZEN,CUT"
  })
  @Tag("long")
  void theNextOwnerTakesOverAfterEveryFault(Api api, Fault fault) {
    failOver(api, fault);
  }

  private void failOver(Api api, Fault fault) {
    make(api);

    Watch watch = Watch.since(lab, strike(fault));
    boolean moved =
        Patience.within(
            LIMIT,
            () ->
                lab.plan().serviceIps().stream()
                    .allMatch(ip -> watch.firstFrame(ip, owner).isPresent()));

    assertThat(moved).as("somebody took over").isTrue();
    tell("%s, API server %s: first frame %s ms", fault, api, firstFrames(watch));
    if (fault != Fault.FREEZE) {
      watch.takenOverWithoutGrace(owner);
    }
    if (fault == Fault.KILL) {
      watch.suspectedByCrashHint(owner);
    }
  }

  @Test
  void aNodeIsTakenOutByItsAnnotationAndBroughtBackWithoutALoss() {
    undo.add(() -> cluster.annotate("node", owner, DRAIN + "-"));
    Watch away = Watch.start(lab);
    cluster.annotate("node", owner, DRAIN + "=true");
    awaitOwnerAmong(without(owner));
    away.briefOverlap().nothingLost().noViewChange().clientEndsAt(heir);

    Watch back = Watch.start(lab);
    cluster.annotate("node", owner, DRAIN + "-");
    Steadiness.await(lab);
    back.briefOverlap().nothingLost().noViewChange().clientEndsAt(owner);
  }

  @Test
  @Tag("long")
  void anOwnerThatIsRestartedHandsOverAndTakesBackWithoutALoss() {
    Watch watch = Watch.start(lab);
    restart(List.of(owner), Posix.SIGTERM);
    Steadiness.await(lab);

    watch.briefOverlap().nothingLost().takenOverWithoutGrace(owner).clientEndsAt(owner);
  }

  @Test
  @Tag("long")
  void aServiceThatNoAllocatorAnswersIsAFinding() {
    undo.add(() -> cluster.removeServices("unanswered"));

    cluster.addServiceToAssign("unanswered", "SingleStack", "{}");

    awaitPage(heir, "/api/cluster", "No allocator has given an IP to Service default/unanswered");
    assertThat(Ledger.page(lab, heir, "/api/cluster")).contains("\"level\":\"warning\"");
  }

  /** The heir is alone with the client. Only the Service's annotation keeps it silent. */
  @Test
  void aServiceThatIsToBeUniqueIsSilentWhereTheMajorityIsNot() {
    undo.add(() -> cluster.annotate("service", "web", POLICY + "-"));
    cluster.annotate("service", "web", POLICY + "=unique");
    awaitPages(lab.plan().nodes(), "\"policy\":\"unique\"");

    Watch split = Watch.since(lab, lab.network().rule(Network.island(without(heir))));
    awaitPages(List.of(heir), "\"silence\":\"NO_MAJORITY\"");
    Steadiness.await(lab, Expected.of(without(heir)).withoutClient());
    Patience.pause(1_500);
    assertThat(split.answeredBy(heir)).isEmpty();
    assertThat(split.claims()).extracting(WireFrame::mac).doesNotContain(Plan.macOf(heir));

    Watch healed = Watch.since(lab, lab.network().heal());
    Steadiness.await(lab);
    healed.oneOwner().onlyFrom(owner);
  }

  @Test
  @Tag("long")
  void anOwnerThatLosesOnlyTheApiServerYieldsWhenItsEndpointMoves() {
    undo.add(() -> cluster.service("{\"externalTrafficPolicy\":\"Cluster\"}"));
    undo.add(() -> cluster.endpoints(lab.plan().nodes()));
    cluster.service("{\"externalTrafficPolicy\":\"Local\"}");
    cluster.endpoints(List.of(owner));
    awaitPages(lab.plan().nodes(), "NO_LOCAL_ENDPOINT");

    Watch cut = Watch.since(lab, lab.network().rule(Network.part(owner, CONTROL)));
    cluster.endpoints(List.of(heir));
    awaitPage(owner, "/status", "\"silence\":\"STALE_PLAN\"");
    tell(
        "cut from the API server to yielding: %.0f ms",
        Millis.between(cut.nanos(), System.nanoTime()));
    awaitPage(heir, "/api/cluster", "plan_stale");
    awaitPage(owner, "/api/cluster", "has a stale plan");
    Watch yielded = Watch.start(lab);
    Patience.pause(500);
    yielded.onlyFrom(heir).clientEndsAt(heir);
    cut.noViewChange();

    cluster.endpoints(lab.plan().nodes());
    lab.network().heal();
    awaitPage(owner, "/status", "\"owner\":\"" + owner + "\"");
  }

  @Test
  void kubeProxyWithoutStrictArpIsAFindingUntilItIsSet() {
    undo.add(() -> onHeir("ip link delete kube-ipvs0; sysctl -w net.ipv4.conf.all.arp_ignore=1"));
    onHeir("ip link add kube-ipvs0 type bridge; ip link set kube-ipvs0 arp off");
    onHeir("ip address add " + lab.plan().ipv4() + "/32 dev kube-ipvs0");
    onHeir("sysctl -w net.ipv4.conf.all.arp_ignore=0");
    awaitPage(owner, "/api/cluster", "\"kube_proxy_arp\",\"nodes\":[\"" + heir + "\"]");

    // This is what kube-proxy does with strictARP.
    onHeir("sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2");
    awaitPage(owner, "/api/cluster", "\"level\":\"healthy\"");
  }

  private void onHeir(String script) {
    Command.run(lab.network().node(heir).command(List.of("sh", "-ec", script)));
  }

  private void awaitPage(String node, String path, String text) {
    Patience.await(
        text + " at " + node,
        BACK_LIMIT,
        () -> Ledger.page(lab, node, path).contains(text),
        () -> Ledger.page(lab, node, path));
  }

  /** Without its file, what it knew is gone with its process; the others go on without it. */
  @Test
  void aSpeakerThatIsRestartedWhileTheApiServerIsDeadWaitsAndLosesNothing() throws IOException {
    make(Api.DEAD);
    Watch watch = Watch.start(lab);
    lab.speaker(owner).end(Posix.SIGTERM);
    lab.speaker(owner).awaitEnd(END_LIMIT);
    Files.delete(known(owner));
    lab.speaker(owner).startAgain();
    Patience.await(
        "it waits",
        LIMIT,
        () -> lab.status(owner).filter(status -> !status.isServing()).isPresent(),
        () -> Steadiness.describe(lab));
    Steadiness.await(lab, Expected.of(without(owner)));

    plane.apiServer().start();
    plane.awaitReady();
    Steadiness.await(lab);
    watch.briefOverlap().nothingLost().clientEndsAt(owner);
  }

  /** As after a power cut of the whole site, where the control plane is the last to come back. */
  @Test
  @Tag("long")
  void speakersThatAllStartWhileTheApiServerIsDeadServeWhatTheyKnew() {
    make(Api.DEAD);
    restart(lab.plan().nodes(), Posix.SIGKILL);
    Steadiness.await(lab);

    Watch watch = Watch.start(lab);
    plane.apiServer().start();
    plane.awaitReady();
    awaitNewService();
    watch.noViewChange().nothingLost().onlyFrom(owner);
  }

  @ParameterizedTest
  @EnumSource(value = Api.class, names = "DEAD")
  void nothingIsAnnouncedAgainWhenTheApiServerIsBack(Api api) {
    make(api);
    Patience.pause(AWAY_MILLIS);
    Watch watch = Watch.start(lab);
    if (api == Api.DEAD) {
      plane.apiServer().start();
    } else {
      plane.apiServer().thaw();
    }
    plane.awaitReady();
    awaitNewService();
    Patience.pause(AFTERMATH_MILLIS);

    watch.noViewChange().nothingLost().onlyFrom(owner);
    List<LogEvent> events = watch.events(owner);
    assertThat(events).extracting(LogEvent::name).doesNotContain("released", "claimed");
    // The API server's start may stall the speakers, and an owner announces after a lost lease.
    List<Long> lapses =
        events.stream()
            .filter(event -> event.name().matches("permit-(changed|lapses)"))
            .map(LogEvent::nanos)
            .toList();
    for (String ip : lab.plan().serviceIps()) {
      // The refresh that comes each minute has two ARP frames; a new claim has five times as many.
      assertThat(watch.claims())
          .filteredOn(frame -> frame.gratuitous() && frame.ip().equals(ip))
          .filteredOn(frame -> lapses.stream().noneMatch(lapse -> follows(frame, lapse)))
          .hasSizeLessThanOrEqualTo(2);
    }
  }

  private static boolean follows(WireFrame frame, long eventNanos) {
    long millis = (frame.nanos() - eventNanos) / 1_000_000;
    return millis >= -100 && millis < AFTERMATH_MILLIS;
  }

  @Test
  @Tag("long")
  void nothingIsAnnouncedAgainWhenTheApiServerThaws() {
    nothingIsAnnouncedAgainWhenTheApiServerIsBack(Api.FROZEN);
  }

  @Test
  void aServiceThatGetsItsIpsIsAnnounced() throws IOException {
    assertThat(assignRepeatedly(2)).isPositive();
  }

  @Test
  @Tag("long")
  @Tag("speed")
  void aServiceThatGetsItsIpsTwentyTimesIsAnnouncedAtOnce() throws IOException {
    assertThat(assignRepeatedly(20)).isLessThan(ASSIGNED_LIMIT_MILLIS);
  }

  /** Returns the median of the times to the first announcement, in ms. */
  private double assignRepeatedly(int times) throws IOException {
    List<Double> all = new ArrayList<>();
    try (ApiProxy proxy = ApiProxy.start(plane)) {
      for (int i = 0; i < times; i++) {
        cluster.assign(List.of());
        awaitSilence();
        long since =
            proxy.patchStatus("default", "web", Workload.assigned(lab.plan().serviceIps()));
        for (String ip : lab.plan().serviceIps()) {
          Patience.await(
              ip + " is announced", LIMIT, () -> firstFrame(ip, since).isPresent(), () -> "");
          all.add(firstFrame(ip, since).orElseThrow());
        }
      }
    }
    double median = all.stream().sorted().skip(all.size() / 2).findFirst().orElseThrow();
    tell(
        "Service gets its IP to first frame: median %.1f ms, most %.1f",
        median, all.stream().max(Double::compare).orElseThrow());

    return median;
  }

  /** When all know of it, each of them watches again, and has had whatever there was. */
  private void awaitNewService() {
    undo.add(cluster::removeService);
    cluster.addService();
    Patience.await(
        "all know the other Service",
        BACK_LIMIT,
        () -> lab.plan().nodes().stream().allMatch(this::knowsTheOther),
        () -> Steadiness.describe(lab));
  }

  private void awaitPages(List<String> nodes, String text) {
    Patience.await(
        text + " at " + nodes,
        LIMIT,
        () -> nodes.stream().allMatch(node -> Ledger.page(lab, node, "/status").contains(text)),
        () -> Steadiness.describe(lab));
  }

  private long strike(Fault fault) {
    return switch (fault) {
      case KILL -> lab.speaker(owner).end(Posix.SIGKILL);
      case CUT -> lab.network().onSwitch(Network.cut(owner));
      case FREEZE -> lab.speaker(owner).signal(Posix.SIGSTOP);
      case MUTE -> lab.network().rule(Network.mute(owner));
    };
  }

  private void make(Api api) {
    switch (api) {
      case WELL -> {}
      case DEAD -> plane.apiServer().kill();
      case FROZEN -> plane.apiServer().freeze();
    }
  }

  private List<Double> firstFrames(Watch watch) {
    return lab.plan().serviceIps().stream()
        .map(ip -> watch.firstFrame(ip, owner).orElseThrow())
        .toList();
  }

  private Optional<Double> firstFrame(String ip, long since) {
    return lab.capture().since(since).stream()
        .filter(frame -> frame.gratuitous() && frame.ip().equals(ip))
        .map(WireFrame::nanos)
        .findFirst()
        .map(nanos -> Millis.between(since, nanos));
  }

  private boolean knowsTheOther(String node) {
    return lab.status(node).filter(it -> it.ips().containsKey(Cluster.OTHER_IP)).isPresent();
  }
}
