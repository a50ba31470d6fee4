package dev.starling.kube.client.json;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * One page of the API server's answer to a list request. A watch lists all objects of its kind in
 * pages, so that no response is large, and then follows the changes from the list's version on.
 *
 * <p>A complete list replaces all that the speaker knows of that kind. Suppose that a proxy answers
 * with {@code {}}, or that the response breaks off. If that counted as an empty or a shorter list,
 * the speaker would take the missing Services for deleted, and release their IPs. So {@link #read}
 * accepts only a whole response with {@code items} and a version. See {@code
 * AnswersTest.aListWithoutItemsIsEmptyOnlyIfItSaysSo} and {@code aListThatBreaksOffIsAnError}.
 *
 * @param version the {@code resourceVersion} of the whole list, the same on each of its pages
 * @param next the token of the next page; empty on the last one
 */
public record ObjectList<T>(List<ApiObject<T>> objects, String version, String next) {
  public ObjectList {
    objects = List.copyOf(objects);
  }

  /**
   * Reads a page, to the end of the stream.
   *
   * @throws IOException if the stream breaks off, is no JSON or is no list
   */
  public static <T> ObjectList<T> read(JsonParser json, ObjectReader<T> reader) throws IOException {
    json.nextToken();
    Draft<T> draft = new Draft<>(reader);
    JsonStream.object(json, draft::field);
    List<ApiObject<T>> objects = draft.objects;
    if (objects == null || draft.version.isEmpty() || json.nextToken() != null) {
      throw new IOException("the response is not a list of objects");
    }
    return new ObjectList<>(objects, draft.version, draft.next);
  }

  private static final class Draft<T> {
    private final ObjectReader<T> reader;
    private @Nullable List<ApiObject<T>> objects;
    private String version = "";
    private String next = "";

    Draft(ObjectReader<T> reader) {
      this.reader = reader;
    }

    void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "items" -> items(json);
        case "metadata" -> JsonStream.object(json, this::metadata);
        default -> {}
      }
    }

    /** The API server sometimes encodes an empty list as null. */
    private void items(JsonParser json) throws IOException {
      JsonToken token = json.currentToken();
      if (token == JsonToken.START_ARRAY || token == JsonToken.VALUE_NULL) {
        objects = JsonStream.list(json, reader::read);
      }
    }

    private void metadata(String name, JsonParser json) throws IOException {
      switch (name) {
        case "resourceVersion" -> version = JsonStream.textOrEmpty(json);
        case "continue" -> next = JsonStream.textOrEmpty(json);
        default -> {}
      }
    }
  }
}
