package dev.starling.speaker.apps.health;

import static dev.starling.settings.ServiceFiles.config;
import static dev.starling.settings.ServiceFiles.web;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.health.CheckResult;
import dev.starling.core.health.Reruns;
import dev.starling.settings.Configs;
import dev.starling.settings.config.health.CheckProbe;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TransferQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class HealthMonitorTest {
  private static final CheckResult DOWN = CheckResult.down("refused");
  private static final String ONE = "{tcp: 1, interval: 50ms}";
  private static final String TWO = "{tcp: 2, interval: 50ms, onFailure: exclude}";

  private final Map<Integer, TransferQueue<CheckResult>> results = new ConcurrentHashMap<>();
  private final BlockingQueue<String> posted = new LinkedBlockingQueue<>();
  private final HealthMonitor monitor =
      new HealthMonitor(test -> queue(portOf(test.probe()))::take);

  private static int portOf(CheckProbe probe) {
    return (probe instanceof CheckProbe.Http http
            ? http.endpoint()
            : ((CheckProbe.Tcp) probe).endpoint())
        .port();
  }

  @AfterEach
  void stop() throws InterruptedException {
    monitor.stop();
  }

  @Test
  void theFirstHealthWaitsForThePlanAndForEveryCheck() throws InterruptedException {
    monitor.configure(config(web("checks: [" + ONE + ", " + TWO + "]")));
    give(1, CheckResult.PASSED, CheckResult.PASSED);
    connect();
    assertThat(posted).isEmpty();
    give(2, CheckResult.PASSED);
    assertThat(next()).isEqualTo("web HEALTHY");
    give(1, DOWN);
    assertThat(next()).isEqualTo("web DEMOTED");
    give(2, DOWN);
    assertThat(next()).isEqualTo("web EXCLUDED");
    assertThat(monitor.status().getLast())
        .extracting(it -> it.state(), it -> it.lastError().reveal(), it -> it.passes())
        .containsExactly("failing", "refused", 1L);
  }

  @Test
  void aReloadKeepsStateAndANewCheckCountsOnlyOnceItHasRun() throws InterruptedException {
    connect();
    monitor.configure(config(web("checks: " + ONE)));
    give(1, CheckResult.PASSED);
    assertThat(next()).isEqualTo("web HEALTHY");
    monitor.configure(config(web("checks: [" + ONE + ", " + TWO + "]")));
    assertThat(posted).isEmpty();
    assertThat(monitor.status()).extracting(each -> each.passes()).containsExactly(1L, 0L);
    give(2, DOWN);
    assertThat(next()).isEqualTo("web EXCLUDED");
    monitor.configure(config(web("checks: " + ONE)));
    assertThat(next()).isEqualTo("web HEALTHY");
  }

  @Test
  void aFailureIsReportedOnlyOnANodeThatMayOwnTheService() throws InterruptedException {
    connect();
    monitor.configure(
        Configs.extended(
            """
            node: n1
            keyFile: key
            peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
            services: [%s]
            """
                .formatted(web("nodes: [n2], checks: " + ONE))));
    give(1, DOWN);
    assertThat(next()).isEqualTo("web DEMOTED");
    assertThat(monitor.status()).isEmpty();

    monitor.configure(config(web("checks: " + ONE)));
    assertThat(monitor.status()).extracting(it -> it.state()).containsExactly("failing");
  }

  @Test
  void theRoleIsUnknownOnlyWhileNothingElseExcludesTheNode() throws InterruptedException {
    connect();
    String role = "{http: 'http://:1/primary', interval: 50ms, role: true}";
    monitor.configure(config(web("checks: [" + role + ", " + TWO + "]")));
    give(1, CheckResult.REPLICA);
    assertThat(next()).isEqualTo("web EXCLUDED");
    give(1, DOWN);
    assertThat(next()).isEqualTo("web EXCLUDED?");
    give(2, DOWN);
    assertThat(next()).isEqualTo("web EXCLUDED");
  }

  @Test
  void aResumeNeedsAPassThatIsNewerThanItself() throws InterruptedException {
    connect();
    monitor.configure(config(web("checks: [{tcp: 1, interval: 1h, name: a, rise: 1}]")));
    give(1, CheckResult.PASSED);
    assertThat(next()).isEqualTo("web HEALTHY");
    long since = System.nanoTime();

    assertThat(monitor.notPassedSince("web", since)).containsExactly("a (no new pass)");
    give(1, DOWN);
    assertThat(next()).isEqualTo("web DEMOTED");
    assertThat(monitor.notPassedSince("web", since)).containsExactly("a (failing)");
    give(1, CheckResult.PASSED);
    assertThat(next()).isEqualTo("web HEALTHY");
    assertThat(monitor.notPassedSince("web", since)).isEmpty();
  }

  @Test
  void aHungCheckDelaysNoneOfManyOthers() throws InterruptedException {
    connect();
    monitor.configure(
        config(
            IntStream.rangeClosed(1, 200)
                .mapToObj(i -> "{name: s%s, ips: 10.0.1.%s, checks: {tcp: %s}}".formatted(i, i, i))
                .toArray(String[]::new)));
    await()
        .until(
            () ->
                results.values().stream().filter(TransferQueue::hasWaitingConsumer).count() == 200);
    give(200, DOWN);
    assertThat(next()).isEqualTo("s200 DEMOTED");
  }

  @Test
  void manyHungChecksHoldFewThreadsOfTheSystem() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    var hung =
        new HealthMonitor(
            test ->
                () -> {
                  threads.add(Thread.currentThread());
                  return queue(portOf(test.probe())).take();
                });
    hung.configure(
        config(
            IntStream.rangeClosed(1, 200)
                .mapToObj(i -> "{name: s%s, ips: 10.0.1.%s, checks: {tcp: %s}}".formatted(i, i, i))
                .toArray(String[]::new)));
    try {
      await().until(() -> threads.size() == 200);
      assertThat(threads)
          .filteredOn(thread -> !thread.isVirtual())
          .hasSizeLessThanOrEqualTo(CheckThreads.PLATFORM_THREADS);
    } finally {
      hung.configure(config(web("address: owner")));
    }
  }

  @Test
  void servicesShareTheRunsOfEqualChecks() throws InterruptedException {
    connect();
    monitor.configure(
        config(web("checks: " + ONE), "{name: x, ips: 10.0.0.9, checks: " + ONE + "}"));
    give(1, DOWN);
    assertThat(new String[] {next(), next()}).containsExactlyInAnyOrder("web DEMOTED", "x DEMOTED");
  }

  @Test
  void aRequestRunsTheNamedCheckAtOnceAndEndsAfterItsHealth() throws InterruptedException {
    connect();
    monitor.configure(
        config(web("checks: [{tcp: 1, interval: 1h, name: a}, {tcp: 2, interval: 1h, name: b}]")));
    give(1, CheckResult.PASSED);
    give(2, CheckResult.PASSED);
    assertThat(next()).isEqualTo("web HEALTHY");

    monitor.rerun(new Effect.RunChecks(1, "web", Reruns.bit("a"), 0, false));
    give(1, DOWN);
    assertThat(next()).isEqualTo("web DEMOTED");
    assertThat(next()).isEqualTo(new Event.ChecksRan(1, true).toString());

    monitor.rerun(new Effect.RunChecks(2, "gone", -1, -1, false));
    assertThat(next()).isEqualTo(new Event.ChecksRan(2, false).toString());
    assertThat(monitor.status())
        .extracting(it -> it.passes() + it.failures())
        .containsExactly(2L, 1L);
  }

  @Test
  void standbyChecksAreReportedTogetherAndLeaveTheHealthAlone() throws InterruptedException {
    connect();
    monitor.configure(
        config(web("onClaim: [a], checks: [%s, %s]".formatted(standby(1), standby(2)))));
    give(1, CheckResult.PASSED, CheckResult.PASSED);
    assertThat(posted).isEmpty();
    give(2, CheckResult.PASSED);
    assertThat(next()).isEqualTo(standbyChecked(true));
    give(1, DOWN);
    assertThat(next()).isEqualTo(standbyChecked(false));

    assertThat(monitor.isHealthy("web")).isTrue();
    assertThat(monitor.status()).allMatch(it -> it.good() && !it.isFailing());
    assertThat(monitor.status().getFirst().state()).isEqualTo("no-standby");

    give(1, CheckResult.PASSED);
    assertThat(next()).isEqualTo(standbyChecked(true));
    assertThat(posted).isEmpty();
  }

  @Test
  void theHealthWaitsForNoStandbyCheckAndOneThatReturnsIsReportedAgain()
      throws InterruptedException {
    connect();
    var both = config(web("onClaim: [a], checks: [%s, %s]".formatted(ONE, standby(2))));
    monitor.configure(both);
    give(1, CheckResult.PASSED);
    assertThat(next()).isEqualTo("web HEALTHY");
    give(2, DOWN);
    assertThat(next()).isEqualTo(standbyChecked(false));

    monitor.configure(config(web("onClaim: [a], checks: " + ONE)));
    monitor.configure(config(web("onClaim: [a], checks: [%s, %s]".formatted(ONE, standby(3)))));
    give(3, DOWN);
    assertThat(next()).isEqualTo(standbyChecked(false));
  }

  @Test
  void aResumeWaitsForNoStandbyCheck() throws InterruptedException {
    connect();
    monitor.configure(config(web("onClaim: [a], checks: " + standby(1))));
    give(1, DOWN);
    assertThat(next()).isEqualTo(standbyChecked(false));

    assertThat(monitor.notPassedSince("web", System.nanoTime())).isEmpty();
  }

  private static String standby(int port) {
    return "{tcp: %s, interval: 50ms, when: standby}".formatted(port);
  }

  private static String standbyChecked(boolean passing) {
    return new Event.PrimaryReported(new PrimaryReport.StandbyChecked("web", passing)).toString();
  }

  private void connect() {
    monitor.postTo(
        event ->
            posted.add(
                event instanceof Event.HealthChanged result
                    ? result.service() + " " + result.health() + (result.roleUnknown() ? "?" : "")
                    : event.toString()));
  }

  private TransferQueue<CheckResult> queue(int port) {
    return results.computeIfAbsent(port, _ -> new LinkedTransferQueue<>());
  }

  private void give(int port, CheckResult... each) throws InterruptedException {
    for (CheckResult result : each) {
      assertThat(queue(port).tryTransfer(result, 10, TimeUnit.SECONDS)).isTrue();
    }
  }

  private @Nullable String next() throws InterruptedException {
    return posted.poll(10, TimeUnit.SECONDS);
  }
}
