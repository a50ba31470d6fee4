package dev.starling.cli.status;

import dev.starling.cli.client.RecordWithJson;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.status.control.ControlClient;
import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.node.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Adds the errors in full to a status. Only the control socket has them, so only root gets them.
 */
public final class PrivateDetails {
  private PrivateDetails() {}

  /** Returns the status of the speaker on this host. */
  public static RecordWithJson<NodeStatus> read(SpeakerClient client) {
    var status = client.status();
    return addTo(status, client.address(), Path.of(ControlRequest.folder(System.getenv())));
  }

  /**
   * Returns {@code status} as it is, unless the socket in {@code folder} belongs to its speaker.
   *
   * @param address the HOST:PORT that has served the status
   */
  public static RecordWithJson<NodeStatus> addTo(
      RecordWithJson<NodeStatus> status, String address, Path folder) {
    ControlReply reply;
    try {
      reply =
          ControlClient.send(folder.resolve(ControlRequest.SOCKET_NAME), ControlRequest.DETAILS);
    } catch (IOException _) {
      return status;
    }
    ControlReply.Speaker speaker = reply.speaker();
    if (speaker == null
        || !speaker.node().equals(status.value().node())
        || !address.endsWith(":" + speaker.httpPort())) {
      return status;
    }
    Map<Object, Object> json = new LinkedHashMap<>(status.json());
    json.replaceAll((name, value) -> reply.details().getOrDefault(name, value));
    return RecordWithJson.of(json, NodeStatus.class);
  }
}
