package dev.starling.kube.deadnode.avoid;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.hosts.HostProbeResult.Way;
import dev.starling.kube.watch.readers.CountedSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * One node's avoidance of another's two Pods, in virtual time. A network policy refuses the probes
 * of one. Without avoidance, each request for a listed Pod that does not run would fail.
 */
class AvoidanceSimTest {
  private static final ServiceIp HOST = ServiceIp.of("192.0.2.1");
  private static final ServiceIp OPEN = ServiceIp.of("10.0.1.2");
  private static final ServiceIp CLOSED = ServiceIp.of("10.0.1.1");

  private static final ServiceIp FRESH = ServiceIp.of("10.0.1.3");
  private static final ServiceIp QUIET = ServiceIp.of("10.0.1.4");

  private static final ServiceIp IPV6 = ServiceIp.of("fd00::1");

  private record Reply(long millis, Runnable arrival) {}

  private final List<CountedSlice> withPods =
      List.of(AvoidedPodsTest.slice("web", "10.0.0.1@n0", CLOSED + "@n1", OPEN + "@n1"));
  private final List<CountedSlice> withoutPods =
      List.of(AvoidedPodsTest.slice("web", "10.0.0.1@n0"));
  private final List<CountedSlice> withNewPods =
      List.of(AvoidedPodsTest.slice("web", "10.0.0.1@n0", QUIET + "@n1", FRESH + "@n1"));
  private final List<Reply> replies = new ArrayList<>();
  private Avoidance avoidance = new Avoidance();
  private Avoidance.Rules rules = Avoidance.Rules.NONE;
  private List<CountedSlice> slices = withPods;
  private boolean hasNode = true;
  private boolean hasSpeaker = true;
  private boolean heard = true;
  private boolean host = true;
  private boolean pods = true;
  private boolean api = true;
  private long process;
  private long millis;
  private long failedMillis;
  private long steeredMillis;
  private int probes;
  private boolean probesPass = true;

  /** How long a direct client has failed although the Pods serve, which it would not otherwise. */
  private long refusedMillis;

  /** How long a client of the Service would have failed without avoidance. */
  private long unavoidedMillis;

  AvoidanceSimTest() throws IOException {}

  private long nanos() {
    return Long.MAX_VALUE - 7_000_000_001L + millis * 1_000_000;
  }

  private Set<ServiceIp> run(long duration) {
    for (long end = millis + duration; ; ) {
      replies.stream().filter(it -> it.millis <= millis).forEach(it -> it.arrival.run());
      replies.removeIf(it -> it.millis <= millis);
      var cluster =
          new Avoidance.Cluster(
              new NodeZone("n0", ""),
              hasNode ? Map.of("n1", List.of(HOST)) : Map.of(),
              hasSpeaker ? Set.of("n1") : Set.of(),
              hasSpeaker && heard ? Map.of("n1", process) : Map.of(),
              Set.of(),
              api,
              /* refuses= */ true);
      rules = avoidance.update(cluster, () -> slices, nanos());
      sendProbes();
      if (millis == end) {
        return rules.avoided().keySet();
      }
      long next = millis + Math.min(end - millis, avoidance.restMillis(nanos()));
      next = replies.stream().mapToLong(Reply::millis).reduce(next, Math::min);
      var listed = slices.equals(withNewPods) ? Set.of(FRESH, QUIET) : Set.of(OPEN, CLOSED);
      boolean avoided = rules.avoided().keySet().containsAll(listed);
      failedMillis += !pods && !slices.equals(withoutPods) && !avoided ? next - millis : 0;
      steeredMillis += rules.avoided().isEmpty() ? 0 : next - millis;
      unavoidedMillis += !pods && !slices.equals(withoutPods) ? next - millis : 0;
      refusedMillis += pods && !rules.refused().isEmpty() ? next - millis : 0;
      assertThat(rules.avoided()).doesNotContainKey(ServiceIp.of("10.0.0.1"));
      millis = next;
    }
  }

  private void sendProbes() {
    var result = new HostProbeResult(Set.of(Way.NEIGHBOUR), host ? Way.NEIGHBOUR : null);
    avoidance
        .hosts
        .startProbe(nanos())
        .ifPresent(it -> reply(host, () -> avoidance.hosts.probed(it, result, true, nanos())));
    avoidance
        .startProbe(nanos())
        .ifPresent(
            it -> {
              boolean accepted =
                  Set.of(HOST, IPV6).contains(it.pod())
                      ? host
                      : pods
                          && probesPass
                          && Set.of(OPEN, FRESH).contains(it.pod())
                          && it.port() == 80;
              reply(accepted, () -> avoidance.probed(it, accepted));
            });
  }

