package dev.starling.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.kube.FakeApi;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.watch.store.NamespaceQuotas;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When which snapshots are handed out. */
class KubeSnapshotsIT {
  private static final String SERVICES = "/api/v1/services";
  private static final String SLICES = "/apis/discovery.k8s.io/v1/endpointslices";
  private static final String NODES = "/api/v1/nodes";
  private static final String METALLB = "/apis/metallb.io/v1beta1/namespaces/there/";
  private static final String POOLS = METALLB + "ipaddresspools";
  private static final String ADS = METALLB + "l2advertisements";
  private static final Duration LIST_LIMIT = Duration.ofMillis(FakeApi.TIMES.list());

  private final List<Snapshot> snapshots = new CopyOnWriteArrayList<>();
  private final List<Throwable> broken = new CopyOnWriteArrayList<>();
  private final FakeApi server;
  private final ApiConnection api;
  private @Nullable KubeSource source;

  KubeSnapshotsIT() throws IOException {
    server = new FakeApi();
    server.list(SERVICES, 10);
    server.list(SLICES, 10);
    server.list("/api/v1/namespaces/here/pods", 10);
    server.list(NODES, 10, node(5));
    api = new ApiConnection(new KubeAccess.Server(server.url(), null, null), FakeApi.TIMES);
  }

  private void start(Consumer<Snapshot> listener) {
    start(listener, 4);
  }

  private void start(Consumer<Snapshot> listener, int watches) {
    var settings =
        new KubeSettings("here", "there", "a=b", ModelRules.DEFAULTS.annotations(), FakeApi.TIMES);
    KubeSource made = new KubeSource(api, settings, listener, broken::add);
    source = made;
    made.start();
    await().atMost(LIST_LIMIT).until(() -> server.watched().size() >= watches);
  }

  @AfterEach
  void stop() {
    KubeSource made = source;
    if (made != null) {
      made.close();
    }
    api.close();
    server.close();
  }

  @Test
  void poolsOfMetalLbCountOnceBothKindsAreServedAndThereIsOne() {
    start(snapshots::add);
    server.list(POOLS, 70);
    await().until(() -> server.watching(POOLS) == 1);
    server.event(POOLS, "ADDED", pool(71));
    await().until(() -> objects("ipaddresspools") == 1);
    changeNode(72);
    assertThat(snapshots).noneMatch(each -> each.metalLb() != null);

    server.list(ADS, 73);
    await().until(() -> snapshots.getLast().metalLb() != null);
    server.event(POOLS, "DELETED", pool(74));
    await().until(() -> snapshots.getLast().metalLb() == null);
    assertThat(server.watching(POOLS)).isEqualTo(1);
  }

  @Test
  void whatTheListenerThrowsIsABrokenInvariant() {
    start(
        _ -> {
          throw new IllegalStateException("not as it should be");
        });

    await().until(() -> !broken.isEmpty());
    assertThat(broken.getFirst()).hasMessage("not as it should be");
  }

