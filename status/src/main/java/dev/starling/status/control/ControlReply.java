package dev.starling.status.control;

import dev.starling.status.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reply on the control socket: the speaker's identity, or else an error.
 *
 * @param details the fields of the status that have private text, in full; only if asked for
 */
public record ControlReply(
    @Json.Inline @Nullable Speaker speaker,
    @Json.OmitEmpty String error,
    @Json.OmitEmpty Map<String, Object> details) {

  public ControlReply(@Nullable Speaker speaker, String error) {
    this(speaker, error, Map.of());
  }

  /** What a client needs to find the speaker's HTTP port, and to recognize the speaker there. */
  public record Speaker(String node, String cluster, String httpAddress, int httpPort) {}
}
