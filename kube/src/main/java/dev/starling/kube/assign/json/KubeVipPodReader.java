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
 * Reads Pods, and keeps the name of each that runs kube-vip for Services, or its cloud provider.
 *
 * <p>The allocator leaves kube-vip's Services alone while such a Pod exists. Otherwise two programs
 * would write one Service's status. Many clusters keep a kube-vip that only holds the API server's
 * address. That one does not count, or a migration would never end.
 */
public final class KubeVipPodReader implements ObjectReader<ObjectName> {
  /** The texts that Go reads as true. */
  private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "True", "TRUE");

  private static final Binder<Pod> BINDER = MetadataReader.bare().binder(Pod.class);

  private record Pod(Metadata metadata, Spec spec, Status status) {}

  private record Spec(List<Container> containers) {}

  private record Status(String phase) {}

  private record Container(
      String name,
      String image,
      List<String> command,
      List<String> args,
      List<Variable> env,
      @Nullable List<VariableSource> envFrom) {

    boolean serves() {
      String program = mayEnableServices() ? "kube-vip" : "kube-vip-cloud-provider";
      return name.contains(program) || image.contains(program);
    }

    /** Also true if the settings are in a file or another object, where they cannot be seen. */
    private boolean mayEnableServices() {
      return envFrom != null
          || env.stream().anyMatch(Variable::mayEnableServices)
          || Stream.concat(command.stream(), args.stream()).anyMatch(Container::flagEnables);
    }

    private static boolean flagEnables(String argument) {
      return argument.equals("--services")
          || argument.equals("--services=true")
          || argument.startsWith("--config");
    }
  }

  /** The value is null if it comes from another object. */
  private record Variable(String name, @Nullable String value) {
    boolean mayEnableServices() {
      return name.equals("config_file")
          || (name.equals("svc_enable") && (value == null || TRUE.contains(value)));
    }
  }

  private record VariableSource() {}

  @Override
  public @Nullable ApiObject<ObjectName> read(JsonParser json) throws IOException {
    Pod pod = BINDER.read(json);
    boolean ended = pod.status.phase.equals("Succeeded") || pod.status.phase.equals("Failed");
    boolean serves = !ended && pod.spec.containers.stream().anyMatch(Container::serves);
    return pod.metadata.with(serves ? pod.metadata.name() : null, Weight.OBJECT);
  }
}