  private void reply(boolean quick, Runnable arrival) {
    probes++;
    replies.add(new Reply(millis + (quick ? 1 : SilentHosts.PROBE_MILLIS), arrival));
  }

  private void connect(boolean on) {
    heard = on;
    host = on;
    pods = on;
  }

  private void restartOwnSpeaker() {
    replies.clear();
    avoidance = new Avoidance();
    avoidance.inherit(Set.copyOf(rules.avoided().keySet()));
  }

  @Test
  void nothingIsProbedAtRestAndAnUpgradeSteersNothing() {
    run(3_600_000);
    assertThat(probes).isEqualTo(3);
    heard = false;
    run(20_000);
    heard = true;
    process++;
    run(20_000);
    assertThat(steeredMillis).isZero();
  }

  @Test
  void aCableReleasesAllPodsAtOnceAndAFailedCardEndsNoFlow() {
    run(10_000);
    connect(false);
    assertThat(run(3_000)).hasSize(2);
    assertThat(rules.refused()).as("a mark is possible").isEmpty();
    connect(true);
    assertThat(run(0)).isEmpty();
    run(10_000);
    connect(false);
    pods = true;
    assertThat(run(150)).containsExactly(CLOSED);
    run(10_000);
    assertThat(rules.cleared()).isEmpty();
  }

  @Test
  void withoutAnApiServerOnlyAProbeEndsTheDoubt() {
    run(10_000);
    api = false;
    connect(false);
    run(2_100);
    host = true;
    assertThat(run(600_000)).hasSize(2).isEqualTo(rules.refused());
    restartOwnSpeaker();
    slices = List.of();
    assertThat(run(600_000)).hasSize(2);
    slices = withPods;
    pods = true;
    assertThat(run(2_000)).containsExactly(CLOSED);
    assertThat(rules.refused()).isEmpty();
    api = true;
    assertThat(run(61_000)).isEmpty();
  }

  @Test
  void aRefusalOutlastsTheBootOfTheOnlyApiServer() throws IOException {
    slices = List.of(withPods.getFirst(), AvoidedPodsTest.slice("api", HOST + "@n1"));
    run(10_000);
    api = false;
    connect(false);
    run(30_000);
    host = true;
    api = true;
    run(10_000);
    assertThat(rules.refused()).containsExactlyInAnyOrder(OPEN, CLOSED);
    pods = true;
    run(2_000);
    assertThat(rules.refused()).isEmpty();
  }

  @Test
  void aRefusalEndsSoonAfterAHostWithoutASpeakerAnswersForTheFirstTime() {
    hasSpeaker = false;
    probesPass = false;
    api = false;
    connect(false);
    run(21_000);
    assertThat(rules.refused()).hasSize(2);
    connect(true);
    run(1_200);
    assertThat(rules.refused()).isEmpty();
  }

  @Test
  void aWholeOutageFailsRequestsOnlyAtItsStart() {
    for (long seed : Seeds.of(100)) {
      var random = new SplittableRandom(seed);
      restartOwnSpeaker();
      hasSpeaker = random.nextBoolean();
      run(random.nextInt(10_000, 20_000));
      for (int outage = 0; outage < 3; outage++) {
        failedMillis = 0;
        boolean shutdown = random.nextBoolean();
        outage(shutdown, random);
        assertThat(failedMillis)
            .as("seed %s", seed)
            .isLessThan(hasSpeaker && !shutdown ? 130 : 1_000);
        assertThat(rules.avoided()).as("seed %s", seed).doesNotContainKey(OPEN);
      }
      assertThat(run(62_000)).as("seed %s", seed).isEmpty();
    }
  }

  @Test
  void avoidanceIsNeverWorseOnThanOff() {
    for (long seed : Seeds.of(100)) {
      var random = new SplittableRandom(seed);
      restartOwnSpeaker();
      hasSpeaker = random.nextBoolean();
      probesPass = random.nextBoolean();
      run(70_000);
      for (int fault = 0; fault < 4; fault++) {
        failedMillis = 0;
        refusedMillis = 0;
        unavoidedMillis = 0;
        if (random.nextInt(3) == 0) {
          outage(false, random);
        } else {
          interruption(random);
        }
        assertThat(failedMillis).as("seed %s", seed).isLessThanOrEqualTo(unavoidedMillis / 2);
        // The next probe ends a refusal. After a long silence there is one each second.
        assertThat(refusedMillis).as("seed %s", seed).isLessThan(1_300);
      }
    }
  }

