package dev.starling.kube.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.kube.FakeApi;
import dev.starling.kube.Names;
import dev.starling.kube.TcpRelay;
import dev.starling.kube.watch.ApiHealth;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.Listing;
import dev.starling.kube.watch.Reflector;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A dead connection is left quickly, and a slow server is waited for. */
class ConnectionMonitorIT {
  private static final String THINGS = "/api/v1/things";
  private static final String OTHERS = "/api/v1/others";
  private static final String LIVEZ = "/livez";
  private static final ConnectionMonitor.Times PINGS =
      new ConnectionMonitor.Times(100, 500, 10_000);

  private final Names names = new Names();
  private final List<Reflector<String>> reflectors = new ArrayList<>();
  private FakeApi server;
  private TcpRelay relay;
  private ApiConnection api;

  @BeforeEach
  void start() throws IOException {
    server = new FakeApi();
    server.list(THINGS, 100, Names.object("a", 90));
    server.list(OTHERS, 100);
    relay = new TcpRelay("127.0.0.1", URI.create(server.url()).getPort());
    var access = new KubeAccess.Server("http://127.0.0.1:" + relay.port(), null, null);
    api = new ApiConnection(access, KubeTimes.DEFAULTS, PINGS);
  }

  @AfterEach
  void stop() throws InterruptedException, IOException {
    for (Reflector<String> reflector : reflectors) {
      reflector.close(1_000);
    }
    api.close();
    relay.close();
    server.close();
  }

  @Test
  void allWatchesMoveToANewConnectionAndNeedNoList() {
    Reflector<String> things = watch(THINGS, names);
    Reflector<String> others = watch(OTHERS, new Names());
    await().until(() -> server.watching(THINGS) == 1 && server.watching(OTHERS) == 1);
    int pings = server.requests(LIVEZ).size();
    await().until(() -> server.requests(LIVEZ).size() > pings + 1);
    relay.blackHoleExisting();

    await().until(() -> things.status().watches() == 2 && others.status().watches() == 2);
    assertThat(things.status().lastError()).isEqualTo("no response to a ping for 500 ms");
    assertThat(server.requests(FakeApi.LIST)).hasSize(2);
    await().until(() -> server.watching(THINGS) == 2);
    server.event(THINGS, "ADDED", Names.object("b", 101));
    await().until(() -> names.held().contains("b"));
  }

  @Test
  void aWatchIsNotReportedAsHealthyWhileNothingAnswers() {
    Reflector<String> things = watch(THINGS, names);
    await().until(() -> things.status().state() == KindStatus.State.WATCHING);
    relay.blackHoleAll();
    await().until(() -> things.status().state() == KindStatus.State.LOST);
    int before = relay.accepted();
    await().until(() -> relay.accepted() > before + 2);
    assertThat(things.status().state()).isEqualTo(KindStatus.State.LOST);

    relay.forwardNew();
    await().until(() -> things.status().state() == KindStatus.State.WATCHING);
    await().alias("the dead connections are closed").until(() -> relay.open() <= 3);
  }

  @Test
  void aListenerLearnsOfResponsesAndOfALostWatchWithoutPolling() {
    Reflector<String> things = watch(THINGS, names);
    await().until(() -> things.status().state() == KindStatus.State.WATCHING);
    Set<KindStatus.State> states = ConcurrentHashMap.newKeySet();
    Set<OptionalLong> responses = ConcurrentHashMap.newKeySet();
    api.onActivity(
        () -> {
          states.add(things.status().state());
          responses.add(api.heardNanos());
        });

    await().until(() -> responses.size() > 2);
    relay.blackHoleAll();
    await().until(() -> states.contains(KindStatus.State.LOST));
  }

  @Test
  void aListOnADeadConnectionIsRepeatedOnANewOne() {
    AtomicBoolean first = new AtomicBoolean(true);
    server.answer(
        THINGS,
        _ -> {
          if (first.getAndSet(false)) {
            await().until(() -> server.requests(LIVEZ).size() > 1);
            relay.blackHoleExisting();
          }
          return false;
        });
    watch(THINGS, names);
    await().until(() -> names.held().contains("a"));
    assertThat(server.requests(FakeApi.LIST)).hasSize(2);
  }

  @Test
  void aServerThatIsSlowEvenWithPingsFinishesItsListAndKeepsItsWatch() {
    server.answer(LIVEZ, server.delay(Duration.ofMillis(900)));
    server.answer(THINGS, server.delay(Duration.ofSeconds(2)));
    Reflector<String> things = watch(THINGS, names);
    await().until(() -> names.held().contains("a"));
    server.answer(THINGS, null);
    assertThat(server.requests(FakeApi.LIST)).hasSize(1);

    await().until(() -> things.status().state() == KindStatus.State.WATCHING);
    int pings = server.requests(LIVEZ).size();
    await().until(() -> server.requests(LIVEZ).size() > pings + 1);
    assertThat(things.status().watches()).isEqualTo(1);
    assertThat(things.status().lastError()).isNull();
  }

  @Test
  void aRefusedPingIsASignOfLifeAndPingsKeepTheirRate() {
    server.answer(LIVEZ, FakeApi.refusal(403, 0));
    long begin = System.nanoTime();
    Reflector<String> things = watch(THINGS, names);
    watch(OTHERS, new Names());
    await().until(() -> server.requests(LIVEZ).size() > 8);

    long pings = api.requests().getOrDefault("ping", 0L);
    long millis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
    assertThat(pings).isBetween(9L, millis / PINGS.interval());
    assertThat(things.status().watches()).isEqualTo(1);
    assertThat(things.status().lastError()).isNull();
  }

  @Test
  void aListMayWaitAndPauseForLongerThanAWriteMay() throws IOException {
    var times = new KubeTimes(200, 200, 20_000, 60_000, 300_000, 10, 100, 60_000, 100, 800, 20);
    server.answer(
        THINGS,
        exchange -> {
          FakeApi.Answer wait = server.delay(Duration.ofMillis(600));
          wait.answer(exchange);
          exchange.sendResponseHeaders(200, 0);
          FakeApi.write(exchange, "{'metadata':{'resourceVersion':'7'},'items':[");
          wait.answer(exchange);
          FakeApi.write(exchange, Names.object("a", 5) + "]}");
          return true;
        });
    try (var direct = new ApiConnection(new KubeAccess.Server(server.url(), null, null), times)) {
      var listing =
          new Listing<>(KubeResource.all("things", THINGS, names), names, names, direct, times);
      assertThat(listing.all().objects()).hasSize(1);
    }
  }

  @Test
  void theDefaultsOutlastTheServersQueueAndFindADeadConnectionWithin15Seconds() {
    assertThat(KubeTimes.DEFAULTS.answer()).as("the queue's limit").isGreaterThan(15_000);
    assertThat(KubeTimes.DEFAULTS.list()).as("the server's own limit").isGreaterThan(60_000);
    var pings = ConnectionMonitor.Times.DEFAULTS;
    assertThat(pings.interval() + pings.timeoutAfter(1_000)).isLessThan(15_000);
  }

  private Reflector<String> watch(String path, Names sink) {
    var reflector =
        new Reflector<>(
            KubeResource.all("things", path, sink),
            sink,
            api,
            new ApiHealth(() -> ""),
            new KubeTimes(
                5_000, 30_000, 120_000, 75_000, 300_000, 10, 100, 60_000, 100, 60_000, 20));
    reflectors.add(reflector);
    reflector.start();
    return reflector;
  }
}
