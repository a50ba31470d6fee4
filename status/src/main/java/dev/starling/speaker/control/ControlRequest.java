package dev.starling.speaker.control;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A request is one word and a line feed. The reply is one line of JSON. */
public enum ControlRequest {
  IDENTIFY("identify"),
  DETAILS("details"),
  DRAIN("drain"),
  UNDRAIN("undrain");

  /** The reason of the drain in the status. */
  public static final String REASON = "starling drain";

  /** Names the folder of the socket. Without it the speaker has no socket. */
  public static final String FOLDER_VARIABLE = "STARLING_CONTROL_DIR";

  /** Where the systemd unit has the socket. */
  public static final String DEFAULT_FOLDER = "/run/starling/control";

  /** The socket's name in its folder. */
  public static final String SOCKET_NAME = "socket";

  public static final int MAX_BYTES = 64;

  private final String word;

  ControlRequest(String word) {
    this.word = word;
  }

  /** Returns the folder that {@code environment} names, or else the default. */
  public static String folder(Map<String, String> environment) {
    String inherited = environment.getOrDefault(FOLDER_VARIABLE, "");
    return inherited.isEmpty() ? DEFAULT_FOLDER : inherited;
  }

  public byte[] bytes() {
    return (word + "\n").getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns the request with exactly these bytes, or null. */
  public static @Nullable ControlRequest of(byte[] line) {
    return Arrays.stream(values())
        .filter(request -> Arrays.equals(request.bytes(), line))
        .findFirst()
        .orElse(null);
  }
}
