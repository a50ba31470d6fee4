package dev.starling.chaos.packages;

import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.netns.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The files that a user of Kubernetes applies, as they are in the source tree. */
final class PackageFiles {
  /** The project's folder. */
  static final Path HOME =
      Path.of(System.getProperty("starling.home", "..")).toAbsolutePath().normalize();

  /** What everything else is made from. */
  static final Path BASE = HOME.resolve("kustomize/base");

  /** The names of what a user builds. */
  static final List<String> OVERLAYS =
      List.of(
          "auto-rotate",
          "beside-metallb-controller",
          "bgp",
          "bgp-beside-metallb-controller",
          "bgp-bfd",
          "dev",
          "key-file",
          "load-balancer",
          "monitoring");

  private static final ObjectMapper JSON = new ObjectMapper();

  private PackageFiles() {}

  /** The folder of an overlay. */
  static Path overlay(String name) {
    return HOME.resolve("kustomize/overlays").resolve(name);
  }

  /** Every YAML file below {@code kustomize/} and {@code manifests/}. */
  static List<Path> all() throws IOException {
    List<Path> found = new ArrayList<>();
    for (String folder : List.of("kustomize", "manifests")) {
      try (Stream<Path> files = Files.walk(HOME.resolve(folder))) {
        files.filter(file -> file.toString().endsWith(".yaml")).sorted().forEach(found::add);
      }
    }
    return found;
  }

  /** The documents of a file. */
  static List<JsonNode> documents(Path file) throws IOException {
    return documents(Files.readString(file));
  }

  /** The documents of a text. */
  static List<JsonNode> documents(String yaml) {
    List<JsonNode> found = new ArrayList<>();
    for (Object each : new Load(LoadSettings.builder().build()).loadAllFromString(yaml)) {
      found.add(JSON.valueToTree(each));
    }
    return found;
  }

  /** The only object of that kind; a fault of the test if there is none, or more. */
  static JsonNode only(List<JsonNode> objects, String kind) {
    List<JsonNode> found =
        objects.stream().filter(each -> each.path("kind").asString().equals(kind)).toList();
    if (found.size() != 1) {
      throw new AssertionError(found.size() + " objects of kind " + kind);
    }
    return found.getFirst();
  }

  /** The text of the speakers' settings file. */
  static String settings(List<JsonNode> objects) {
    List<JsonNode> named =
        objects.stream()
            .filter(each -> each.at("/metadata/name").asString().equals("starling"))
            .toList();
    return only(named, "ConfigMap").at("/data/starling.yaml").asString();
  }

  /** The texts of a list. */
  static List<String> texts(JsonNode list) {
    List<String> texts = new ArrayList<>();
    list.forEach(each -> texts.add(each.asString()));
    return texts;
  }

  /** The ports of a container by name, each the container's and the host's. */
  static SortedMap<String, String> ports(JsonNode container) {
    SortedMap<String, String> ports = new TreeMap<>();
    for (JsonNode port : container.path("ports")) {
      String both = port.path("containerPort").asString() + " " + port.path("hostPort").asString();
      ports.put(port.path("name").asString(), both);
    }
    return ports;
  }

  /** The speaker's environment variables that have a literal value. */
  static SortedMap<String, String> variables(List<JsonNode> objects) {
    SortedMap<String, String> variables = new TreeMap<>();
    for (JsonNode each : only(objects, "DaemonSet").at("/spec/template/spec/containers/0/env")) {
      if (each.has("value")) {
        variables.put(each.path("name").asString(), each.path("value").asString());
      }
    }
    return variables;
  }

  /** The objects that a folder with a kustomization stands for. */
  static List<JsonNode> kustomize(KubeTools tools, Path folder) {
    List<String> words = new ArrayList<>(tools.kustomize());
    words.add(folder.toString());
    // Command reads no more than a pipe holds, and the dashboard is larger.
    try {
      Path output = Files.createTempFile("kustomize", ".yaml");
      try {
        words.add("--output=" + output);
        Command.run(words);
        return documents(output);
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Builds a user's kustomization of the base, beside a copy of {@code kustomize/}. */
  static List<JsonNode> kustomize(
      KubeTools tools, Path copy, String namespace, List<String> components, String settings)
      throws IOException {
    Path own = Files.createTempDirectory(copy, "own");
    Files.writeString(own.resolve("starling.yaml"), settings);
    Files.writeString(
        own.resolve("kustomization.yaml"),
        """
        namespace: %s
        resources: [../kustomize/base]
        components: %s
        configMapGenerator: [{name: starling, behavior: merge, files: [starling.yaml]}]
        """
            .formatted(
                namespace,
                components.stream().map(name -> "../kustomize/components/" + name).toList()));
    return kustomize(tools, own);
  }

  /** Copies {@code kustomize/} into a folder, to be written to. */
  static void copyKustomize(Path folder) throws IOException {
    Path from = HOME.resolve("kustomize");
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path target = folder.resolve("kustomize").resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.copy(file, target);
        }
      }
    }
  }
}
