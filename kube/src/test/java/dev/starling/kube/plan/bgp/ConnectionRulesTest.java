package dev.starling.kube.plan.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.plan.ConnectionPlanner;
import dev.starling.kube.watch.readers.SliceReader;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of n1, for Services that only routers reach. */
class ConnectionRulesTest {
  private static final String IP = "198.51.100.1";
  private static final String SHARED = "'metallb.io/allow-shared-ip':'k'";
  private static final String DRAIN = SHARED + ",'starling.dev/connections-drain':";
  private static final String LOCAL = "'externalTrafficPolicy':'Local'";

  private final BgpCluster cluster = new BgpCluster();

  @Test
  void theOldestValueCountsForASharedIp() {
    add("a", SHARED, "");
    add("b", DRAIN + "'PT1M'", "");
    add("c", DRAIN + "'PT2M','starling.dev/connections-reset':'false'", "");

    assertThat(rule()).isEqualTo(ConnectionRule.of("app/a app/b app/c", Duration.ofMinutes(1)));
    assertThat(plan().faults())
        .singleElement()
        .asString()
        .startsWith("SERVICE app/c")
        .containsOnlyOnce("the older Service app/b");
  }

  @Test
  void aUniqueIpIsResetButNeverDrained() {
    add("b", SHARED + ",'starling.dev/policy':'unique'", "");
    assertThat(rule()).isEqualTo(ConnectionRule.of("app/b", Duration.ZERO).withReset(true));
    assertThat(plan().faults()).isEmpty();

    add("a", DRAIN + "'PT1M'", "");
    assertThat(rule().drains()).isFalse();
    assertThat(plan().faults()).singleElement().asString().contains("app/a", "policy unique");
  }

  @ParameterizedTest
  @CsvSource({
    "n1, true, false, true",
    "n1, true, true, true",
    "n1, false, true, true",
    "n1, false, false, true",
    "n2, true, true, false"
  })
  void aLocalServiceDrainsWhileItHasAPodEvenIfThatIsMarked(
      String node, boolean serving, boolean terminating, boolean hasBackend) {
    add("a", "", LOCAL);
    slice(endpoint(node, serving, terminating));

    assertThat(rule().hasBackend()).isEqualTo(hasBackend);
    assertThat(cluster.routed(node, "a").ineligible().equals("noEndpoints")).isEqualTo(!serving);
  }

  @Test
  void aTerminatingPodBesideAReadyOneChangesNoSnapshot() {
    slice(endpoint("n1", true, false));
    var before = cluster.snapshot();
    slice(endpoint("n1", false, true), endpoint("n1", true, false));

    assertThat(cluster.snapshot()).isEqualTo(before);
  }

  private static String endpoint(String node, boolean serving, boolean terminating) {
    return "{'nodeName':'%s','conditions':{'ready':%s,'serving':%s,'terminating':%s}}"
        .formatted(node, serving && !terminating, serving, terminating);
  }

  private void slice(String... endpoints) {
    String json =
        "{'metadata':{'namespace':'app','name':'s','labels':{'kubernetes.io/service-name':'a'}},"
            + "'endpoints':"
            + List.of(endpoints)
            + "}";
    cluster.endpoints.put("a", BgpCluster.read(new SliceReader(), json));
  }

  private void add(String name, String annotations, String spec) {
    cluster.put(BgpKind.ADVERTISEMENT, "all", "");
    cluster.service(name, "'annotations':{" + annotations + "}", spec, IP, "2001:db8:1::1");
  }

  private ConnectionRule rule() {
    return Objects.requireNonNull(plan().rules().get(ServiceIp.parse(IP)));
  }

  private ConnectionPlanner.Result plan() {
    return new ConnectionPlanner(
            new ConnectionPlanner.Setting<>(Duration.ofMinutes(5), (it, _) -> Duration.parse(it)),
            new ConnectionPlanner.Setting<>(true, (it, _) -> Boolean.valueOf(it)))
        .plan(cluster.snapshot(), cluster.plan().admitted(), List.of(), "n1");
  }
}
