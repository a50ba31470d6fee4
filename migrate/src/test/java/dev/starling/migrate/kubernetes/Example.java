package dev.starling.migrate.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.json.JsonTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A cluster of three nodes with the objects of a YAML text. Each Service but "idle" has a Pod. */
record Example(String yaml) implements ClusterReader {
  private static final String NODE =
      """
      ---
      kind: Node
      metadata: {name: %1$s, labels: {kubernetes.io/os: linux, kubernetes.io/hostname: %1$s}}
      """;

  /** Loads a file that MigrateIT also applies to a real API server. */
  static Example of(String name) {
    try (var in = Objects.requireNonNull(Example.class.getResourceAsStream(name + ".yaml"))) {
      return new Example(
              new String(in.readAllBytes(), StandardCharsets.UTF_8)
                  + NODE.formatted("n1")
                  + NODE.formatted("n2")
                  + NODE.formatted("n3"))
          .and("{kind: Namespace, metadata: {name: default}}")
          .and(
              "{kind: Namespace, metadata: {name: shop, labels: {kubernetes.io/metadata.name:"
                  + " shop}}}");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Example with(String old, String replacement) {
    assertThat(yaml).contains(old);
    return new Example(yaml.replace(old, replacement));
  }

  Example and(String object) {
    return new Example(yaml + "\n---\n" + object);
  }

  Migration migrate() {
    return Migration.of(this, "");
  }

  JsonTree values() {
    return load(migrate().values());
  }

  static JsonTree load(String yaml) {
    return new JsonTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
  }

  @Override
  public List<JsonTree> list(String resource, String namespace) {
    if (resource.startsWith("endpointslices")) {
      return list("services", "").stream()
          .filter(it -> !it.name().equals("idle"))
          .map(Example::slice)
          .toList();
    }
    String kind =
        resource.replaceFirst("\\..*", "").replaceFirst("ies$", "y").replaceFirst("s$", "");
    Pattern ofKind = Pattern.compile("(?i)kind: " + kind + "\\b");
    return Stream.of(yaml.split("\n---\n", -1))
        .filter(ofKind.asPredicate())
        .map(Example::load)
        .filter(it -> it.text("kind").equalsIgnoreCase(kind))
        .filter(it -> namespace.isEmpty() || it.namespace().equals(namespace))
        .map(Example::stored)
        .toList();
  }

  private static JsonTree stored(JsonTree object) {
    boolean dual = object.at("spec", "ipFamilyPolicy").exists();
    JsonTree spec =
        JsonTree.of("clusterIPs", dual ? List.of("10.96.0.9", "fd96::9") : List.of("10.96.0.9"));
    return object.merge(
        JsonTree.of(
            "metadata",
            JsonTree.of("uid", object.key(), "resourceVersion", "1"),
            "spec",
            object.text("kind").equals("Service") ? spec : null));
  }

  private static JsonTree slice(JsonTree service) {
    return JsonTree.of(
        "metadata",
        service
            .at("metadata")
            .merge(
                JsonTree.of("labels", JsonTree.of("kubernetes.io/service-name", service.name()))),
        "addressType",
        "IPv4",
        "endpoints",
        load("[{addresses: [10.244.3.2], nodeName: n3}]"));
  }

  @Override
  public JsonTree configMap(String namespace, String name) {
    return list("configmaps", namespace).stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElse(JsonTree.NONE);
  }
}
