package dev.starling.cli.client;

import dev.starling.status.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A record with the JSON that it was read from, so that unknown fields can be printed again. */
public record RecordWithJson<T extends Record>(T value, Map<?, ?> json) {

  /** Reads a result of {@link Json#parse}. */
  public static <T extends Record> RecordWithJson<T> of(@Nullable Object json, Class<T> type) {
    return new RecordWithJson<>(
        Json.convert(json, type), json instanceof Map<?, ?> map ? map : Map.of());
  }
}
