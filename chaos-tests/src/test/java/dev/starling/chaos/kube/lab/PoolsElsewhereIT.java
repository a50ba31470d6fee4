package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.MetalLbObjects;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Speakers with only the chart's rights, whose pools are in another namespace. */
@Tag("long")
@Tag("kubernetes")
class PoolsElsewhereIT extends SpeakersCase {
  @Override
  void definePools() throws IOException {
    MetalLbObjects.define(plane.kubectl());
    plane.kubectl().run("create", "namespace", "pools");
    plane.kubectl().apply(Workload.pools("pools"));
    cluster.assign(List.of());
    String ips = String.join(",", lab.plan().serviceIps());
    cluster.annotate("service", "web", "metallb.io/loadBalancerIPs=" + ips);
  }

  /** The renamed account has none of the rights of the lab's manifests. */
  @Override
  String grantAccess() {
    List<String> flags =
        List.of(
            "--namespace=" + Installation.NAMESPACE,
            "--show-only=templates/rbac.yaml",
            "--set=nameOverride=edge,settings.kubernetes.metallbNamespace=pools");
    plane.kubectl().apply(Helm.assume(4).template(flags).output());
    return "kubeconfig: %s, ".formatted(plane.kubeconfig(Installation.NAMESPACE, "edge-speaker"));
  }

  @Override
  String moreOf(String node) {
    return ", assign: true, metallbNamespace: pools";
  }

  @Test
  void theIpsAreAssignedAnsweredForAndCounted() {
    awaitOwnerAmong(lab.plan().nodes());

    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              assertThat(plane.kubectl().run("get", "ipaddresspools", "-n", "pools", "-o", "yaml"))
                  .contains("assignedIPv4: 1");
              assertThat(cluster.statuses("web")).singleElement().asString().startsWith(owner);
            });
  }
}
