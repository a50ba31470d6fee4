package dev.starling.kube.pipeline;

import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Small clusters for the tests of the planner. */
public final class Snapshots {
  private Snapshots() {}

  public static Snapshot annotated(String annotation, String value) {
    return annotated("Cluster", Map.of(annotation, value));
  }

  public static Snapshot annotated(String policy, Map<String, String> annotations) {
    Snapshot plain = snapshot("192.0.2.130", "n1", "n2");
    KubeService web = plain.services().firstEntry().getValue();
    var changed =
        new KubeService(
            web.name(),
            web.uid(),
            "",
            web.type(),
            null,
            policy,
            web.labels(),
            new TreeMap<>(annotations),
            web.ingress(),
            ServiceTraffic.NONE,
            0,
            ServicePods.USUAL);
    return new Snapshot(
        Snapshot.byName(List.of(changed), KubeService::name),
        plain.endpoints(),
        plain.nodes(),
        plain.speakers(),
        null);
  }

  public static Snapshot serving(String policy, ServiceTraffic traffic, ServicePods pods) {
    Snapshot plain = annotated(policy, Map.of());
    KubeService web = plain.services().firstEntry().getValue();
    var changed =
        new KubeService(
            web.name(),
            web.uid(),
            "",
            web.type(),
            null,
            policy,
            web.labels(),
            web.annotations(),
            web.ingress(),
            traffic,
            0,
            pods);
    return new Snapshot(
        Snapshot.byName(List.of(changed), KubeService::name),
        plain.endpoints(),
        plain.nodes(),
        plain.speakers(),
        null);
  }

  static Snapshot snapshot(String ip, String... nodes) {
    List<KubeNode> all = new ArrayList<>();
    List<SpeakerPod> pods = new ArrayList<>();
    for (String node : List.of("n1", "n2")) {
      all.add(
          new KubeNode(
              node,
              new TreeMap<>(),
              new TreeMap<>(),
              new TreeMap<>(),
              new TreeSet<>(),
              false,
              List.of()));
    }
    for (String node : nodes) {
      pods.add(new SpeakerPod("pod-" + node, node, "192.0.2." + node.charAt(1), "Running"));
    }
    ObjectName name = new ObjectName("default", "web");
    var service =
        new KubeService(
            name,
            "uid",
            "",
            "LoadBalancer",
            null,
            null,
            new TreeMap<>(),
            new TreeMap<>(),
            List.of(ip),
            ServiceTraffic.NONE,
            0,
            ServicePods.USUAL);
    var endpoint = new KubeEndpoints.Endpoint("n1", true, null);
    return new Snapshot(
        Snapshot.byName(List.of(service), KubeService::name),
        List.of(new KubeEndpoints(name, List.of(endpoint))),
        Snapshot.byName(all, KubeNode::name),
        Snapshot.byName(pods, SpeakerPod::name),
        null);
  }
}
