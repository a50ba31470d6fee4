package dev.starling.migrate.kubernetes;

import dev.starling.kube.client.json.JsonTree;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A container of a DaemonSet, a Deployment or a static Pod. */
record Workload(JsonTree owner, JsonTree pod, JsonTree container) {
  static Stream<Workload> allOf(JsonTree owner) {
    JsonTree pod =
        owner.text("kind").equals("Pod") ? owner.at("spec") : owner.at("spec", "template", "spec");
    return pod.items("containers").stream().map(container -> new Workload(owner, pod, container));
  }

  boolean isStatic() {
    return owner.text("kind").equals("Pod");
  }

  /** Returns the image without its tag and digest. */
  String image() {
    return container.text("image").replaceFirst("@.*", "").replaceFirst(":[^/]*$", "");
  }

  boolean declares(String variable) {
    return container.items("env").stream().anyMatch(each -> each.text("name").equals(variable));
  }

  SortedSet<String> nodes(Inventory cluster) {
    return isStatic() ? new TreeSet<>(Set.of(pod.text("nodeName"))) : cluster.nodesRunning(pod);
  }
}
