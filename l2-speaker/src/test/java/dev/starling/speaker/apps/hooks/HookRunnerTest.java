package dev.starling.speaker.apps.hooks;

import static dev.starling.settings.ServiceFiles.config;
import static dev.starling.settings.ServiceFiles.web;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.Owners;
import dev.starling.core.Plan;
import dev.starling.core.health.Mandate;
import dev.starling.core.step.time.Delays;
import dev.starling.election.ServiceIp;
import dev.starling.settings.Configs;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.apps.exec.Exit;
import dev.starling.status.node.ApplicationStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class HookRunnerTest {
  /** These commands follow the owners. {@code PrimaryOrdersTest} has those of a primary. */
  private static final String BOTH =
      "onClaim: up, onRelease: down, promotes: false, takeoverDelay: 3s";

  private final BlockingQueue<String> started = new LinkedBlockingQueue<>();
  private final Semaphore finish = new Semaphore(0);
  private volatile boolean permit = true;
  private final HookRunner runner =
      new HookRunner("n1", () -> permit, _ -> true, _ -> true, ReportedStates.NONE, this::execute);

  @AfterEach
  void stop() throws InterruptedException {
    runner.stop(Duration.ZERO);
  }

  @Test
  void aFlapDuringASlowCommandEndsInOneCommandForTheFinalState() throws InterruptedException {
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");
    for (int i = 0; i < 10_001; i++) {
      own(i % 2 == 0 ? "n2" : "n1");
    }
    assertThat(started).isEmpty();
    finish.release(100);
    assertThat(next()).isEqualTo("web release BACKUP moved");
    runner.stop(Duration.ofSeconds(10));
    assertThat(started).isEmpty();
  }

  @Test
  void aClaimThatIsLateDoesNotRunAfterTheIpHasMoved() throws InterruptedException {
    runner.beforeClaim(() -> own("n2"));
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("withdrawn");
    assertThat(next()).isEqualTo("web release BACKUP moved");
    assertThat(runner.status().getFirst().failures()).isZero();
  }

  @Test
  void aClaimThatIsLateWaitsForTheLease() throws InterruptedException {
    runner.tolerate(() -> TimeUnit.MINUTES.toNanos(1));
    runner.beforeClaim(() -> permit = false);
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("withdrawn");
    runner.beforeClaim(() -> {});
    permit = true;
    assertThat(next()).isEqualTo("web claim MASTER start");
  }

  @Test
  void aLeaseThatStaysLostReleases() throws InterruptedException {
    finish.release(100);
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");
    long lost = System.nanoTime();
    permit = false;
    assertThat(next()).isEqualTo("web release BACKUP permit-lost");
    assertThat(System.nanoTime() - lost).isGreaterThan(Delays.RECLAIM_NANOS / 2);
    permit = true;
    assertThat(next()).isEqualTo("web claim MASTER resumed");
    await().until(() -> runner.status().getFirst().successes() == 2);
  }

  @Test
  void aLeaseThatIsLostReleasesOnlyAfterTheStallGrace() throws InterruptedException {
    long graceNanos = 3 * Delays.RECLAIM_NANOS / 2;
    finish.release(100);
    runner.tolerate(() -> graceNanos);
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");

    long lost = System.nanoTime();
    permit = false;

    assertThat(next()).isEqualTo("web release BACKUP permit-lost");
    assertThat(System.nanoTime() - lost).isGreaterThan(graceNanos);
  }

  @Test
  void aSpeakerThatWasEvictedWithinTheStallGraceReleases() throws InterruptedException {
    finish.release(100);
    runner.tolerate(() -> TimeUnit.MINUTES.toNanos(1));
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");

    permit = false;
    own("n1", false);
    own("n1");

    assertThat(next()).isEqualTo("web release BACKUP permit-lost");
  }

  @Test
  void eachOfManyServicesRunsEachCommandOnceAndInOrder() throws InterruptedException {
    var owners = new TreeMap<ServiceIp, String>();
    List<String> services = new ArrayList<>();
    for (int i = 1; i <= 200; i++) {
      owners.put(ServiceIp.of("10.0.1." + i), "n1");
      services.add("{name: s%s, ips: 10.0.1.%s, %s, onStateChange: tell}".formatted(i, i, BOTH));
    }
    finish.release(800);
    runner.configure(config(services.toArray(String[]::new)));
    own(owners, true);
    await().until(() -> started.size() == 400);
    runner.stop(Duration.ofSeconds(20));

    Map<String, List<String>> byService =
        started.stream()
            .map(it -> it.split(" ", 2))
            .collect(
                Collectors.groupingBy(
                    it -> it[0], Collectors.mapping(it -> it[1], Collectors.toList())));
    assertThat(byService).hasSize(200);
    assertThat(Set.copyOf(byService.values()))
        .containsExactly(
            List.of(
                "claim MASTER start",
                "state MASTER start",
                "release STOP stop",
                "state STOP stop"));
  }

  @Test
  void aRenamedServiceRunsNothing() throws InterruptedException {
    finish.release(100);
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");

    runner.configure(config(web(BOTH).replace("web", "api")));

    assertThat(started.poll(300, TimeUnit.MILLISECONDS)).isNull();
    own("n2");
    assertThat(next()).isEqualTo("api release BACKUP moved");
  }

  @Test
  void aServiceThatTakesOverAnIpClaimsOnlyAfterTheOldOneHasReleased() throws InterruptedException {
    finish.release();
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");
    runner.configure(
        config(web(BOTH).replace("web", "api").replace("10.0.0.80", "10.0.0.80, 10.0.0.81")));
    assertThat(next()).isEqualTo("web release BACKUP not-configured");
    assertThat(started.poll(300, TimeUnit.MILLISECONDS)).isNull();
    finish.release();
    assertThat(next()).isEqualTo("api claim MASTER start");
    assertThat(runner.status()).extracting(ApplicationStatus.Command::service).containsOnly("api");
  }

  @Test
  void aStopKillsAHungClaimAndStillReleases() throws InterruptedException {
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");
    runner.stop(Duration.ofSeconds(1));
    assertThat(started).containsExactly("killed", "web release STOP stop", "killed");
  }

  @Test
  void aRestartReleasesNothing() throws InterruptedException {
    finish.release(100);
    runner.configure(config(web(BOTH)));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");

    runner.expectRestart();
    runner.stop(Duration.ofSeconds(10));

    assertThat(started).isEmpty();
  }

  @Test
  void aRestartReleasesAServiceWhoseRouteHasOneOwner() throws InterruptedException {
    finish.release(100);
    String routed = web(BOTH + ", announce: [bgp], bgp: {ownerOnly: true}");
    runner.configure(
        with("bgp: {localAs: 65001, peers: [{address: 10.0.0.254, as: 65000}]}", routed));
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");

    runner.expectRestart();
    runner.stop(Duration.ofSeconds(10));

    assertThat(started).containsExactly("web release STOP stop");
  }

  @Test
  void withAGraceAStartReleasesNothingBeforeItHasSettled() throws InterruptedException {
    finish.release(100);
    permit = false;
    runner.configure(with("restartGrace: 30s", web(BOTH)));
    own("n2", false);
    assertThat(started.poll(Delays.RECLAIM_NANOS * 3 / 2, TimeUnit.NANOSECONDS)).isNull();

    permit = true;
    own("n1");
    assertThat(next()).isEqualTo("web claim MASTER start");
  }

  private static SpeakerSettings with(String setting, String service) {
    return Configs.extended(ServiceFiles.text(service) + "\n" + setting + "\n");
  }

  private Exit execute(Invocation invocation, BooleanSupplier wanted) {
    if (!wanted.getAsBoolean()) {
      started.add("withdrawn");
      return new Exit(Exit.Kind.WITHDRAWN, "");
    }
    Map<String, String> environment = invocation.environment();
    started.add(
        Stream.of("SERVICE", "EVENT", "STATE", "REASON")
            .map(name -> environment.get("STARLING_" + name))
            .collect(Collectors.joining(" ")));
    try {
      finish.acquire();
      return new Exit(Exit.Kind.SUCCESS, "");
    } catch (InterruptedException _) {
      started.add("killed");
      return new Exit(Exit.Kind.ABORTED, "killed");
    }
  }

  private void own(String node) {
    own(node, true);
  }

  private void own(String node, boolean settled) {
    own(new TreeMap<>(Map.of(ServiceIp.of("10.0.0.80"), node)), settled);
  }

  private void own(SortedMap<ServiceIp, String> owners, boolean settled) {
    var nodes = new TreeSet<>(List.of("n1", "n2"));
    Plan plan = new Plan(nodes, List.of(), "");
    runner.ownersChanged(
        new Owners(owners, new TreeSet<>(), plan, nodes, false, Set.of()),
        settled,
        false,
        Set.of(),
        Set.of(),
        Mandate.NONE);
  }

  private @Nullable String next() throws InterruptedException {
    return started.poll(10, TimeUnit.SECONDS);
  }
}
