package dev.starling.kube.assign.json;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads Pods, and keeps the name of each that runs MetalLB's controller for the same Services.
 *
 * <p>During a migration, that controller may still run beside the speakers. It knows nothing of
 * their address claims, so both could give one IP to two Services, or undo each other's writes. The
 * allocator therefore waits while such a Pod exists. A controller for another {@code
 * loadBalancerClass}, or one that is only a webhook, is not in the way.
 */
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

  private static final Binder<Pod> BINDER =
      MetadataReader.withLabel(NAME_LABELS::contains).binder(Pod.class);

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
    Pod pod = BINDER.read(json);
    ObjectName name = pod.metadata.name();
    boolean competes = trusts(name.namespace()) && pod.isMetalLb() && pod.mayRun() && serves(pod);
    return pod.metadata.with(competes ? name : null, Weight.OBJECT);
  }

  /** Any user can give an object MetalLB's labels, so only an administrator's namespaces count. */
  public boolean trusts(String namespace) {
    return NAMESPACES.contains(namespace) || ownNamespaces.contains(namespace);
  }

  private boolean serves(Pod pod) {
    String served = pod.flag("lb-class");
    boolean unknown = served.contains("$");
    return !pod.flag("webhook-mode").equals("onlywebhook") && (unknown || classes.contains(served));
  }

  private record Spec(List<Container> containers) {}

  private record Container(List<String> command, List<String> args, List<Variable> env) {}

  private record Variable(String name) {}

  private record Status(String phase) {}

  private record Pod(Metadata metadata, Spec spec, Status status) {
    /** The chart lets the user rename the application, so its variable counts too. */
    boolean isMetalLb() {
      return spec.containers.stream()
              .flatMap(container -> container.env.stream())
              .anyMatch(variable -> variable.name.equals("METALLB_DEPLOYMENT"))
          || metadata.labels().values().stream().anyMatch(name -> name.contains("metallb"));
    }

    /** Whether the Pod may still write. A terminating Pod may; an evicted one never runs again. */
    boolean mayRun() {
      return !status.phase.equals("Succeeded") && !status.phase.equals("Failed");
    }

    /** Returns the last value of a flag, in any of Go's four spellings; empty if it has none. */
    String flag(String name) {
      List<String> arguments =
          spec.containers.stream()
              .flatMap(it -> Stream.concat(it.command.stream(), it.args.stream()))
              .toList();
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
