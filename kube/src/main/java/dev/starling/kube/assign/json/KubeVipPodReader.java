package dev.starling.kube.assign.json;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads Pods, and keeps the name of each that runs kube-vip for Services, or its cloud provider. A
 * kube-vip that only holds the API server's address does not count.
 */
public final class KubeVipPodReader implements ObjectReader<ObjectName> {
  /** The texts that Go reads as true. */
  private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "True", "TRUE");

  @Override
  public @Nullable ApiObject<ObjectName> read(JsonParser json) throws IOException {
    Metadata metadata = Metadata.withLabel(_ -> false);
    List<Container> containers = new ArrayList<>();
    String[] phase = {""};
    metadata.read(
        json,
        (name, value) -> {
          if (name.equals("containers")) {
            containers.addAll(JsonStream.list(value, Container::read));
          }
        },
        (name, value) -> {
          if (name.equals("phase")) {
            phase[0] = JsonStream.textOrEmpty(value);
          }
        });
    boolean ended = phase[0].equals("Succeeded") || phase[0].equals("Failed");
    boolean serves = !ended && containers.stream().anyMatch(Container::serves);
    return metadata.with(serves ? metadata.name() : null, Weight.OBJECT);
  }

  private static final class Container {
    private final List<String> names = new ArrayList<>();

    /** Also true if the settings are in a file or another object, where they cannot be seen. */
    private boolean services;

    static Container read(JsonParser json) throws IOException {
      var container = new Container();
      JsonStream.object(json, container::field);
      return container;
    }

    private void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "name", "image" -> names.add(JsonStream.textOrEmpty(json));
        case "command", "args" ->
            services |= JsonStream.texts(json).stream().anyMatch(Container::flagEnables);
        case "env" -> services |= JsonStream.list(json, Container::variableEnables).contains(true);
        case "envFrom" -> services = true;
        default -> {}
      }
    }

    private static boolean flagEnables(String argument) {
      return argument.equals("--services")
          || argument.equals("--services=true")
          || argument.startsWith("--config");
    }

    private static boolean variableEnables(JsonParser json) throws IOException {
      Map<String, String> variable = JsonStream.map(json, _ -> true);
      String name = variable.getOrDefault("name", "");
      return name.equals("config_file")
          || (name.equals("svc_enable") && TRUE.contains(variable.getOrDefault("value", "true")));
    }

    boolean serves() {
      String program = services ? "kube-vip" : "kube-vip-cloud-provider";
      return names.stream().anyMatch(name -> name.contains(program));
    }
  }
}
