package dev.starling.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.starling.kube.CapturedLog;
import dev.starling.kube.FakeApi;
import dev.starling.kube.Names;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of one kind when its watch does not do what it should. */
class ReflectorIT {
  private static final String PATH = "/api/v1/things";
  private static final long DOUBT = 600;

  private final Names names = new Names();
  private long retryMax = 100;
  private FakeApi server;
  private ApiConnection api;
  private Reflector<String> reflector;

  @BeforeEach
  void make() throws IOException {
    server = new FakeApi();
    server.list(PATH, 100, Names.object("a", 90));
    make(60_000, 10);
  }

  private void make(long silence, long retryFirst) throws IOException {
    KubeTimes times =
        new KubeTimes(
            5_000, 30_000, 120_000, silence, 300_000, retryFirst, retryMax, 60_000, 100, DOUBT, 20);
    api = new ApiConnection(new KubeAccess.Server(server.url(), null, null), times);
    reflector =
        new Reflector<>(
            KubeResource.all("things", PATH, names), names, api, new ApiHealth(() -> ""), times);
  }

  /** Before it has begun. */
  private void remake(long silence, long retryFirst) throws IOException {
    api.close();
    make(silence, retryFirst);
  }

  private void begin() {
    reflector.start();
    await().until(() -> server.watching(PATH) == 1);
  }

  @AfterEach
  void stop() throws InterruptedException {
    reflector.close(1_000);
    api.close();
    server.close();
  }

  @Test
  void aHistoryThatWasSetBackIsNoticedOnceTheWatchIsSilent() throws IOException {
    remake(400, 10);
    begin();
    server.list(PATH, 50, Names.object("b", 40));

    await().until(() -> server.requests(FakeApi.LIST).size() > 2);
    assertThat(names.held()).containsExactly("a");
    await().until(() -> names.held().equals(List.of("b")));
    await().until(() -> server.requests("watch=true").getLast().endsWith("resourceVersion=50"));
  }

  @Test
  void aSilentWatchIsBegunAgainAtOnceWhereItWas() throws IOException {
    remake(200, 60_000);
    begin();
    await().atMost(Duration.ofSeconds(8)).until(() -> server.requests("watch=true").size() > 4);

    assertThat(server.requests(FakeApi.LIST)).hasSize(1);
    assertThat(server.requests("watch=true")).allMatch(each -> each.endsWith("=100"));
    assertThat(reflector.status().state()).isEqualTo(KindStatus.State.WATCHING);
  }

  @Test
  void bookmarksSpareAQuietKindEveryListAndEveryCheckOfTheVersion() {
    begin();
    for (int version = 101; version <= 103; version++) {
      server.event(PATH, "BOOKMARK", "{'metadata':{'resourceVersion':'" + version + "'}}");
      server.end(PATH);
      String resumed = "resourceVersion=" + version;
      await().until(() -> server.requests(resumed).size() == 1 && server.watching(PATH) == 1);
    }

    assertThat(api.requests()).containsEntry("list", 1L).containsEntry("watch", 4L);
  }

  @Test
  void eachListButTheFirstLogsItsReason() {
    try (var log = new CapturedLog(Reflector.class)) {
      begin();
      error(410);
      error(500);
      error(500);

      assertThat(log.lines())
          .containsExactly(
              "listed the things again: the last known version has expired (410)",
              "listed the things again: the watch failed 2 times in a row");
    }
  }

  @Test
  void aListenerRunsForEachChangeOfTheStateAndNotForEvents() {
    List<KindStatus.State> states = new CopyOnWriteArrayList<>();
    reflector.onStatusChange(() -> states.add(reflector.status().state()));
    begin();
    server.event(PATH, "ADDED", Names.object("b", 101));
    server.event(PATH, "ADDED", Names.object("c", 102));
    await().until(() -> names.held().contains("c"));
    assertThat(states).containsExactly(KindStatus.State.STARTING, KindStatus.State.WATCHING);

    server.answer(PATH, FakeApi.refusal(403, 0));
    server.end(PATH);
    await().until(() -> states.getLast() == KindStatus.State.LOST);
    assertThat(reflector.status().answered()).isTrue();
    server.answer(PATH, null);
    await().until(() -> states.getLast() == KindStatus.State.WATCHING);
  }

  @Test
  void aQuietWatchRecoversFromRepeatedErrorsWithoutAnEvent() {
    begin();

    error(500);
    error(500);

    await().until(() -> reflector.status().state() == KindStatus.State.WATCHING);
  }

  @Test
  void theSecondErrorInARowIsAnsweredWithAList() throws IOException {
    retryMax = 60_000;
    remake(60_000, 10);
    begin();
    error(500);
    assertThat(server.requests(FakeApi.LIST)).hasSize(1);
    assertThat(reflector.status().state()).isEqualTo(KindStatus.State.WATCHING);
    server.list(PATH, 120, Names.object("b", 110));
    error(500);
    assertThat(server.requests(FakeApi.LIST)).hasSize(2);
    assertThat(names.held()).containsExactly("b");
    assertThat(reflector.status().state()).isEqualTo(KindStatus.State.LOST);

    server.event(PATH, "ADDED", Names.object("c", 121));
    await().until(() -> reflector.status().state() == KindStatus.State.WATCHING);
    error(500);
    assertThat(server.requests(FakeApi.LIST)).hasSize(2);
    assertThat(reflector.status().state()).isEqualTo(KindStatus.State.WATCHING);
  }

