package dev.starling.chaos.kube.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.differential.Observed.Assignment;
import dev.starling.chaos.kube.differential.PoolDraft.Range;
import dev.starling.chaos.kube.differential.ServiceDraft.Annotation;
import dev.starling.chaos.netns.Patience;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The API server of one allocator, as a user sees it.
 *
 * <p>A step that changes no IP gives no sign that it was seen. So one more Service, in a pool of
 * its own, serves as a barrier: it requests another IP after the step, and waits for it.
 */
final class Side implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(1);

  /** A speaker's times, but a busy machine gets a minute for the TLS handshake. */
  static final KubeTimes TIMES =
      new KubeTimes(
          60_000, 60_000, 120_000, 75_000, 300_000, 100, 5_000, 60_000, 30_000, 60_000, 20);

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BARRIER = "barrier";
  private static final List<String> COUNTERS =
      List.of("assignedIPv4", "assignedIPv6", "availableIPv4", "availableIPv6");

  private final ApiConnection api;
  private final String managedClass;
  private Map<String, Map<String, Object>> written = Map.of();
  private World world = World.EMPTY;
  private int barrierPoolEnd = 1;
  private int barrierIp;

  /** Creates the namespaces and the barrier; {@code managedClass} is empty for none. */
  Side(ControlPlane plane, String managedClass) throws IOException {
    this.api = new ApiConnection(new KubeAccess.Kubeconfig(plane.kubeconfig()), TIMES);
    this.managedClass = managedClass;
    write(World.EMPTY);
  }

  boolean hasClass() {
    return !managedClass.isEmpty();
  }

  /** Writes the objects that differ from the last world's. */
  void write(World next) {
    world = next;
    var objects = next.with(barrierPool()).with(barrierService()).objects(managedClass);
    Write.between(written, objects).forEach(this::send);
    written = objects;
  }

  /** Waits until the allocator has seen every write of a Service. */
  void awaitServices() {
    barrierIp = barrierIp == 0 ? 1 : 0;
    awaitBarrier();
  }

  /** The same for pools too. The changed pool makes the allocator review every Service. */
  void awaitPoolsAndServices() {
    barrierIp = ++barrierPoolEnd;
    awaitBarrier();
  }

  /** Changes the barrier's pool, upon which Starling writes the pools' status without a delay. */
  void touchPools() {
    barrierPoolEnd++;
    write(world);
  }

  private void awaitBarrier() {
    write(world);
    String path = barrierService().path();
    Patience.await(
        "the barrier has " + address(barrierIp),
        LIMIT,
        () -> assignment(get(path)).ips().equals(List.of(address(barrierIp))),
        () -> get(path).toString());
  }

  private PoolDraft barrierPool() {
    List<Range> range = List.of(Range.of(address(0), address(barrierPoolEnd)));
    return new PoolDraft(BARRIER, range, List.of(), false, false, null);
  }

  private ServiceDraft barrierService() {
    return new ServiceDraft(
        BARRIER,
        "red",
        ServiceDraft.Kind.MANAGED,
        new ServiceDraft.Stack(ServiceDraft.SINGLE, false),
        "none",
        new ServiceDraft.Request(Annotation.NONE, Annotation.NONE, address(barrierIp)),
        new ServiceDraft.Sharing(Annotation.NONE, "TCP", 1, false, ""));
  }

  private static String address(int number) {
    return "10.200." + number / 256 + "." + number % 256;
  }

  /** Reads the assignments of the history's Services. */
  SortedMap<String, Assignment> assignments() {
    SortedMap<String, Assignment> all = new TreeMap<>();
    get("/api/v1/services").path("items").forEach(each -> all.put(name(each), assignment(each)));
    all.keySet().retainAll(world.services().keySet());
    return all;
  }

  /** Reads the status of the history's pools; a counter that is absent reads as -1. */
  SortedMap<String, List<Long>> poolStatus() {
    SortedMap<String, List<Long>> all = new TreeMap<>();
    for (JsonNode pool : get(PoolDraft.PATH).path("items")) {
      Stream<Long> counters = COUNTERS.stream().map(n -> pool.path("status").path(n).asLong(-1));
      all.put(name(pool), counters.toList());
    }
    all.remove(BARRIER);
    return all;
  }

  private static String name(JsonNode object) {
    return object.at("/metadata/name").asString();
  }

  private static Assignment assignment(JsonNode service) {
    return new Assignment(
        service.at("/status/loadBalancer").findValuesAsString("ip"),
        service.at("/metadata/annotations/metallb.io~1ip-allocated-from-pool").asString());
  }

  private JsonNode get(String path) {
    return send(new Write("GET", path, Map.of()));
  }

  private JsonNode send(Write write) {
    HttpRequest.Builder request = api.http().newHttpRequestBuilder().uri(api.uri(write.path()));
    request.timeout(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    if (!write.method().equals("GET")) {
      String type = write.method().equals("PATCH") ? "merge-patch+json" : "json";
      String body = JSON.writeValueAsString(write.body());
      request.method(write.method(), "application/" + type, body);
    }
    HttpResponse<String> response = api.http().sendAsync(request.build(), String.class).join();
    assertThat(response.isSuccessful()).as("%s: %s", write, response.body()).isTrue();
    return JSON.readTree(response.body());
  }

  @Override
  public void close() {
    api.close();
  }
}
