package dev.starling.cli.kubectl;

/**
 * A Pod of the speakers' DaemonSet.
 *
 * @param port the container port {@code pages}
 * @param running whether the Pod is in the phase Running
 * @param ready whether the Pod is Ready and not being deleted
 */
record DaemonSetPod(
    String namespace, String name, String node, long port, boolean running, boolean ready) {
  static final String CONTAINER = "speaker";
  private static final long DEFAULT_PORT = 7473;

  static DaemonSetPod of(PodList.Pod pod) {
    PodList.Metadata metadata = pod.metadata();
    PodList.Status status = pod.status();
    long port =
        pod.spec().containers().stream()
            .filter(container -> container.name().equals(CONTAINER))
            .flatMap(container -> container.ports().stream())
            .filter(each -> each.name().equals("pages"))
            .mapToLong(PodList.Port::containerPort)
            .findFirst()
            .orElse(DEFAULT_PORT);
    boolean ready = status.conditions().contains(new PodList.Condition("Ready", "True"));
    return new DaemonSetPod(
        metadata.namespace(),
        metadata.name(),
        pod.spec().nodeName(),
        port,
        status.phase().equals("Running"),
        ready && metadata.deletionTimestamp().isEmpty());
  }

  /** Names the permission for a subresource of this Pod. */
  String right(String subresource) {
    return "create pods/" + subresource + " in the namespace " + namespace;
  }
}
