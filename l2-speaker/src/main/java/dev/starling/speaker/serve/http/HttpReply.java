package dev.starling.speaker.serve.http;

import dev.starling.core.step.problems.Problem;
import dev.starling.status.json.Json;
import dev.starling.status.node.HttpHeaders;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An HTTP response.
 *
 * @param length in bytes; 0 for a body that is sent in chunks as it is made
 */
public record HttpReply(int code, String type, int length, Body body, Map<String, String> headers) {
  static final String JSON = "application/json";
  private static final String TEXT = "text/plain; charset=utf-8";

  /** Writes a response's body. */
  @FunctionalInterface
  public interface Body {
    /** Writes the body and leaves {@code out} open. */
    void writeTo(OutputStream out) throws IOException;
  }

  public HttpReply(int code, String type, int length, Body body) {
    this(code, type, length, body, Map.of());
  }

  /** Returns status 503 of a speaker that has no key yet, and so no state. */
  static HttpReply waitingForKey(Problem cause) {
    HttpReply text =
        text(503, "waiting for a key: " + cause.message() + " Remedy: " + cause.remedy() + "\n");
    return new HttpReply(
        text.code, text.type, text.length, text.body, Map.of(HttpHeaders.WAITING, cause.cause()));
  }

  /** Returns status 200 with JSON that several responses may share. */
  public static HttpReply json(byte[] json) {
    return of(200, JSON, json);
  }

  /** Returns status 503, with the cause as the field {@code error}. */
  public static HttpReply unavailable(String cause) {
    return of(503, JSON, Json.bytes(Map.of("error", cause)));
  }

  /** Returns status 503 for a route that would otherwise have to answer from an old state. */
  public static HttpReply loopIsLate() {
    return unavailable(
        "the speaker's event loop does not answer; its node may be short of CPU time");
  }

  static HttpReply refusal(BadRequest cause) {
    return of(400, JSON, Json.bytes(Map.of("error", String.valueOf(cause.getMessage()))));
  }

  static HttpReply of(int code, String type, String text) {
    return of(code, type, text.getBytes(StandardCharsets.UTF_8));
  }

  static HttpReply of(int code, String type, byte[] bytes) {
    return new HttpReply(code, type, bytes.length, out -> out.write(bytes));
  }

  /** Returns plain text. */
  public static HttpReply text(int code, String text) {
    return of(code, TEXT, text);
  }
}
