package dev.starling.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.CapturedLog;
import dev.starling.kube.FakeApi;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag("timed")
class BgpCheckTest {
  private static final String PATH = "/apis/metallb.io/v1beta1/namespaces/lb/bgpadvertisements";
  private static final KubeTimes TIMES =
      new KubeTimes(5_000, 5_000, 20_000, 60_000, 300_000, 10, 10, 20, 100, 800, 20);

  private FakeApi server;

  @BeforeEach
  void start() throws IOException {
    server = new FakeApi();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void anAdvertisementIsWarnedOfOnceTheServerAnswers() throws IOException {
    String list = "{\"metadata\":{\"resourceVersion\":\"7\"},\"items\":[{\"spec\":{}}]}";
    server.answer(
        PATH,
        exchange -> {
          boolean ready = server.requests(PATH).size() > 2;
          FakeApi.send(exchange, ready ? 200 : 503, ready ? list : "{}");
          return true;
        });
    assertThat(check()).singleElement().asString().startsWith("namespace lb has BGPAdvertisements");
    assertThat(server.requests(PATH)).hasSize(3);
  }

  @Test
  void noCrdNoPermissionAndNoAdvertisementCostOneRequestEachAndNoLine() throws IOException {
    assertThat(check()).isEmpty();
    server.list(PATH, 7);
    assertThat(check()).isEmpty();
    server.answer(PATH, FakeApi.refusal(403, 0));
    assertThat(check()).isEmpty();
    assertThat(server.requests(PATH)).hasSize(3);
  }

  @Test
  void anAdvertisementThatIsCreatedLaterIsFoundOnDemand() throws IOException {
    var items = new AtomicReference<>("");
    server.answer(
        PATH,
        exchange -> {
          FakeApi.send(
              exchange,
              200,
              "{\"metadata\":{\"resourceVersion\":\"7\"},\"items\":[" + items.get() + "]}");
          return true;
        });
    try (var api = new ApiConnection(new KubeAccess.Server(server.url(), null, null), TIMES);
        var check = new BgpCheck(api, "lb", TIMES)) {
      long now = System.nanoTime();
      check.refresh(now);
      assertThat(check.foundNone()).as("before an answer").isFalse();
      check.run();
      items.set("{}");
      assertThat(check.foundNone()).isTrue();
      while (check.foundNone() && !Thread.currentThread().isInterrupted()) {
        check.refresh(now);
        LockSupport.parkNanos(1_000_000);
      }
      check.refresh(now + 60_000_000_000L);
      assertThat(check.foundNone()).isFalse();
      assertThat(server.requests(PATH)).hasSize(2);
    }
  }

  private List<String> check() throws IOException {
    try (var log = new CapturedLog(BgpCheck.class);
        var api = new ApiConnection(new KubeAccess.Server(server.url(), null, null), TIMES);
        var check = new BgpCheck(api, "lb", TIMES)) {
      check.run();
      return log.lines();
    }
  }
}
