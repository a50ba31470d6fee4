package dev.starling.migrate.kubernetes;

import dev.starling.kube.client.json.JsonTree;
import java.util.List;

/** Reads a cluster. A read that fails throws, and never passes for an empty result. */
public interface ClusterReader {
  /**
   * Lists objects; none if the cluster lacks the custom resource.
   *
   * @param resource with its group, such as {@code daemonsets.apps}
   * @param namespace empty for all
   */
  List<JsonTree> list(String resource, String namespace);

  /** Returns {@link JsonTree#NONE} if the ConfigMap does not exist. */
  JsonTree configMap(String namespace, String name);
}
