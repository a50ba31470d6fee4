package dev.starling.speaker.cli.kubectl;

import java.util.List;

/** The fields of {@code kubectl get pods --output=json} that the plugin reads. */
record PodList(List<Pod> items) {
  record Pod(Metadata metadata, Spec spec, Status status) {}

  record Metadata(String namespace, String name, String deletionTimestamp) {}

  record Spec(String nodeName, List<Container> containers) {}

  record Container(String name, List<Port> ports) {}

  record Port(String name, long containerPort) {}

  record Status(String phase, List<Condition> conditions) {}

  record Condition(String type, String status) {}
}
