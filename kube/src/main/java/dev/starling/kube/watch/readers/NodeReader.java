package dev.starling.kube.watch.readers;

import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.KubeNode;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads Nodes. It drops the heartbeat times, so that a heartbeat causes no new snapshot. */
public final class NodeReader implements ObjectReader<KubeNode> {
  private final Predicate<String> annotationWanted;
  private final Interner<String> shared = new Interner<>();

  /** A reader that keeps the annotations whose name is wanted. */
  public NodeReader(Predicate<String> annotationWanted) {
    this.annotationWanted = annotationWanted;
  }

  @Override
  public @Nullable ApiObject<KubeNode> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::spec, draft::status);
    return draft.metadata.with(
        draft.kept(),
        draft.metadata.bytes() + Weight.of(draft.taints) + Weight.of(draft.conditions));
  }

  private final class Draft {
    private final Metadata metadata = Metadata.whole(annotationWanted, shared);
    private final SortedMap<String, String> conditions = new TreeMap<>();
    private final SortedSet<String> taints = new TreeSet<>();
    private boolean unschedulable;
    private List<KubeNode.Address> addresses = List.of();

    private void spec(String name, JsonParser json) throws IOException {
      switch (name) {
        case "unschedulable" -> unschedulable = Boolean.TRUE.equals(JsonStream.truth(json));
        case "taints" -> taints.addAll(JsonStream.textsOf(json, "key"));
        default -> {}
      }
    }

    private void status(String name, JsonParser json) throws IOException {
      switch (name) {
        case "conditions" -> JsonStream.list(json, this::condition);
        case "addresses" ->
            addresses =
                JsonStream.list(json, Draft::address).stream()
                    .limit(Limits.ADDRESSES_OF_NODE)
                    .toList();
        default -> {}
      }
    }

    private @Nullable String condition(JsonParser json) throws IOException {
      SortedMap<String, String> texts =
          JsonStream.map(json, field -> field.equals("type") || field.equals("status"));
      String type = texts.getOrDefault("type", "");
      if (type.equals("Ready") || type.equals("NetworkUnavailable")) {
        conditions.put(type, texts.getOrDefault("status", ""));
      }
      return null;
    }

    private static KubeNode.@Nullable Address address(JsonParser json) throws IOException {
      SortedMap<String, String> texts =
          JsonStream.map(json, field -> field.equals("type") || field.equals("address"));
      String type = texts.getOrDefault("type", "");
      String text = texts.getOrDefault("address", "");
      boolean isIp = type.equals(KubeNode.INTERNAL_IP) || type.equals(KubeNode.EXTERNAL_IP);
      return isIp ? new KubeNode.Address(type, text) : null;
    }

    private KubeNode kept() {
      return new KubeNode(
          metadata.name().name(),
          metadata.labels(),
          metadata.annotations(),
          conditions,
          taints,
          unschedulable,
          addresses);
    }
  }
}
