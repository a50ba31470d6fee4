package dev.starling.speaker.control;

import dev.starling.speaker.status.json.Json;
import org.jspecify.annotations.Nullable;

/** The reply on the control socket: the speaker's identity, or else an error. */
public record ControlReply(@Json.Inline @Nullable Speaker speaker, @Json.OmitEmpty String error) {

  /** What a client needs to find the speaker's HTTP port, and to recognize the speaker there. */
  public record Speaker(String node, String cluster, String httpAddress, int httpPort) {}
}