  @Test
  void aListenerThatTakesLongIsLeftAloneForTenTimesAsLong() throws InterruptedException {
    List<Long> begun = new CopyOnWriteArrayList<>();
    CountDownLatch never = new CountDownLatch(1);
    start(
        snapshot -> {
          begun.add(System.nanoTime());
          snapshots.add(snapshot);
          try {
            assertThat(never.await(40, TimeUnit.MILLISECONDS)).isFalse();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
    await().until(() -> snapshots.size() == 1);
    changeNode(20);
    changeNode(21);
    for (int i = 1; i < begun.size(); i++) {
      assertThat(begun.get(i) - begun.get(i - 1)).isGreaterThan(400_000_000);
    }
    assertThat(begun).hasSize(3);
  }

  @Test
  void amongTooManySlicesThoseOfLoadBalancersAreKeptAlsoOfOneThatBecomesOne() {
    server.list(SERVICES, 10, service("web", 5));
    Stream<String> others =
        IntStream.range(0, NamespaceQuotas.OBJECTS_MAX).mapToObj(i -> "other" + i);
    server.list(
        SLICES,
        10,
        Stream.concat(others, Stream.of("turned", "web"))
            .map(KubeSnapshotsIT::slice)
            .toArray(String[]::new));
    start(snapshots::add);
    await().until(() -> !snapshots.isEmpty());
    assertThat(served(snapshots.getFirst())).containsExactly("web");

    server.event(SERVICES, "ADDED", service("turned", 11));
    await()
        .atMost(LIST_LIMIT)
        .until(
            () -> {
              server.event(SLICES, "BOOKMARK", "{'metadata':{'resourceVersion':'10'}}");
              return served(snapshots.getLast()).equals(List.of("turned", "web"));
            });
  }

  @Test
  void slicesAreNotAskedForUntilTheServicesAreKnown() {
    server.answer(SERVICES, FakeApi.refusal(500, 0));
    start(snapshots::add, 2);
    await().until(() -> server.requests(SERVICES).size() > 3);
    assertThat(server.requests(SLICES)).isEmpty();

    server.answer(SERVICES, null);
    await().until(() -> !snapshots.isEmpty());
  }

  @Test
  void anotherPodOnTheSameNodeGivesASnapshotWithItsCount() {
    server.list(
        SERVICES,
        10,
        "{'metadata':{'namespace':'a','name':'web','resourceVersion':'5'},"
            + "'spec':{'type':'LoadBalancer','externalTrafficPolicy':'Local','ports':[{'port':80}]},"
            + "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}}");
    server.list(SLICES, 10, sliceWithPods(1));
    start(snapshots::add);
    await().until(() -> snapshots.size() == 1);

    server.event(SLICES, "MODIFIED", sliceWithPods(2));
    await().until(() -> snapshots.size() == 2);
    assertThat(snapshots.getLast().services().firstEntry().getValue().pods().readyIpv4())
        .isEqualTo(Map.of("n1", 2));
  }

  private static String sliceWithPods(int count) {
    List<String> pods =
        IntStream.rangeClosed(1, count)
            .mapToObj(it -> "{'nodeName':'n1','addresses':['10.0.0." + it + "']}")
            .toList();
    return ("{'metadata':{'namespace':'a','name':'web','resourceVersion':'%s',"
            + "'labels':{'kubernetes.io/service-name':'web'}},'endpoints':%s}")
        .formatted(count * 10, pods);
  }

  private static List<String> served(Snapshot snapshot) {
    return snapshot.endpoints().stream().map(slice -> slice.service().name()).toList();
  }

  private static String service(String name, long version) {
    return ("{'metadata':{'namespace':'a','name':'%s','resourceVersion':'%s'},"
            + "'spec':{'type':'LoadBalancer'}}")
        .formatted(name, version);
  }

  private static String slice(String service) {
    return ("{'metadata':{'namespace':'a','name':'%s','resourceVersion':'5',"
            + "'labels':{'kubernetes.io/service-name':'%s'}}}")
        .formatted(service, service);
  }

  private int objects(String kind) {
    KubeSource made = source;
    return made == null
        ? 0
        : made.status().kinds().stream()
            .filter(each -> each.name().equals(kind))
            .mapToInt(KindStatus::objects)
            .sum();
  }

  /** Makes a snapshot, and waits for it. */
  private void changeNode(long version) {
    String zone = Long.toString(version);
    server.event(NODES, "MODIFIED", node(version));
    await()
        .until(
            () ->
                !snapshots.isEmpty()
                    && snapshots.getLast().nodes().values().stream()
                        .anyMatch(node -> zone.equals(node.labels().get("zone"))));
  }

  private static String node(long version) {
    return "{'metadata':{'name':'n1','resourceVersion':'%s','labels':{'zone':'%s'}}}"
        .formatted(version, version);
  }

  private static String pool(long version) {
    return "{'metadata':{'name':'main','resourceVersion':'%s'},'spec':{'addresses':[]}}"
        .formatted(version);
  }
}
