package dev.starling.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.kube.FakeApi;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.watch.cache.BgpCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BgpSourceIT {
  private static final KubeTimes TIMES =
      new KubeTimes(5_000, 30_000, 120_000, 75_000, 60_000, 10, 50, 1_000, 50, 60_000, 1);
  private static final String PEERS = "/apis/metallb.io/v1beta2/namespaces/lb/bgppeers";
  private static final String ADS = "/apis/metallb.io/v1beta1/namespaces/lb/bgpadvertisements";
  private static final String SECRETS = "/api/v1/namespaces/lb/secrets";
  private static final ObjectName MD5 = new ObjectName("lb", "md5");

  private final List<BgpObjects> seen = new CopyOnWriteArrayList<>();
  private FakeApi server;
  private ApiConnection api;
  private BgpSource source;

  @BeforeEach
  void connect() throws IOException {
    server = new FakeApi();
    api = new ApiConnection(new KubeAccess.Server(server.url(), null, null), TIMES);
    source = new BgpSource(api, TIMES, "lb", "n1", BgpObjects.NONE, seen::add);
    server.list(PEERS, 5, object("tor", 5, "'spec':{'password':'inline'}"));
  }

  @AfterEach
  void stop() {
    source.close();
    api.close();
    server.close();
  }

  private static String object(String name, int version, String rest) {
    return "{'metadata':{'namespace':'lb','name':'%s','resourceVersion':'%s'},%s}"
        .formatted(name, version, rest);
  }

  private void start(BgpObjects cached) {
    source.close();
    seen.clear();
    source = new BgpSource(api, TIMES, "lb", "n1", cached, seen::add);
    source.start();
    await().until(() -> !seen.isEmpty());
  }

  @Test
  void aKindWithoutRightsOrCrdHoldsNoOtherBack() {
    server.answer(ADS, FakeApi.refusal(403, 0));
    start(BgpObjects.NONE);
    assertThat(seen.getFirst().of(BgpKind.PEER)).extracting(BgpObject::name).containsExactly("tor");
    assertThat(seen.getFirst().errors()).containsOnlyKeys("bgpadvertisements");
    await().until(() -> source.status().getLast().state() == KindStatus.State.ABSENT);
    server.list(ADS, 6, object("all", 6, "'spec':{}"));
    server.answer(ADS, null);
    await().until(() -> seen.getLast().of(BgpKind.ADVERTISEMENT).size() == 1);
    assertThat(seen.getLast().errors()).isEmpty();
    assertThat(server.requests("secrets")).isEmpty();
  }

  @Test
  void aSecretIsWatchedByNameOnlyWhileItIsNeeded() {
    String key = MD5.secretKey();
    start(BgpObjects.NONE);
    source.needSecrets(Set.of(MD5));
    await()
        .until(
            () ->
                List.of().equals(seen.getLast().known().get(key)) && server.watching(SECRETS) == 1);
    server.event(SECRETS, "ADDED", object("md5", 7, "'data':{'n1':'b25l','n2':'dHdv'}"));
    await().until(() -> !List.of().equals(seen.getLast().known().get(key)));
    assertThat(seen.getLast().known().get(key))
        .singleElement()
        .extracting(it -> it.spec())
        .isEqualTo(Map.of(BgpObject.NODE_PASSWORD, "one"));
    assertThat(server.requests("secrets")).allMatch(it -> it.contains("md5"));
    source.needSecrets(Set.of());
    await().until(() -> !seen.getLast().known().containsKey(key));
  }

  @Test
  void theCacheStandsInForEachKindUntilTheServerAnswers(@TempDir Path folder) throws IOException {
    start(BgpObjects.NONE);
    BgpObjects before = seen.getLast();
    Path file = folder.resolve("last.json.bgp");
    try (var cache = new BgpCache(folder.resolve("last.json"), 1)) {
      assertThat(cache.load()).isEqualTo(BgpObjects.NONE);
      cache.offer(before);
      await().until(() -> Files.exists(file));
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      server.answer(PEERS, FakeApi.refusal(503, 0));
      start(cache.load());
      assertThat(seen).containsExactly(before);
      server.list(PEERS, 9);
      server.answer(PEERS, null);
      await().until(() -> seen.getLast().of(BgpKind.PEER).isEmpty());
      Files.writeString(file, Files.readString(file).replace("inline", "online"));
      assertThat(cache.load()).isEqualTo(BgpObjects.NONE);
    }
  }
}
