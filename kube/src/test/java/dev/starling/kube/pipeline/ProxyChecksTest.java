package dev.starling.kube.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.starling.core.Event;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.election.ServiceIp;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.kube.watch.readers.CountedSlice;
import dev.starling.kube.watch.readers.NodeReader;
import dev.starling.kube.watch.readers.ServiceReader;
import dev.starling.kube.watch.readers.SliceReader;
import dev.starling.membership.threads.GuardedExecutor;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.PlanTargets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** From the API's objects and a service proxy on loopback to the demotions of a plan. */
@Tag("timed")
class ProxyChecksTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.130");
  private static final String READY = "{'nodeName':'n1','conditions':{'ready':true}},";
  private static final String TERMINATING =
      "{'nodeName':'n1','conditions':{'ready':false,'serving':true,'terminating':true}},";

  private final List<Event.PlanChanged> plans = new CopyOnWriteArrayList<>();
  private final List<Throwable> errors = new CopyOnWriteArrayList<>();
  private final AtomicInteger status = new AtomicInteger(503);
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicLong clock = new AtomicLong();
  private final GuardedExecutor thread = new GuardedExecutor("plan", errors::add);
  private final HttpServer proxy =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final int port = proxy.getAddress().getPort();
  private final ClusterPlanner planner =
      new ClusterPlanner(
          Configs.extended(settings("", "")),
          new PlanTargets(_ -> {}, plans::add, () -> {}),
          _ -> {},
          new NoRecords(),
          thread,
          clock::get);
  private final ProxyChecks checks =
      new ProxyChecks(
          "n1", InetAddress.getLoopbackAddress(), planner::replan, clock::get, errors::add);
  private final AtomicReference<List<CountedSlice>> slices = new AtomicReference<>(List.of());
  private final EvictionWatch evictions =
      new EvictionWatch("n1", slices::get, planner::replan, errors::add);
  private String spec = "'ports':[{'port':80}]";

  ProxyChecksTest() throws IOException {
    planner.enableDemotions(checks, evictions);
    proxy.createContext(
        "/healthz",
        exchange -> {
          exchange.sendResponseHeaders(status.get(), -1);
          exchange.close();
          requests.incrementAndGet();
        });
    proxy.start();
  }

  @AfterEach
  void close() {
    checks.close();
    evictions.close();
    thread.close();
    proxy.stop(0);
    assertThat(errors).isEmpty();
  }

  @Test
  void theNodeRanksLastUntilItsProxyHasTheNewPod() throws IOException {
    accept("", false);
    awaitDemotions(Map.of(IP, ClusterDemotion.PROXY_NOT_READY));
    accept(READY, false);
    await().until(() -> requests.get() > 1);
    assertThat(demotions()).containsEntry(IP, ClusterDemotion.PROXY_NOT_READY);

    status.set(200);
    awaitDemotions(Map.of());
    accept(TERMINATING, false);
    awaitDemotions(Map.of(IP, ClusterDemotion.PODS_TERMINATING));
  }

  @Test
  void withoutAProxyTheWaitEndsByTime() throws IOException {
    proxy.stop(0);
    accept(TERMINATING, false);
    awaitDemotions(Map.of(IP, ClusterDemotion.PODS_TERMINATING));
    accept(TERMINATING + READY, false);
    await()
        .until(
            () -> {
              clock.addAndGet(1_000_000_000L);
              return demotions().isEmpty();
            });
    assertThat(clock).hasValueGreaterThanOrEqualTo(2_000_000_000L);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          # drain | setting           | protocol | affinity | at the cordon | at the evictions
          24h | ""                  | TCP  | None     | true  | true
          24h | ""                  | UDP  | None     | false | true
          24h | ""                  | SCTP | None     | false | true
          5m  | ""                  | TCP  | None     | false | true
          24h | ""                  | TCP  | ClientIP | false | false
          0s  | ""                  | TCP  | None     | false | false
          24h | cordonedLast: false | TCP  | None     | false | false
          0s  | cordonedLast: true  | UDP  | ClientIP | true  | true
          """)
  void anIpLeavesACordonedNodeAtOnceOnlyIfNoClientNotices(
      String drain, String setting, String protocol, String affinity, boolean atOnce, boolean later)
      throws Exception {
    spec =
        "'sessionAffinity':'%s','ports':[{'port':53,'protocol':'%s'}]"
            .formatted(affinity, protocol);
    planner.configure(Configs.extended(settings("connections.drain: " + drain, setting)));
    slices.set(List.of(otherService(READY)));
    accept(READY, true);
    awaitDemotions(atOnce ? Map.of(IP, ClusterDemotion.CORDONED) : Map.of());

    // No snapshot follows, because the evicted Pod belongs to no load balancer.
    slices.set(List.of(otherService(TERMINATING)));
    await()
        .during(Duration.ofMillis(later ? 0 : 500))
        .until(() -> demotions().equals(later ? Map.of(IP, ClusterDemotion.CORDONED) : Map.of()));
  }

  private static CountedSlice otherService(String ownEndpoints) throws IOException {
    return read(
        SliceReader.counting(),
        """
        {'metadata':{'namespace':'kube-system','name':'dns-1',
                     'labels':{'kubernetes.io/service-name':'dns'}},
         'addressType':'IPv4','endpoints':[%s{'nodeName':'n2'}]}
        """
            .formatted(ownEndpoints));
  }

  private static String settings(String top, String kubernetes) {
    return """
    node: n1
    bind: 192.0.2.1
    keyFile: key
    %s
    kubernetes:
      namespace: starling-system
      pools: [{name: edge, addresses: [192.0.2.128/25]}]
      %s
    """
        .formatted(top, kubernetes);
  }

  private Map<ServiceIp, ClusterDemotion> demotions() {
    return plans.getLast().placement().demotions();
  }

  private void awaitDemotions(Map<ServiceIp, ClusterDemotion> expected) {
    await().until(() -> !plans.isEmpty() && demotions().equals(expected));
  }

  private void accept(String ownEndpoints, boolean cordoned) throws IOException {
    KubeService service =
        read(
            new ServiceReader(_ -> true),
            """
            {'metadata':{'namespace':'default','name':'web','uid':'u'},
             'spec':{'type':'LoadBalancer','externalTrafficPolicy':'Local',
                     'healthCheckNodePort':%s,%s},
             'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.130'}]}}}
            """
                .formatted(port, spec));
    var slice =
        read(
            new SliceReader(),
            """
            {'metadata':{'namespace':'default','name':'web-1',
                         'labels':{'kubernetes.io/service-name':'web'}},
             'endpoints':[%s{'nodeName':'n2'}]}
            """
                .formatted(ownEndpoints));
    planner.accept(
        new Snapshot(
            Snapshot.byName(List.of(service), KubeService::name),
            List.of(slice),
            Snapshot.byName(List.of(node("n1", cordoned), node("n2", false)), KubeNode::name),
            Snapshot.byName(
                List.of(
                    new SpeakerPod("a", "n1", "192.0.2.1", "Running"),
                    new SpeakerPod("b", "n2", "192.0.2.2", "Running")),
                SpeakerPod::name),
            null));
  }

  private static KubeNode node(String name, boolean cordoned) throws IOException {
    return read(
        new NodeReader(_ -> false),
        "{'metadata':{'name':'%s'},'spec':{'unschedulable':%s}}".formatted(name, cordoned));
  }

  private static <T> T read(ObjectReader<T> reader, String text) throws IOException {
    try (JsonParser json =
        new JsonFactory()
            .createParser(ObjectReadContext.empty(), text.replace('\'', '"').getBytes(UTF_8))) {
      json.nextToken();
      return Objects.requireNonNull(Objects.requireNonNull(reader.read(json)).kept());
    }
  }
}
