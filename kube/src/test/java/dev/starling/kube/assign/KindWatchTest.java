package dev.starling.kube.assign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.ApiHealth;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test plays the reflector, so nothing connects. */
class KindWatchTest {
  private ApiConnection api;
  private KindWatch<String> watch;

  @BeforeEach
  void create() throws IOException {
    api =
        new ApiConnection(
            new KubeAccess.Server("http://127.0.0.1:1", null, null), KubeTimes.DEFAULTS);
    KubeResource<String> resource = KubeResource.all("services", "/none", _ -> null);
    watch =
        new KindWatch<>(
            resource,
            4_000,
            api,
            new ApiHealth(() -> ""),
            KubeTimes.DEFAULTS,
            new ReentrantLock(),
            () -> {});
  }

  @AfterEach
  void close() {
    api.close();
  }

  private static ApiObject<String> object(String name, int version, long bytes) {
    return new ApiObject<>(new ObjectName("shop", name), "" + version, "v" + version, bytes, null);
  }

  @Test
  void eventsAreHandedOnInOrderUntilThereAreTooMany() {
    assertThat(watch.problem()).isEqualTo(Assigner.LOADING);
    watch.replaced(List.of(), "1");
    assertThat(watch.takeNews().relisted()).isTrue();
    watch.changed(object("a", 2, 1));
    watch.deleted(object("a", 3, 1));
    watch.changed(object("a", 2, 1));
    assertThat(watch.takeNews().events()).map(KindWatch.Change::object).containsExactly("v2", null);

    IntStream.range(4, 5_000).forEach(version -> watch.changed(object("a", version, 1)));
    KindWatch.News<String> news = watch.takeNews();
    assertThat(news.relisted()).isTrue();
    assertThat(news.events()).hasSizeLessThanOrEqualTo(2_000);
    assertThat(watch.objects()).containsExactly("v4999");
  }

  @Test
  void anObjectThatFindsNoRoomIsAProblemUntilACompleteList() {
    watch.replaced(List.of(), "1");
    watch.changed(object("large", 2, 5_000));
    assertThat(watch.problem()).startsWith("some services do not fit into memory");
    watch.deleted(object("large", 3, 5_000));
    assertThat(watch.problem()).isNotEmpty();
    assertThat(watch.wantsListSoon()).isTrue();
    watch.listing();
    watch.replaced(List.of(), "4");
    assertThat(watch.problem()).isEmpty();
    assertThat(watch.wantsList()).isFalse();
  }
}
