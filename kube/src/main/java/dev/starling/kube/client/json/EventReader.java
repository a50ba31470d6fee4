package dev.starling.kube.client.json;

import java.io.IOException;
import tools.jackson.core.JsonParser;

/** Reads an event, whose type comes before its object. */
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
