package dev.starling.cli.kubectl;

import dev.starling.cli.Failure;
import dev.starling.cli.status.Table;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.migrate.kubernetes.ClusterReader;
import dev.starling.migrate.kubernetes.Trees;
import java.io.UncheckedIOException;
import java.util.List;

/** Reads objects with {@code kubectl get}, which finds each kind's version and pages the lists. */
final class KubectlReader implements ClusterReader {
  /** The EndpointSlices of 100,000 Pods fit. */
  private static final int CHARS_MAX = 128 * 1024 * 1024;

  private final Kubectl kubectl;

  KubectlReader(Kubectl kubectl) {
    this.kubectl = kubectl;
  }

  @Override
  public List<JsonTree> list(String resource, String namespace) {
    String scope = namespace.isEmpty() ? "--all-namespaces" : "--namespace=" + namespace;
    String right =
        "list "
            + resource.replaceFirst("\\.v1beta.", "")
            + (namespace.isEmpty() ? "" : " in " + namespace);
    JsonTree list;
    try {
      list = get(List.of("get", resource, scope, "--output=json"), right);
    } catch (Failure e) {
      boolean custom = resource.endsWith(".metallb.io") || resource.endsWith(".cilium.io");
      if (custom && String.valueOf(e.getMessage()).contains("doesn't have a resource type")) {
        return List.of();
      }
      throw e;
    }
    if (!list.at("items").exists()) {
      throw new Failure("cannot " + right + ": kubectl printed no list");
    }
    return list.items("items");
  }

  @Override
  public JsonTree configMap(String namespace, String name) {
    return object("configmap", "ConfigMap", namespace, name);
  }

  /** Returns {@link JsonTree#NONE} if the Lease does not exist. */
  JsonTree lease(String namespace, String name) {
    return object("leases.coordination.k8s.io", "Lease", namespace, name);
  }

  private JsonTree object(String resource, String kind, String namespace, String name) {
    return get(
        List.of(
            "get",
            resource + "/" + name,
            "--namespace=" + namespace,
            "--ignore-not-found",
            "--output=json"),
        Table.shown("get the " + kind + " " + namespace + "/" + name));
  }

  private JsonTree get(List<String> words, String right) {
    try {
      return Trees.parse(kubectl.run(words, right, CHARS_MAX));
    } catch (Kubectl.Forbidden e) {
      throw new Failure(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException _) {
      // The parser's message quotes the text, which may have a password.
      throw new Failure("cannot " + right + ": kubectl printed no JSON, or more than 128 MB");
    }
  }
}
