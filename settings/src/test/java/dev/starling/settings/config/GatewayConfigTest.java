package dev.starling.settings.config;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Resolver;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.ClusterRules;
import dev.starling.kube.plan.GatewayPlanner;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayConfigTest {
  private static final ServiceIp IPV4 = ServiceIp.of("10.2.0.80");
  private static final ServiceIp IPV6 = ServiceIp.of("fd02::80");
  static final String SERVICE =
      "peers: [{name: n2, address: 10.0.0.2}]\nservices: [{name: a, ips: 10.2.0.80, gateway: %s}]";
  static final String POOL =
      "kubernetes: {namespace: a, pools: [{name: p,"
          + " addresses: [10.2.0.80/28, 'fd02::80/124'], gateway: %s}]}";

  private static ConfigFile.Reading parse(String yaml) {
    return ConfigFile.read(
        "node: n1\nbind: 10.0.0.1\nkeyFile: key\n" + yaml, Surroundings.named("n1"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.2.0.80            | is an IP of this service
          fd02::1              | is IPv6, but no IP of this service is
          [10.2.0.1, 10.2.0.2] | is a second IPv4 gateway
          router               | is not an IP address
          0.0.0.0              | is an unspecified address
          """)
  void aBadGatewayIsRefusedWithItsCause(String value, String cause) {

    assertThat(parse(SERVICE.formatted(value)).toString()).contains(cause);
  }

  @Test
  void aPoolMustNotContainItsGateway() {
    assertThat(parse(POOL.formatted("10.2.0.81")).toString()).contains("is an IP of this pool");
  }

  @Test
  void aServiceOverridesItsPoolInEachFamily() {
    assertThat(plan("10.2.0.2").gateways())
        .containsOnly(entry(IPV4, ServiceIp.of("10.2.0.2")), entry(IPV6, ServiceIp.of("fe80::1")));
    assertThat(plan("none").gateways()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.2.0.2, router", "10.2.0.80", "10.2.0.2,10.2.0.3"})
  void aBadAnnotationLeavesThePoolsGateway(String value) {
    GatewayPlanner.Result result = plan(value);
    assertThat(result.gateways()).containsEntry(IPV4, ServiceIp.of("10.2.0.1"));
    assertThat(result.faults()).singleElement().asString().contains("gateway is ignored");
  }

  @Test
  void theOldestServiceOfASharedIpDecides() {
    GatewayPlanner.Result result = plan("10.2.0.2", "10.2.0.3");
    assertThat(result.gateways()).containsEntry(IPV4, ServiceIp.of("10.2.0.2"));
    assertThat(result.faults()).singleElement().asString().contains("s1", "an older Service");
  }

  /** Plans a Service for each annotation, all with the same IPs. */
  private static GatewayPlanner.Result plan(String... annotations) {
    SortedMap<ObjectName, KubeService> services = new TreeMap<>();
    for (String value : annotations) {
      var name = new ObjectName("default", "s" + services.size());
      var all =
          new TreeMap<>(Map.of("starling.dev/gateway", value, "metallb.io/allow-shared-ip", "key"));
      services.put(
          name,
          new KubeService(
              name,
              "",
              "",
              "LoadBalancer",
              null,
              null,
              new TreeMap<>(),
              all,
              List.of(IPV4.text(), IPV6.text())));
    }
    var snapshot = new Snapshot(services, List.of(), new TreeMap<>(), new TreeMap<>(), null);
    var good = Objects.requireNonNull(parse(POOL.formatted("[10.2.0.1, 'fe80::1']")).config());
    KubernetesSection section = Objects.requireNonNull(good.kubernetes());
    var admitted = Resolver.admit(snapshot, ClusterRules.rules(section), "n1", _ -> true);
    return ClusterRules.gateways(section).plan(snapshot, admitted.services());
  }
}