  @Test
  void aVersionThatTheServerWillNotWatchFromIsGivenUp() {
    begin();
    server.answer(
        PATH,
        exchange -> {
          boolean old = exchange.getRequestURI().getQuery().endsWith("resourceVersion=100");
          if (old) {
            FakeApi.send(exchange, 400, "{\"message\":\"invalid version\"}");
          }
          return old;
        });
    server.list(PATH, 120, Names.object("b", 110));
    server.end(PATH);

    await().until(() -> names.held().equals(List.of("b")));
    await().until(() -> server.watching(PATH) == 1);
    assertThat(server.requests(FakeApi.LIST)).hasSize(2);
  }

  @Test
  void aShortAbsenceOfTheServerCostsNoList() {
    begin();
    away(1);
    assertThat(server.requests(FakeApi.LIST)).hasSize(1);
    assertThat(server.requests(PATH + "?" + FakeApi.PROBE)).isNotEmpty();
    assertThat(server.requests("watch=true").getLast()).endsWith("resourceVersion=100");
  }

  @Test
  void afterALongAbsenceOfTheServerAllIsListed() {
    begin();
    away(DOUBT + 200);
    assertThat(server.requests(FakeApi.LIST).size()).isGreaterThan(1);
  }

  @Test
  void anObjectThatCannotBeReadCostsNothingButItself() {
    server.list(
        PATH, 100, Names.object("a", 90), Names.object(Names.POISON, 91), Names.object("b", 92));
    begin();
    assertThat(names.held()).containsExactly("a", "b");
    server.event(PATH, "ADDED", Names.object(Names.POISON, 101));
    server.event(PATH, "ADDED", Names.object("c", 102));

    await().until(() -> names.held().equals(List.of("a", "b", "c")));
    assertThat(server.requests("watch=true")).hasSize(1);
  }

  @Test
  void aMistakeOfWhoTakesItInIsTriedAgain() {
    begin();
    server.list(PATH, 102, Names.object("b", 90));
    server.event(PATH, "ADDED", Names.object(Names.BITTER, 101));

    await().until(() -> names.held().equals(List.of("b")));
    await().until(() -> server.requests("watch=true").size() == 2);
    assertThat(reflector.status().lastError()).contains("another mistake");
  }

  @Test
  void aListThatDoesNotEndIsGivenUp() {
    server.body(PATH, "{'metadata':{'resourceVersion':'1','continue':'x'},'items':[]}");
    reflector.start();
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> {
              String error = reflector.status().lastError();
              return error != null && error.contains("more than 2000 pages");
            });
    assertThat(reflector.status().lists()).isZero();
  }

  @Test
  void aListThatIsWishedForIsTriedOnceBetweenTwoWatches() {
    begin();
    names.wishForLists();
    server.list(PATH, 50, Names.object("doubted", 40));
    server.end(PATH);
    await().until(() -> server.requests("watch=true").size() == 2 && server.watching(PATH) == 1);
    assertThat(names.held()).containsExactly("a");

    server.list(PATH, 120, Names.object("b", 110));
    server.end(PATH);
    await().until(() -> names.held().equals(List.of("b")));
  }

  @Test
  void aWatchIsEndedForAListThatIsUrgentButNotAtOnce() {
    long before = System.nanoTime();
    begin();
    names.wishForLists();
    names.urge();
    server.list(PATH, 120, Names.object("b", 110));
    await().until(this::hasListedAfterAnEvent);
    assertThat(Duration.ofNanos(System.nanoTime() - before).toMillis())
        .isGreaterThanOrEqualTo(DOUBT);
  }

  @Test
  void noWatchIsEndedForAMereWish() {
    begin();
    names.wishForLists();
    server.list(PATH, 120, Names.object("b", 110));
    await().during(Duration.ofMillis(3 * DOUBT)).until(() -> !hasListedAfterAnEvent());
  }

  private boolean hasListedAfterAnEvent() {
    server.event(PATH, "MODIFIED", Names.object("a", 101));
    return names.held().contains("b");
  }

  /** Ends the watch with an error, and waits for the next. */
  private void error(int code) {
    int before = server.requests("watch=true").size();
    server.event(PATH, "ERROR", "{'kind':'Status','code':" + code + ",'message':'no'}");
    await()
        .until(() -> server.requests("watch=true").size() > before && server.watching(PATH) == 1);
  }

  /** Answers nothing for a while. */
  private void away(long millis) {
    server.answer(PATH, ReflectorIT::hangUp);
    server.end(PATH);
    await().until(() -> reflector.status().state() == KindStatus.State.LOST);
    await().pollDelay(Duration.ofMillis(millis)).until(() -> true);
    server.answer(PATH, null);
    await().until(() -> server.watching(PATH) == 1);
  }

  private static boolean hangUp(HttpExchange exchange) {
    exchange.close();
    return true;
  }
}
