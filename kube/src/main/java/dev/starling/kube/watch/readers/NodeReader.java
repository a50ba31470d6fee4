package dev.starling.kube.watch.readers;

import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.KubeNode;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads Nodes. Their labels, conditions, taints and annotations decide which of them may announce
 * an IP, and whether one is drained.
 *
 * <p>A kubelet rewrites its Node's status regularly, with new heartbeat times. This reader drops
 * those, so the result stays equal. Otherwise each heartbeat of each node would make every speaker
 * plan all IPs again. {@code ObjectReadersTest.aNodeIsReadWithoutItsHeartbeats} shows that. For one
 * thread.
 */
public final class NodeReader implements ObjectReader<KubeNode> {
  private static final Set<String> CONDITIONS = Set.of("Ready", "NetworkUnavailable");
  private static final Set<String> IP_TYPES = Set.of(KubeNode.INTERNAL_IP, KubeNode.EXTERNAL_IP);

  private final Binder<Node> binder;

  private record Node(Metadata metadata, Spec spec, Status status) {}

  private record Spec(boolean unschedulable, List<Taint> taints) {}

  private record Taint(@Nullable String key) {}

  private record Status(List<Condition> conditions, List<Address> addresses) {}

  private record Condition(String type, String status) {}

  private record Address(String type, String address) {}

  /** A reader that keeps the annotations whose name is wanted. */
  public NodeReader(Predicate<String> annotationWanted) {
    binder = MetadataReader.whole(annotationWanted, new Interner<>()).binder(Node.class);
  }

  @Override
  public @Nullable ApiObject<KubeNode> read(JsonParser json) throws IOException {
    Node node = binder.read(json);
    Metadata metadata = node.metadata;
    SortedSet<String> taints = new TreeSet<>();
    node.spec.taints.stream()
        .map(Taint::key)
        .filter(Objects::nonNull)
        .forEach(key -> taints.add(key));
    SortedMap<String, String> conditions = new TreeMap<>();
    node.status.conditions.stream()
        .filter(it -> CONDITIONS.contains(it.type))
        .forEach(it -> conditions.put(it.type, it.status));
    var kept =
        new KubeNode(
            metadata.name().name(),
            metadata.labels(),
            metadata.annotations(),
            conditions,
            taints,
            node.spec.unschedulable,
            node.status.addresses.stream()
                .filter(it -> IP_TYPES.contains(it.type))
                .limit(Limits.ADDRESSES_OF_NODE)
                .map(it -> new KubeNode.Address(it.type, it.address))
                .toList());
    return metadata.with(kept, metadata.bytes() + Weight.of(taints) + Weight.of(conditions));
  }
}
