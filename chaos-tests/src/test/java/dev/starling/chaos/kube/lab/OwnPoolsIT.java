package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that has nothing of MetalLB, with every input of a Node that is a matter of choice. */
@Tag("kubernetes")
@Tag("long")
class OwnPoolsIT extends SpeakersCase {
  @Override
  void definePools() {
    lab.plan().nodes().forEach(node -> cluster.condition(node, "Ready", "True"));
  }

  @Override
  String moreOf(String node) {
    return ", notReady: true, outOfService: true, cordoned: true"
        + ", pools: [{name: lan, addresses: %s}]".formatted(Workload.POOL);
  }

  @Test
  void theSpeakersSayWhichPoolsCountAndFailOver() {
    assertThat(lab.files().log(owner)).content().contains("those of the settings count");

    Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    Steadiness.await(lab, Expected.of(without(owner)));
    watch.oneOwner().takenOverWithoutGrace(owner);
  }

  @Test
  void aServiceThatNothingAssignsToGetsAWarning() {
    undo.add(() -> cluster.removeServices("pending"));
    cluster.addServiceToAssign("pending", "SingleStack", "{}");
    Supplier<String> events = () -> cluster.events("pending").toString();
    Patience.await(
        "a Warning",
        LIMIT.multipliedBy(3),
        () -> events.get().contains("Turn on kubernetes.assign"),
        events);
  }

  @Test
  void aNodeThatIsNotReadyOwnsNothing() {
    undo.add(() -> cluster.condition(owner, "Ready", "True"));
    cluster.condition(owner, "Ready", "False");
    awaitOwnerAmong(without(owner));
  }

  @Test
  void oneControlPlaneNodeIsHealthyAndOnlySuchNodesGiveAWarning() {
    String label = "node.kubernetes.io/exclude-from-external-load-balancers";
    undo.add(() -> cluster.label("node", "--all", label + "-"));
    cluster.label("node", owner, label + "=");
    awaitOwnerAmong(without(owner));
    Supplier<String> overview = () -> Ledger.page(lab, heir, "/api/cluster");
    Patience.await(
        "the node is excluded",
        LIMIT,
        () -> overview.get().contains("\"excluded\":true"),
        overview);
    assertThat(overview.get()).doesNotContain("node_draining", "nodes_excluded");
    assertThat(Ledger.page(lab, owner, "/api/why?q=web"))
        .contains(label)
        .doesNotContain("drain", "Remove the label");

    cluster.label("node", "--all", label + "=");
    String cause = "n1, n2 and n3 are passed over because the Node has the label " + label;
    Supplier<String> events = () -> cluster.events("web").toString();
    Patience.await("a Warning", LIMIT.multipliedBy(3), () -> events.get().contains(cause), events);
    assertThat(cluster.events("web"))
        .filteredOn(it -> it.contains(cause))
        .singleElement()
        .asString()
        .startsWith("announceFailed")
        .contains("ignoreExcludeLabel");
    assertThat(Ledger.page(lab, owner, "/api/why?q=web"))
        .contains(cause, "ignoreExcludeLabel")
        .doesNotContain("drain");
  }

  @Test
  void aNodeThatIsCordonedOwnsNothing() {
    undo.add(() -> plane.kubectl().run("uncordon", owner));
    plane.kubectl().run("cordon", owner);
    awaitOwnerAmong(without(owner));
  }

  @Test
  void aNodeThatIsOutOfServiceOwnsNothing() {
    String taint = "node.kubernetes.io/out-of-service:NoExecute";
    undo.add(() -> plane.kubectl().run("taint", "node", owner, taint + "-"));
    plane.kubectl().run("taint", "node", owner, taint);
    awaitOwnerAmong(without(owner));
  }

  @Test
  void annotationsSelectTheOwnerAndHoldBackTheFailback() {
    undo.add(() -> cluster.annotate("service", "web", "starling.dev/prefer-"));
    undo.add(() -> cluster.annotate("service", "web", "starling.dev/failback-"));
    cluster.annotate("service", "web", "starling.dev/failback=soon");
    cluster.annotate("service", "web", "starling.dev/prefer=" + heir + "," + owner);
    awaitOwnerAmong(List.of(heir));
    // The log limits such lines, and another case uses them up.
    assertThat(Ledger.page(lab, owner, "/status")).contains("\"reason\":\"FAILBACK\"");

    cluster.annotate("service", "web", "starling.dev/failback=never");
    restart(List.of(heir), Posix.SIGKILL);
    awaitOwnerAmong(List.of(owner));
  }

  /** The namespace comes before all others in a list. */
  @Test
  void aTenantWithDeepAndLargeObjectsKeepsNoSpeakerFromTheIpsOfOthers() {
    undo.add(() -> plane.kubectl().run("delete", "services", "--all", "--namespace=aaa"));
    plane.kubectl().run("create", "namespace", "aaa");
    StringBuilder objects = new StringBuilder();
    // Ever smaller, so that no gap stays in the room.
    for (int number = 0; number < 70; number++) {
      objects.append(large("s" + (100 + number), 250_000 >> (Math.max(0, number - 40) / 2)));
    }
    plane.kubectl().run(List.of("create", "-f", "-"), objects.toString());
    String patch =
        """
        {"metadata":{"managedFields":[{"manager":"m","operation":"Update","apiVersion":"v1",
         "fieldsType":"FieldsV1","fieldsV1":%s{}%s}]}}"""
            .formatted("{\"f:a\":".repeat(300), "}".repeat(300));
    String stored =
        plane
            .kubectl()
            .run(
                "patch",
                "service",
                "s169",
                "--namespace=aaa",
                "--type=merge",
                "--patch=" + patch,
                "--output=jsonpath={.metadata.managedFields}");
    assertThat(stored).contains("}".repeat(300));

    restart(List.of(owner), Posix.SIGTERM);
    Steadiness.await(lab);
    assertThat(lab.files().log(owner))
        .content()
        .contains("of the services has no room in the cache");
  }

  private static String large(String name, int bytes) {
    return """
        {"apiVersion":"v1","kind":"Service",
         "metadata":{"name":"%s","namespace":"aaa","annotations":{"starling.dev/policy":"%s"}},
         "spec":{"type":"LoadBalancer","allocateLoadBalancerNodePorts":false,"ports":[{"port":7}]}}
        """
        .formatted(name, "x".repeat(bytes));
  }
}
