package dev.starling.kube.plan;

import static dev.starling.core.ownership.placement.ClusterDemotion.CORDONED;
import static dev.starling.core.ownership.placement.ClusterDemotion.PODS_TERMINATING;
import static dev.starling.core.ownership.placement.ClusterDemotion.PROXY_NOT_READY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeEndpoints.Endpoint;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.NodeRules;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.OwnPool;
import dev.starling.kube.model.Resolver;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.kube.plan.ProxyWaits.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DemotionPlannerTest {
  private static final int PORT = 30_100;
  private static final ServiceIp V4 = ServiceIp.of("192.0.2.100");
  private static final ServiceIp V6 = ServiceIp.of("2001:db8::100");
  private static final Endpoint ELSEWHERE = new Endpoint("n2", true, true);
  private static final Endpoint READY = new Endpoint("n1", true, true);
  private static final Endpoint TERMINATING = new Endpoint("n1", false, true);
  private static final ModelRules RULES =
      new ModelRules(
          "",
          NodeRules.DEFAULTS,
          "starling.dev/policy",
          List.of(
              new OwnPool(
                  "p",
                  List.of("192.0.2.64/26", "192.0.2.128/25", "2001:db8::/112"),
                  List.of(),
                  false)));

  private final ProxyWaits waits = new ProxyWaits();
  private final List<KubeService> services =
      new ArrayList<>(List.of(service("web", "Local", V4, V6)));
  private Predicate<ServiceIp> leavesCordon = _ -> true;
  private boolean cordoned;

  @Test
  void aReadyPodInTheFirstPlanNeedsNoWaitSoThatARestartMovesNothing() {
    assertThat(plan(READY, ELSEWHERE)).isEmpty();
    assertThat(waits.ports()).isEmpty();
  }

  @Test
  void onlyTerminatingPodsDemoteAllIpsOfTheService() {
    assertThat(plan(TERMINATING, READY)).isEmpty();
    assertThat(plan(TERMINATING, ELSEWHERE)).isEqualTo(both(PODS_TERMINATING));
  }

  @Test
  void podsDoNotCountUnderThePolicyCluster() {
    services.set(0, service("web", "Cluster", V4, V6));
    assertThat(plan(TERMINATING, ELSEWHERE)).isEmpty();
  }

  @Test
  void aNewPodCountsOnceTheProxyForwardsToIt() {
    assertThat(plan(ELSEWHERE)).isEqualTo(both(PROXY_NOT_READY));
    assertThat(waits.ports()).isEmpty();
    assertThat(plan(READY, ELSEWHERE)).isEqualTo(both(PROXY_NOT_READY));
    assertThat(waits.ports()).containsExactly(PORT);

    assertThat(waits.answered(PORT, Answer.NOT_READY, ProxyWaits.UNANSWERED_NANOS)).isFalse();
    assertThat(waits.answered(PORT + 1, Answer.READY, ProxyWaits.UNANSWERED_NANOS)).isFalse();
    assertThat(plan(READY, ELSEWHERE)).isEqualTo(both(PROXY_NOT_READY));
    assertThat(waits.answered(PORT, Answer.READY, ProxyWaits.UNANSWERED_NANOS)).isTrue();
    assertThat(plan(READY, ELSEWHERE)).isEmpty();
    assertThat(waits.ports()).isEmpty();
  }

  @Test
  void aDualStackServiceWaitsForBothFamilies() {
    plan(ELSEWHERE);
    plan(READY, ELSEWHERE);
    assertThat(waits.addresses(PORT))
        .containsExactly(ServiceIp.of("192.0.2.1"), ServiceIp.of("2001:db8:1::1"));
    long shortest = ProxyWaits.DUAL_STACK_NANOS;
    assertThat(waits.answered(PORT, Answer.READY, shortest - 1)).isFalse();
    assertThat(waits.answered(PORT, Answer.READY.and(Answer.NOT_READY), shortest)).isFalse();
    assertThat(waits.answered(PORT, Answer.NOT_READY.and(Answer.READY), shortest)).isFalse();
    assertThat(Answer.NONE.and(Answer.READY)).isEqualTo(Answer.READY);
    assertThat(waits.answered(PORT, Answer.READY.and(Answer.NONE), shortest)).isTrue();
  }

  @Test
  void aServiceOfOneFamilyIsAskedInThatFamilyAndWaitsNoLonger() {
    services.set(0, service("web", "Local", V6));
    plan(ELSEWHERE);
    plan(READY, ELSEWHERE);
    assertThat(waits.addresses(PORT)).containsExactly(ServiceIp.of("2001:db8:1::1"));
    assertThat(waits.answered(PORT, Answer.READY, 0)).isTrue();
  }

  @Test
  void theWaitEndsSoonWithoutAnAnswerAndLaterAfterRefusals() {
    for (Answer answer : List.of(Answer.NONE, Answer.NOT_READY)) {
      long limit = answer == Answer.NONE ? ProxyWaits.UNANSWERED_NANOS : ProxyWaits.REFUSED_NANOS;
      plan(ELSEWHERE);
      plan(READY, ELSEWHERE);
      assertThat(waits.answered(PORT, answer, limit - 1)).isFalse();
      assertThat(waits.answered(PORT, answer, limit)).isTrue();
      assertThat(plan(READY, ELSEWHERE)).isEmpty();
    }
  }

  @Test
  void aReplacementOnTheSameNodeKeepsTheLighterDemotionWhileItWaits() {
    plan(TERMINATING);
    assertThat(plan(TERMINATING, READY)).isEqualTo(both(PODS_TERMINATING));
  }

  @Test
  void theWaitEndsWithThePodOrTheService() {
    plan(ELSEWHERE);
    plan(READY, ELSEWHERE);
    plan(ELSEWHERE);
    assertThat(waits.ports()).isEmpty();
    plan(READY, ELSEWHERE);
    services.clear();
    assertThat(plan()).isEmpty();
    assertThat(waits.ports()).isEmpty();
  }

  @Test
  void aCordonDemotesTheIpsThatShouldLeaveAndWeighsLessThanTerminatingPods() {
    cordoned = true;
    leavesCordon = V4::equals;
    services.add(service("other", "Cluster", ServiceIp.of("192.0.2.101")));
    assertThat(plan(READY)).isEqualTo(both(CORDONED));
    assertThat(plan(TERMINATING)).isEqualTo(both(PODS_TERMINATING));
  }

  @Test
  void aNodeWithoutPodsDeclaresALimitedNumberOfServicesAndAllThatWait() {
    for (int i = 0; i < DemotionPlanner.IN_ADVANCE_MAX + 5; i++) {
      services.add(service("s" + i, "Local", ServiceIp.of("192.0.2." + (130 + i))));
    }
    assertThat(plan(ELSEWHERE)).hasSize(DemotionPlanner.IN_ADVANCE_MAX);
    assertThat(plan(READY, ELSEWHERE)).hasSize(services.size() + 1);
  }

  private static Map<ServiceIp, ClusterDemotion> both(ClusterDemotion demotion) {
    return Map.of(V4, demotion, V6, demotion);
  }

  private Map<ServiceIp, ClusterDemotion> plan(Endpoint... endpoints) {
    var snapshot =
        new Snapshot(
            Snapshot.byName(services, KubeService::name),
            services.stream().map(it -> new KubeEndpoints(it.name(), List.of(endpoints))).toList(),
            Snapshot.byName(List.of(node("n1", cordoned), node("n2", false)), KubeNode::name),
            Snapshot.byName(
                List.of(
                    new SpeakerPod("a", "n1", "192.0.2.1", "Running"),
                    new SpeakerPod("b", "n2", "192.0.2.2", "Running")),
                SpeakerPod::name),
            null);
    Planned planned =
        Planner.plan(Resolver.resolve(snapshot, RULES, "n1"), new Self("n1", 4, false));
    return DemotionPlanner.plan(snapshot, planned, "n1", leavesCordon, waits, 0);
  }

  private static KubeNode node(String name, boolean cordoned) {
    var none = new TreeMap<String, String>();
    List<KubeNode.Address> addresses =
        Stream.of("192.0.2.", "198.51.100.", "2001:db8:1::")
            .map(prefix -> new KubeNode.Address(KubeNode.INTERNAL_IP, prefix + name.substring(1)))
            .toList();
    return new KubeNode(name, none, none, none, new TreeSet<>(), cordoned, addresses);
  }

  private static KubeService service(String name, String policy, ServiceIp... ips) {
    return new KubeService(
        new ObjectName("default", name),
        "uid-" + name,
        "",
        "LoadBalancer",
        null,
        policy,
        new TreeMap<>(),
        new TreeMap<>(),
        List.of(ips).stream().map(ServiceIp::text).toList(),
        ServiceTraffic.NONE,
        PORT,
        ServicePods.USUAL);
  }
}
