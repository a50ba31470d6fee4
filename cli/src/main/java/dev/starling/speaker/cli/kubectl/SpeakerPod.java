package dev.starling.speaker.cli.kubectl;

import dev.starling.speaker.status.json.JsonTree;

/**
 * A Pod of the speakers' DaemonSet.
 *
 * @param port the container port {@code pages}
 * @param running whether the Pod is in the phase Running
 * @param ready whether the Pod is Ready and not being deleted
 */
record SpeakerPod(
    String namespace, String name, String node, long port, boolean running, boolean ready) {
  static final String CONTAINER = "speaker";
  private static final long DEFAULT_PORT = 7473;

  static SpeakerPod of(JsonTree pod) {
    JsonTree metadata = pod.object("metadata");
    JsonTree status = pod.object("status");
    long port =
        pod.object("spec").objects("containers").stream()
            .filter(container -> container.text("name").equals(CONTAINER))
            .flatMap(container -> container.objects("ports").stream())
            .filter(each -> each.text("name").equals("pages"))
            .mapToLong(each -> each.whole("containerPort"))
            .findFirst()
            .orElse(DEFAULT_PORT);
    boolean ready =
        status.objects("conditions").stream()
            .anyMatch(
                each -> each.text("type").equals("Ready") && each.text("status").equals("True"));
    return new SpeakerPod(
        metadata.text("namespace"),
        metadata.text("name"),
        pod.object("spec").text("nodeName"),
        port,
        status.text("phase").equals("Running"),
        ready && !metadata.has("deletionTimestamp"));
  }

  /** Names the permission for a subresource of this Pod. */
  String right(String subresource) {
    return "create pods/" + subresource + " in the namespace " + namespace;
  }
}
