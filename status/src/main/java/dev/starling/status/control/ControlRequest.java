package dev.starling.status.control;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request is one word, perhaps a space and an argument, and a line feed. The reply is one line of
 * JSON.
 */
public enum ControlRequest {
  IDENTIFY("identify"),
  DETAILS("details"),
  /** Takes a {@link PauseArgument} with the length of the pause. 0 ends the pause at once. */
  PAUSE("pause"),
  /**
   * Ends a pause if each check has passed since the client began to ask. It takes a {@link
   * PauseArgument} with the time that has gone by since then.
   */
  RESUME("resume"),
  /** With {@link #FORCED} it also vouches for the members whose demotion has failed. */
  PROMOTE("promote"),
  /** Takes the name of a service. */
  REJOIN("rejoin"),
  /** Takes a {@link MoveArgument}. */
  MOVE("move"),
  /** Takes a {@link MoveArgument} for a service without a primary. */
  PLACE("place"),
  /** Takes the name of a service, and ends its {@link #PLACE}. */
  PLACE_BACK("place-back"),
  /** Says that a drain wants its turn, for {@link #TURN_LEASE}. The reply names the rivals. */
  WANT_TURN("want-turn"),
  END_TURN("end-turn"),
  DRAIN("drain"),
  UNDRAIN("undrain");

  /** The argument of {@link #PROMOTE}. */
  public static final String FORCED = "forced";

  /** The reason of the drain in the status. */
  public static final String REASON = "starling drain";

  /** Names the folder of the socket. Without it the speaker has no socket. */
  public static final String FOLDER_VARIABLE = "STARLING_CONTROL_DIR";

  /** Where the systemd unit has the socket. */
  public static final String DEFAULT_FOLDER = "/run/starling/control";

  /** The socket's name in its folder. */
  public static final String SOCKET_NAME = "socket";

  public static final int MAX_BYTES = 600;

  /** The longest pause. */
  public static final Duration PAUSE_MAX = Duration.ofHours(24);

  /** How long {@link #WANT_TURN} lasts, in case the command is killed. */
  public static final Duration TURN_LEASE = Duration.ofSeconds(15);

  /** The error for a request that the speaker's release lacks. */
  public static final String UNKNOWN = "the speaker does not know this request";

  private final String word;

  ControlRequest(String word) {
    this.word = word;
  }

  private boolean hasArgument() {
    return switch (this) {
      case PAUSE, RESUME, MOVE, PLACE, PLACE_BACK, PROMOTE, REJOIN -> true;
      case IDENTIFY, DETAILS, WANT_TURN, END_TURN, DRAIN, UNDRAIN -> false;
    };
  }

  /** Returns the folder that {@code environment} names, or else the default. */
  public static String folder(Map<String, String> environment) {
    String inherited = environment.getOrDefault(FOLDER_VARIABLE, "");
    return inherited.isEmpty() ? DEFAULT_FOLDER : inherited;
  }

  /** A request with its argument, which is empty for most. */
  public record Call(ControlRequest request, String argument) {
    public byte[] bytes() {
      String line = request.word + (argument.isEmpty() ? "" : " " + argument) + "\n";
      return line.getBytes(StandardCharsets.UTF_8);
    }
  }

  /** Returns the call with exactly these bytes, or null. */
  public static @Nullable Call of(byte[] line) {
    String[] parts = new String(line, StandardCharsets.UTF_8).strip().split(" ", 2);
    return Arrays.stream(values())
        .map(
            request -> new Call(request, request.hasArgument() && parts.length > 1 ? parts[1] : ""))
        .filter(call -> Arrays.equals(call.bytes(), line))
        .findFirst()
        .orElse(null);
  }
}
