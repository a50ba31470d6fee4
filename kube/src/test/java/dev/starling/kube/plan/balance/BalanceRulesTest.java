package dev.starling.kube.plan.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.ConnectionPlanner;
import dev.starling.kube.plan.ConnectionPlanner.Setting;
import dev.starling.kube.plan.DemotionPlanner;
import dev.starling.kube.plan.ProxyWaits;
import dev.starling.kube.plan.bgp.BgpCluster;
import dev.starling.kube.plan.bgp.BgpPlanner;
import dev.starling.kube.watch.cache.codec.CacheContent;
import dev.starling.kube.watch.cache.codec.SnapshotCodec;
import dev.starling.kube.watch.readers.CountedSlice;
import dev.starling.kube.watch.readers.SliceReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From the objects of the API to the balance of n1. */
class BalanceRulesTest {
  private static final ServiceIp V4 = ServiceIp.of("198.51.100.1");
  private static final ServiceIp V6 = ServiceIp.of("2001:db8:1::1");
  private static final String ON = ",'starling.dev/balance':'true'";
  private static final String HTTP = "'ports':[{'port':80}]";
  private static final String DNS = "'ports':[{'port':53,'protocol':'UDP'}]";
  private static final String LOCAL = "'externalTrafficPolicy':'Local','healthCheckNodePort':1,";

  private final BgpCluster cluster = new BgpCluster();
  private final Map<ObjectName, KubeService> uncounted = new HashMap<>();
  private final ProxyWaits proxy = new ProxyWaits();
  private final BalanceWaits waits = new BalanceWaits("n1");
  private boolean byDefault;
  private boolean cordoned;
  private Duration drain = Duration.ZERO;
  private long nowNanos;

  @BeforeEach
  void advertise() {
    cluster.onLayer2("");
  }

  @Test
  void aNodeWeighsItsReadyPodsOfEachFamilyOnce() {
    add("a", ON, LOCAL + HTTP);
    String terminating =
        "{'nodeName':'n3','addresses':['9'],'conditions':{'ready':true,'terminating':true}}";
    String unready = "{'nodeName':'n1','addresses':['8'],'conditions':{'ready':false}}";
    slices(
        "a",
        slice("a", "IPv4", pod("n1", 1), pod("n2", 2), pod("n2", 3), terminating, unready),
        slice("a", "IPv4", pod("n2", 3), pod("n2", 4)),
        slice("a", "IPv6", pod("n2", 5)),
        slice("a", "FQDN", pod("n1", 6)));

    assertThat(weights(V4)).containsExactly(Map.of("n1", 1, "n2", 3));
    assertThat(weights(V6)).containsExactly(Map.of("n2", 1));
    assertThat(rule(V4).drain()).isEqualTo(Balance.DRAIN);
  }

  @Test
  void onePodOnEachNodeAddsNothingToTheService() {
    add("a", ON, LOCAL + HTTP);
    pods("a", "n1", "n3");

    assertThat(cluster.services).isEqualTo(uncounted);
    assertThat(weights(V6)).containsExactly(Map.of("n1", 1, "n3", 1));
  }

  @Test
  void aWeightHasALimit() {
    add("a", ON, LOCAL + HTTP);
    pods("a", Stream.generate(() -> "n2").limit(Balance.WEIGHT_MAX + 1).toArray(String[]::new));

    assertThat(weights(V4)).containsExactly(Map.of("n2", Balance.WEIGHT_MAX));
  }

  @ParameterizedTest
  @CsvSource({
    "Local, , false, false",
    "Local, , true, true",
    "Local, false, true, false",
    "Local, true, false, true",
    "Cluster, , true, false",
    "Cluster, true, false, true"
  })
  void theDefaultCoversOnlyLocalServices(String policy, String value, boolean all, boolean is) {
    byDefault = all;
    String annotation = value == null ? "" : ",'starling.dev/balance':'" + value + "'";
    add("a", annotation, "'externalTrafficPolicy':'" + policy + "'," + HTTP);

    assertThat(plan().rules()).hasSize(is ? 2 : 0);
    assertThat(BalancePlanner.isNeeded(cluster.snapshot(), byDefault))
        .isEqualTo(is || value != null);
  }

  @Test
  void aClusterServiceHasEqualWeightsAndKeepsItsDrainAndLeavesSctpToTheOwner() {
    drain = Duration.ofSeconds(7);
    add("a", ON, "'ports':[{'port':1,'protocol':'SCTP'},{'port':2,'protocol':'UDP'},{'port':3}]");

    var ports = List.of(new Balance.Port(true, 2), new Balance.Port(false, 3));
    var balance = new Balance(List.of(new Balance.Group("app/a", ports, false, 1, Map.of())));
    assertThat(rule(V4))
        .isEqualTo(
            new ConnectionRule(
                "app/a", drain, /* reset= */ false, /* hasBackend= */ true, balance));
  }

