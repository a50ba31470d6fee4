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
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads Pods, and keeps the name of each that runs MetalLB's controller for the same Services. */
public final class ControllerPodReader implements ObjectReader<ObjectName> {
  /**
   * The selectors to watch, for MetalLB's manifests and for its Helm chart. They leave out the
   * application's name, which the chart lets the user override.
   */
  public static final List<String> SELECTORS =
      List.of("component=controller", "app.kubernetes.io/component=controller");

  private static final Set<String> NAME_LABELS = Set.of("app", "app.kubernetes.io/name");

  /** Where MetalLB is usually installed. */
  private static final Set<String> NAMESPACES = Set.of("metallb-system", "metallb", "kube-system");

  private final List<String> classes;
  private final List<String> ownNamespaces;

  /**
   * Creates a reader for the speakers' classes, with an empty text for none.
   *
   * @param ownNamespaces those of the speakers and of the pools
   */
  public ControllerPodReader(List<String> classes, String... ownNamespaces) {
    this.ownNamespaces = List.of(ownNamespaces);
    this.classes = classes;
  }

  @Override
  public @Nullable ApiObject<ObjectName> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::field);
    boolean competes =
        trusts(draft.metadata.name().namespace())
            && draft.isMetalLb()
            && draft.mayRun()
            && serves(draft);
    return draft.metadata.with(competes ? draft.metadata.name() : null, Weight.OBJECT);
  }

  /** Any user can give an object MetalLB's labels, so only an administrator's namespaces count. */
  public boolean trusts(String namespace) {
    return NAMESPACES.contains(namespace) || ownNamespaces.contains(namespace);
  }

  private boolean serves(Draft pod) {
    String served = pod.flag("lb-class");
    boolean unknown = served.contains("$");
    return !pod.flag("webhook-mode").equals("onlywebhook") && (unknown || classes.contains(served));
  }

  private static final class Draft {
    private final Metadata metadata = Metadata.withLabel(NAME_LABELS::contains);
    private final List<String> arguments = new ArrayList<>();
    private boolean hasMetalLbVariable;
    private String phase = "";

    void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "spec" -> JsonStream.object(json, this::spec);
        case "status" -> phase = JsonStream.map(json, "phase"::equals).getOrDefault("phase", "");
        default -> {}
      }
    }

    private void spec(String name, JsonParser json) throws IOException {
      if (name.equals("containers")) {
        JsonStream.list(
            json,
            container -> {
              JsonStream.object(container, this::container);
              return null;
            });
      }
    }

    private void container(String name, JsonParser json) throws IOException {
      switch (name) {
        case "command", "args" -> arguments.addAll(JsonStream.texts(json));
        case "env" ->
            hasMetalLbVariable |= JsonStream.textsOf(json, "name").contains("METALLB_DEPLOYMENT");
        default -> {}
      }
    }

    boolean isMetalLb() {
      return hasMetalLbVariable
          || metadata.labels().values().stream().anyMatch(name -> name.contains("metallb"));
    }

    /** Whether the Pod may still write. A terminating Pod may; an evicted one never runs again. */
    boolean mayRun() {
      return !phase.equals("Succeeded") && !phase.equals("Failed");
    }

    /** Returns the last value of a flag, in any of Go's four spellings; empty if it has none. */
    String flag(String name) {
      String value = "";
      for (int i = 0; i < arguments.size(); i++) {
        String argument = arguments.get(i);
        String flag = argument.startsWith("--") ? argument.substring(1) : argument;
        if (flag.startsWith("-" + name + "=")) {
          value = flag.substring(name.length() + 2);
        } else if (flag.equals("-" + name) && i + 1 < arguments.size()) {
          value = arguments.get(i + 1);
        }
      }
      return value;
    }
  }
}
