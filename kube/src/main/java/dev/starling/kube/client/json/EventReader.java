package dev.starling.kube.client.json;

import java.io.IOException;
import tools.jackson.core.JsonParser;

/**
 * Reads the two fields of one watch event, {@code type} and {@code object}, for {@link
 * WatchEvent#read}. Without it a watch could not tell a change from a deletion.
 *
 * <p>The type says what the object is: one of the watched kind, a bookmark with only a version, or
 * an error's {@code Status}. The object is parsed while it streams in, so the type must come first,
 * as the API server writes it. An object without a type before it fails the watch, because skipping
 * it could lose a change unnoticed. An unknown type, or an object without a name, gives {@link
 * WatchEvent.Unknown}. {@code AnswersTest} has these cases.
 */
final class EventReader<T> {
  private static final MetadataReader METADATA = MetadataReader.bare();

  private final ObjectReader<T> reader;
  private String type = "";
  private WatchEvent<T> event = new WatchEvent.Unknown<>();

  EventReader(ObjectReader<T> reader) {
    this.reader = reader;
  }

  WatchEvent<T> event() {
    return event;
  }

  void field(String name, JsonParser json) throws IOException {
    switch (name) {
      case "type" -> type = JsonStream.textOrEmpty(json);
      case "object" -> event = event(json);
      default -> {}
    }
  }

  private WatchEvent<T> event(JsonParser json) throws IOException {
    return switch (type) {
      case "ADDED", "MODIFIED" -> {
        ApiObject<T> object = reader.read(json);
        yield object == null ? new WatchEvent.Unknown<>() : new WatchEvent.Changed<>(object);
      }
      case "DELETED" -> {
        ApiObject<T> object = reader.read(json);
        yield object == null ? new WatchEvent.Unknown<>() : new WatchEvent.Deleted<>(object);
      }
      case "BOOKMARK" -> new WatchEvent.Bookmark<>(METADATA.readObject(json).version());
      case "ERROR" -> new WatchEvent.Failed<>(ApiStatus.read(json));
      case "" -> throw new IOException("a watch event does not begin with its type");
      default -> new WatchEvent.Unknown<>();
    };
  }
}