  @ParameterizedTest
  @CsvSource({
    "None, flow, false, 0",
    "None, client, true, 0",
    "ClientIP, , true, 0",
    "ClientIP, flow, true, 1"
  })
  void affinityOrTheAnnotationSelectsTheHash(String affinity, String hash, boolean by, int faults) {
    String annotation = hash == null ? "" : ",'starling.dev/balance-hash':'" + hash + "'";
    add("a", ON + annotation, "'sessionAffinity':'" + affinity + "'," + HTTP);

    assertThat(balance(V4).groups().getFirst().byClient()).isEqualTo(by);
    assertThat(plan().faults()).hasSize(faults);
  }

  @Test
  void anObstacleIgnoresTheAnnotationAndSkipsTheDefaultSilently() {
    String many =
        IntStream.rangeClosed(1, 1_001)
            .mapToObj(it -> "{'port':" + it + "}")
            .collect(Collectors.joining(",", "'ports':[", "]"));
    expectRefusal(",'starling.dev/policy':'unique'", HTTP, "policy unique");
    expectRefusal(",'starling.dev/connections-drain':'PT0S'", HTTP, "turns off the drain");
    expectRefusal("", "'ports':[{'port':1,'protocol':'SCTP'}]", "no TCP or UDP port");
    expectRefusal("", many, "more than 1000 ports");
  }

  private void expectRefusal(String annotation, String ports, String reason) {
    byDefault = true;
    add("a", annotation, LOCAL + ports);
    assertThat(plan()).isEqualTo(ConnectionPlanner.Result.NONE);

    add("a", ON + annotation, LOCAL + ports);
    assertThat(plan().rules()).isEmpty();
    assertThat(plan().faults()).singleElement().asString().contains("balance is ignored", reason);
  }

  @Test
  void sharersKeepTheirOwnNodesAndTheElectionStaysAsItIs() {
    add("a", ON, LOCAL + HTTP);
    add("b", ON, LOCAL + DNS);
    add("c", "", "'ports':[{'port':22}]");
    add("d", ON, "'ports':[{'port':80},{'port':443}]");
    pods("a", "n1", "n2");
    pods("b", "n2", "n3", "n3");

    assertThat(balance(V4).shared()).isTrue();
    assertThat(balance(V4).groups())
        .map(it -> it.ports().stream().map(Balance.Port::text).toList())
        .containsExactly(List.of("tcp/80"), List.of("udp/53"), List.of("tcp/443"));
    assertThat(weights(V4))
        .containsExactly(
            Map.of("n1", 1, "n2", 1), Map.of("n2", 1, "n3", 2), Map.of("n1", 1, "n2", 1, "n3", 1));
    var election = cluster.plan().planned().plan().services().getFirst().eligibility();
    assertThat(Stream.of("n1", "n2", "n3").filter(it -> election.of(it) != null))
        .containsExactly("n2");
  }

  @Test
  void aSharerGivesNoWeightToANodeThatMayNotAnnounceIt() {
    cluster.onLayer2("'nodeSelectors':[{'matchLabels':{'rack':'a'}}]");
    add("a", ON, LOCAL + HTTP);
    add("b", ON, DNS);
    pods("a", "n2", "n3");

    assertThat(weights(V4)).containsExactly(Map.of("n2", 1), Map.of("n1", 1, "n2", 1));
  }

  @Test
  void aNodeWithholdsItsWeightUntilItsProxyHasThePodAndWhileItIsCordoned() {
    add("a", ON, LOCAL + HTTP);
    pods("a", "n2");
    assertThat(weights(V4)).containsExactly(Map.of("n2", 1));

    pods("a", "n1", "n2");
    assertThat(weights(V4)).containsExactly(Map.of("n2", 1));
    proxy.answered(1, ProxyWaits.Answer.READY, BalanceWaits.DELAY_NANOS);
    assertThat(weights(V4)).containsExactly(Map.of("n1", 1, "n2", 1));

    cordoned = true;
    assertThat(weights(V4)).containsExactly(Map.of("n2", 1));
  }

  @Test
  void aPeerThatAlreadyServesASharedIpGetsTheFlowsOfAnotherSharerAfterADelay() {
    add("a", ON, LOCAL + HTTP);
    add("b", ON, LOCAL + DNS);
    pods("a", "n2", "n3");
    pods("b", "n2");
    assertThat(weights(V4).getLast()).containsOnlyKeys("n2");
    assertThat(waits.remainingNanos()).isZero();

    pods("b", "n2", "n3");
    assertThat(weights(V4).getLast()).containsOnlyKeys("n2");
    nowNanos += waits.remainingNanos();
    assertThat(weights(V4).getLast()).containsOnlyKeys("n2", "n3");

    pods("b", "n2");
    assertThat(weights(V4).getLast()).containsOnlyKeys("n2");
    pods("b", "n3");
    assertThat(weights(V4).getLast()).as("no other node is left").containsOnlyKeys("n3");
  }

