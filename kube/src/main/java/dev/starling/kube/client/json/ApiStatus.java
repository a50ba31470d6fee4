package dev.starling.kube.client.json;

import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The {@code Status} of a failed request.
 *
 * @param code the HTTP status, or 0 if it is missing
 * @param text one line of at most {@value #TEXT_LENGTH} characters
 * @param retryAfterSeconds the requested retry delay, or 0
 */
public record ApiStatus(int code, String text, int retryAfterSeconds) {
  public static final int TEXT_LENGTH = 200;

  /** The object or the resource does not exist. */
  public static final int NOT_FOUND = 404;

  /** The requested resource version has expired, so the client must relist. */
  public static final int GONE = 410;

  /** Cuts the text to one line. */
  public ApiStatus {
    text = oneLine(text);
  }

  /** The text as one line of bounded length, without control characters. */
  public static String oneLine(String text) {
    String cut = text.length() > TEXT_LENGTH ? text.substring(0, TEXT_LENGTH) : text;
    return cut.replaceAll("[\\p{Cc}\\p{Cf}]+", " ").strip();
  }

  /** Parses the body of an error response, which is a {@code Status} or plain text. */
  public static ApiStatus ofBody(JsonFactory factory, int code, String body) {
    try (JsonParser json = factory.createParser(ObjectReadContext.empty(), body)) {
      json.nextToken();
      ApiStatus told = read(json);
      return new ApiStatus(code, told.text.isEmpty() ? body : told.text, told.retryAfterSeconds);
    } catch (IOException | JacksonException _) {
      return new ApiStatus(code, body, 0);
    }
  }

  static ApiStatus read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    JsonStream.object(json, draft::field);
    return new ApiStatus(draft.code, draft.text, draft.retryAfterSeconds);
  }

  private static final class Draft {
    private int code;
    private String text = "";
    private int retryAfterSeconds;

    void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "code" -> code = JsonStream.number(json, 0);
        case "message" -> text = JsonStream.textOrEmpty(json);
        case "details" -> JsonStream.object(json, this::detail);
        default -> {}
      }
    }

    private void detail(String name, JsonParser json) throws IOException {
      if (name.equals("retryAfterSeconds")) {
        retryAfterSeconds = Math.max(0, JsonStream.number(json, 0));
      }
    }
  }
}
