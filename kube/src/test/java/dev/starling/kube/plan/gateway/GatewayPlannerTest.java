package dev.starling.kube.plan.gateway;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Resolver;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.ClusterRules;
import dev.starling.kube.plan.PlanAddition;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.Surroundings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayPlannerTest {
  private static final ServiceIp IPV4 = ServiceIp.of("10.2.0.80");
  private static final ServiceIp IPV6 = ServiceIp.of("fd02::80");
  private static final String SETTINGS =
      """
      node: n1
      bind: 10.0.0.1
      keyFile: key
      kubernetes:
        namespace: a
        pools: [{name: p, addresses: [10.2.0.80/28, 'fd02::80/124'], gateway: [10.2.0.1, 'fe80::1']}]
      """;

  @Test
  void aServiceOverridesItsPoolInEachFamily() {
    assertThat(plan("10.2.0.2").replyRouters())
        .containsOnly(entry(IPV4, ServiceIp.of("10.2.0.2")), entry(IPV6, ServiceIp.of("fe80::1")));
    assertThat(plan("none").replyRouters()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.2.0.2, router", "10.2.0.80", "10.2.0.2,10.2.0.3"})
  void aBadAnnotationLeavesThePoolsGateway(String value) {
    PlanAddition result = plan(value);
    assertThat(result.replyRouters()).containsEntry(IPV4, ServiceIp.of("10.2.0.1"));
    assertThat(result.faults()).singleElement().asString().contains("gateway is ignored");
  }

  @Test
  void theOldestServiceOfASharedIpDecides() {
    PlanAddition result = plan("10.2.0.2", "10.2.0.3");
    assertThat(result.replyRouters()).containsEntry(IPV4, ServiceIp.of("10.2.0.2"));
    assertThat(result.faults()).singleElement().asString().contains("s1", "an older Service");
  }

  /** Plans a Service for each annotation, all with the same IPs. */
  private static PlanAddition plan(String... annotations) {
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
              List.of(IPV4.text(), IPV6.text()),
              ServiceTraffic.NONE,
              0,
              ServicePods.USUAL));
    }
    var snapshot = new Snapshot(services, List.of(), new TreeMap<>(), new TreeMap<>(), null);
    var good = Objects.requireNonNull(ConfigFile.read(SETTINGS, Surroundings.named("n1")).config());
    KubernetesSection section = Objects.requireNonNull(good.kubernetes());
    var admitted = Resolver.admit(snapshot, ClusterRules.rules(section), "n1", _ -> true);
    return new GatewayPlanFeature().plan(good, snapshot, admitted.services());
  }
}