  @Test
  void theCacheFileKeepsThePortsTheAffinityAndTheCounts() throws IOException {
    add("a", ON, LOCAL + "'sessionAffinity':'ClientIP'," + DNS);
    pods("a", "n1", "n2", "n2");
    Snapshot snapshot = cluster.snapshot();
    var file = new ByteArrayOutputStream();
    SnapshotCodec.write(snapshot, file, Integer.MAX_VALUE);

    assertThat(
            SnapshotCodec.decode(() -> new ByteArrayInputStream(file.toByteArray()), file.size()))
        .isInstanceOfSatisfying(
            CacheContent.Good.class,
            it -> assertThat(it.snapshot().services()).isEqualTo(snapshot.services()));
  }

  private void add(String name, String annotations, String spec) {
    String metadata = "'annotations':{'metallb.io/allow-shared-ip':'k'" + annotations + "}";
    cluster.service(name, metadata, spec, V4.text(), V6.text());
    var key = new ObjectName("app", name);
    uncounted.put(key, cluster.services.get(key));
  }

  private void pods(String name, String... nodes) {
    String[] pods =
        IntStream.range(0, nodes.length).mapToObj(i -> pod(nodes[i], i)).toArray(String[]::new);
    slices(name, slice(name, "IPv4", pods), slice(name, "IPv6", pods));
  }

  private static String pod(String node, int number) {
    return "{'nodeName':'"
        + node
        + "','addresses':['PREFIX"
        + number / 256
        + "."
        + number % 256
        + "']}";
  }

  @Test
  void endpointsOutsideThePodNetworkAreKnown() {
    cluster.node("n1", "", "'addresses':[{'type':'InternalIP','address':'192.0.2.1'}]");
    assertThat(
            Stream.of(
                "{'nodeName':'n1','addresses':['192.0.2.1']}",
                "{'addresses':['192.0.2.99']}",
                "{'nodeName':'n1','addresses':['10.0.0.1']}"))
        .map(endpoint -> slice("web", "IPv4", endpoint).isOnHosts(cluster.nodes))
        .containsExactly(true, true, false);
  }

  private static CountedSlice slice(String service, String type, String... pods) {
    String json =
        """
        {'metadata':{'namespace':'app','name':'s','labels':{'kubernetes.io/service-name':'%s'}},
         'endpoints':%s,'addressType':'%s'}
        """
            .formatted(service, List.of(pods), type)
            .replace("PREFIX", type.equals("IPv6") ? "fd00::10.0." : "10.0.");
    return BgpCluster.read(SliceReader.counting(), json);
  }

  private void slices(String name, CountedSlice... slices) {
    cluster.endpoints.keySet().removeIf(it -> it.startsWith(name));
    for (int i = 0; i < slices.length; i++) {
      cluster.endpoints.put(name + i, slices[i].endpoints());
    }
    var key = new ObjectName("app", name);
    KubeService service = Objects.requireNonNull(uncounted.get(key));
    cluster.services.put(key, CountedSlice.withCounts(service, List.of(slices)));
  }

  private List<Map<String, Integer>> weights(ServiceIp ip) {
    return balance(ip).groups().stream().map(BalanceRulesTest::positiveWeights).toList();
  }

  private static Map<String, Integer> positiveWeights(Balance.Group group) {
    Map<String, Integer> weights = new TreeMap<>();
    Stream.of("n1", "n2", "n3")
        .filter(node -> group.weightOf(node) > 0)
        .forEach(node -> weights.put(node, group.weightOf(node)));
    return weights;
  }

  private Balance balance(ServiceIp ip) {
    return Objects.requireNonNull(Balance.of(rule(ip)));
  }

  private ConnectionRule rule(ServiceIp ip) {
    DemotionPlanner.plan(
        cluster.snapshot(), cluster.plan().planned(), "n1", _ -> true, proxy, nowNanos);
    return Objects.requireNonNull(
        waits.apply(plan().rules(), _ -> cordoned, proxy, nowNanos).get(ip));
  }

  private ConnectionPlanner.Result plan() {
    BgpPlanner.Result result = cluster.plan();
    var balancer = new BalancePlanner(byDefault, cluster.snapshot(), result.planned().verdicts());
    return planner().plan(cluster.snapshot(), result.admitted(), List.of(balancer), "n1");
  }

  private ConnectionPlanner planner() {
    return new ConnectionPlanner(
        new Setting<>(drain, (it, _) -> Duration.parse(it)),
        new Setting<>(false, (it, _) -> Boolean.valueOf(it)));
  }
}