  @Test
  void newPodsWaitForThePodNetworkAfterABootADrainOrAJoin() {
    for (long seed : Seeds.of(100)) {
      var random = new SplittableRandom(seed);
      boolean joins = random.nextInt(3) == 0;
      hasSpeaker = random.nextBoolean();
      probesPass = random.nextBoolean();
      arrive(joins, random);
      long limit = joins ? Arrival.JOIN_MILLIS : Arrival.BOOT_MILLIS;
      failedMillis = 0;
      slices = withNewPods;
      long tunnelMillis = random.nextLong(limit);
      run(tunnelMillis);
      assertThat(failedMillis).as("seed %s", seed).isLessThan(110);
      pods = true;
      assertThat(run(probesPass ? 2_500 : limit - tunnelMillis + 300))
          .as("seed %s", seed)
          .doesNotContain(FRESH, QUIET);
      assertThat(run(62_000)).as("seed %s", seed).isEmpty();
    }
  }

  /** Ends when the host runs, and its Pod network does not. */
  private void arrive(boolean joins, SplittableRandom random) {
    rules = Avoidance.Rules.NONE;
    restartOwnSpeaker();
    hasNode = !joins;
    connect(true);
    slices = joins ? withoutPods : withPods;
    run(10_000);
    if (!joins) {
      slices = random.nextBoolean() ? withoutPods : withPods;
      run(10_000);
      connect(false);
      run(random.nextInt(2_000, 400_000));
    }
    hasNode = true;
    host = true;
    pods = false;
    run(random.nextInt(1_100, 20_000));
    heard = true;
    process++;
    slices = withoutPods;
    run(random.nextInt(200_000));
  }

  @Test
  void aPodOfTheOtherFamilyProvesNoTunnel() throws IOException {
    arrive(true, new SplittableRandom(1));
    slices =
        List.of(withNewPods.getFirst(), AvoidedPodsTest.slice("web", "fd00::2@n0", IPV6 + "@n1"));
    assertThat(run(5_000)).containsExactlyInAnyOrder(FRESH, QUIET);
  }

  @Test
  void aNewPodIsNotHeldBackOnANodeThatHasNotBooted() {
    probesPass = false;
    slices = withoutPods;
    run(10_000);
    slices = withPods;
    run(10_000);
    assertThat(steeredMillis).isZero();
    connect(false);
    run(5_000);
    connect(true);
    slices = withNewPods;
    assertThat(run(5_000)).isEmpty();
  }

  @Test
  void onlyAPodThatIsShownToBeDownIsCertain() {
    probesPass = false;
    run(10_000);
    connect(false);
    assertThat(run(3_000)).hasSize(2);
    assertThat(rules.uncertain()).isEmpty();
    host = true;
    assertThat(run(3_000)).hasSize(2).isEqualTo(rules.uncertain());
  }

  /** A partition or a failed card, which the Pods survive. */
  private void interruption(SplittableRandom random) {
    api = random.nextBoolean();
    connect(false);
    pods = probesPass && random.nextBoolean();
    run(random.nextInt(2_000, 90_000));
    process += random.nextInt(2);
    connect(true);
    run(random.nextInt(20_000));
    api = true;
    run(random.nextInt(5_000, 70_000));
  }

  private void outage(boolean shutdown, SplittableRandom random) {
    api = random.nextBoolean();
    connect(false);
    host = shutdown;
    run(random.nextInt(1_000, 20_000));
    host = false;
    if (random.nextBoolean()) {
      restartOwnSpeaker();
    }
    slices = api && random.nextBoolean() ? withoutPods : withPods;
    run(random.nextInt(1_000, 90_000));
    host = true;
    run(random.nextInt(1_000, 20_000));
    process++;
    heard = true;
    api = true;
    // The kubelet reports the former Pods as ready, before it sees that they are gone.
    slices = withPods;
    run(random.nextInt(2_000));
    slices = random.nextBoolean() ? withoutPods : withPods;
    run(random.nextInt(10_000));
    pods = true;
    slices = withPods;
    run(random.nextInt(10_000, 20_000));
  }
}
