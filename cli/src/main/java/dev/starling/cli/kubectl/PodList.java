package dev.starling.cli.kubectl;

import dev.starling.core.json.JsonField;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of {@code kubectl get pods --output=json} that the plugin reads. A bundle prints them
 * all, so none may hold a secret, as variables, arguments and messages can.
 */
record PodList(List<Pod> items) {
  record Pod(Metadata metadata, Spec spec, Status status) {
    long restarts() {
      return status.containerStatuses().stream().mapToLong(ContainerStatus::restartCount).sum();
    }
  }

  record Metadata(String namespace, String name, @JsonField.OmitEmpty String deletionTimestamp) {}

  record Spec(String nodeName, List<Container> containers, List<Volume> volumes) {}

  record Container(
      String name, String image, List<Port> ports, Resources resources, Security securityContext) {}

  record Port(String name, long containerPort) {}

  record Resources(Map<String, String> requests, Map<String, String> limits) {}

  record Security(Capabilities capabilities) {}

  record Capabilities(List<String> add) {}

  record Volume(String name, @JsonField.OmitNull @Nullable Reference configMap) {}

  record Reference(String name) {}

  record Status(
      String phase, List<Condition> conditions, List<ContainerStatus> containerStatuses) {}

  record Condition(String type, String status) {}

  record ContainerStatus(String name, long restartCount, State state, State lastState) {}

  record State(
      @JsonField.OmitNull @Nullable Span waiting,
      @JsonField.OmitNull @Nullable Span running,
      @JsonField.OmitNull @Nullable Span terminated) {}

  record Span(
      @JsonField.OmitEmpty String reason,
      @JsonField.OmitNull @Nullable Long exitCode,
      @JsonField.OmitEmpty String startedAt,
      @JsonField.OmitEmpty String finishedAt) {}
}
