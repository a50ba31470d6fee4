package dev.starling.chaos.kube.bench;

import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.FrameReader;
import dev.starling.chaos.observe.RawPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Creates Services, and records when each has an IP and when that IP is first announced. */
@SuppressWarnings("InlineFormatString")
final class Services implements AutoCloseable {
  /** The addresses that the products assign. */
  static final String POOL = "10.78.0.1-10.78.255.254";

  private static final String PATH = "/api/v1/namespaces/default/services";
  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String SERVICE =
      """
      {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "%s"},
       "spec": {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": false,
                "ports": [{"port": 7777, "protocol": "UDP"}]},
       "status": {"loadBalancer": {"ingress": [%s]}}}""";
  private static final String SLICE =
      """
      {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
       "metadata": {"name": "%1$s", "labels": {"kubernetes.io/service-name": "%1$s"}},
       "ports": [{"port": 7777, "protocol": "UDP"}],
       "endpoints": [{"addresses": ["10.244.1.2"], "nodeName": "n1",
                      "conditions": {"ready": true, "serving": true}}]}""";

  /** Milliseconds from before the first request until all Services had reached each stage. */
  record Times(double created, double assigned, double announced) {}

  private record Assignment(String ip, long nanos) {}

  private final ApiClient api;
  private final List<String> nodes;
  private final Map<String, Assignment> assignments = new ConcurrentHashMap<>();
  private final Map<String, Long> announcements = new ConcurrentHashMap<>();
  private final RawPort port;
  private volatile @Nullable IOException watchFailure;
  private int count;

  Services(ApiClient api, Namespace client, List<String> nodes) {
    this.api = api;
    this.nodes = nodes;
    api.watch(PATH, this::changed, failure -> watchFailure = failure);
    port = new RawPort(client, "inbound and arp and ether broadcast", this::captured);
  }

  /** Creates a ready endpoint for each of {@code number} further Services, and names these. */
  List<String> prepare(int number) {
    List<String> names = IntStream.range(count, count + number).mapToObj(n -> "web-" + n).toList();
    count += number;
    send(names, name -> new ApiClient.Request("POST", SLICES, SLICE.formatted(name)));
    return names;
  }

  /**
   * Creates prepared Services at once, and waits until all are announced.
   *
   * @param assign whether this class writes their IPs, for a product that does not
   */
  Times create(List<String> names, boolean assign) {
    long begin = System.nanoTime();
    send(names, name -> new ApiClient.Request("POST", PATH, SERVICE.formatted(name, "")));
    long created = System.nanoTime();
    if (assign) {
      send(names, Services::status);
    }
    long assigned = awaitLast(names, "assigned", name -> assignment(name).map(Assignment::nanos));
    long announced =
        awaitLast(
            names, "announced", name -> assignment(name).map(it -> announcements.get(it.ip())));
    if (assignments.values().stream().map(Assignment::ip).distinct().count() < assignments.size()) {
      throw new LabException("two Services have the same IP");
    }
    if (port.lost() > 0) {
      throw new LabException("the capture has lost " + port.lost() + " frames");
    }
    return new Times(
        Millis.between(begin, created),
        Millis.between(begin, assigned),
        Millis.between(begin, announced));
  }

  @Override
  public void close() {
    port.close();
  }

  private void send(List<String> names, Function<String, ApiClient.Request> request) {
    api.send(names.stream().map(request).toList());
  }

  private static ApiClient.Request status(String name) {
    int number = 1 + Integer.parseInt(name.substring(name.indexOf('-') + 1));
    String ingress = "{\"ip\": \"10.78." + number / 256 + "." + number % 256 + "\"}";
    return new ApiClient.Request(
        "PUT", PATH + "/" + name + "/status", SERVICE.formatted(name, ingress));
  }

  private Optional<Assignment> assignment(String name) {
    return Optional.ofNullable(assignments.get(name));
  }

  private long awaitLast(List<String> names, String stage, Function<String, Optional<Long>> time) {
    Patience.await(
        names.size() + " Services are " + stage,
        LIMIT,
        () -> {
          IOException failure = watchFailure;
          if (failure != null) {
            throw new LabException("the watch of the Services has ended", failure);
          }
          return names.stream().map(time).allMatch(Optional::isPresent);
        },
        () -> names.stream().map(time).filter(Optional::isPresent).count() + " are");
    return Collections.max(names.stream().map(time).flatMap(Optional::stream).toList());
  }

  private void changed(JsonNode service) {
    String ip = service.at("/status/loadBalancer/ingress/0/ip").asString();
    if (!ip.isEmpty()) {
      assignments.putIfAbsent(
          service.at("/metadata/name").asString(), new Assignment(ip, System.nanoTime()));
    }
  }

  /** Both products elect the same owner. A frame of another node does not count. */
  private void captured(byte[] bytes, long nanos) {
    FrameReader.read(bytes, nanos)
        .filter(frame -> frame.gratuitous() && !announcements.containsKey(frame.ip()))
        .filter(frame -> frame.mac().equals(Plan.macOf(Plan.order(nodes, frame.ip()).getFirst())))
        .ifPresent(frame -> announcements.put(frame.ip(), nanos));
  }
}
