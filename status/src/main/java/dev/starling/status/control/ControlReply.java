package dev.starling.status.control;

import dev.starling.core.json.JsonField;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reply on the control socket: the speaker's identity, or else an error.
 *
 * @param details the fields of the status that have private text, in full; only if asked for
 * @param unstored why the change, which is in force, is not on the disk yet; empty if it is
 * @param pauses only for a pause or a resume
 * @param rivals only for {@link ControlRequest#WANT_TURN}: the other members that want a turn too,
 *     or have not answered
 */
public record ControlReply(
    @JsonField.Inline @Nullable Speaker speaker,
    @JsonField.OmitEmpty String error,
    @JsonField.OmitEmpty Map<String, Object> details,
    @JsonField.OmitEmpty String unstored,
    @JsonField.OmitNull @Nullable Pauses pauses,
    @JsonField.OmitEmpty List<String> rivals) {

  public ControlReply(@Nullable Speaker speaker, String error) {
    this(speaker, error, Map.of(), "", null, List.of());
  }

  /** What a client needs to find the speaker's HTTP port, and to recognize the speaker there. */
  public record Speaker(String node, String cluster, String httpAddress, int httpPort) {}

  /**
   * What keeps a service paused beyond a request.
   *
   * @param otherUntil the end of the longest pause that outlasts the request; empty without one
   * @param otherName the name of that pause, if it has one
   * @param awaitedChecks the checks for which a resume has left its pause in force
   * @param wasNotPaused whether a resume has found no pause of its name
   */
  public record Pauses(
      String otherUntil,
      String otherName,
      List<String> awaitedChecks,
      @JsonField.OmitEmpty boolean wasNotPaused) {}
}
