package dev.starling.kube.client.json;

import dev.starling.core.json.JsonReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Reads the API server's JSON while it streams in, and skips what the caller does not ask for. A
 * tree of a whole list would not fit into a speaker's heap. {@link Binder} builds on these methods.
 * Each takes a parser at the first token of a value, and the methods for objects and arrays leave
 * it at the last.
 *
 * <p>All speakers read the same objects, so one object that failed a list would keep every node
 * from learning of the others. Hence a value of an unexpected type reads as missing, and {@link
 * #factory} raises Jackson's limits above those of the API server. See {@code
 * LabelsTest.anObjectAsDeepAsTheApiServerTakesIsRead} and {@code aNameAsLongAsAnObjectMayBeIsRead}.
 */
public final class JsonStream {
  /** Any client with write access can nest {@code managedFields} 10,000 levels deep. */
  private static final int DEPTH = 10_100;

  /**
   * The limit for strings and field names, which in {@code managedFields} contain values. It
   * exceeds etcd's limit of 1.5 MiB for an object, so every stored object can be read.
   */
  private static final int TEXT_LENGTH = 2 << 20;

  private JsonStream() {}

  /**
   * Returns a factory with limits for API responses. It recycles no buffers, which may have held a
   * Secret. It interns no field names, because anyone who may set labels could fill the heap.
   */
  public static JsonFactory factory() {
    return JsonFactory.builderWithJackson2Defaults()
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(DEPTH)
                .maxNameLength(TEXT_LENGTH)
                .maxNumberLength(TEXT_LENGTH)
                .maxStringLength(TEXT_LENGTH)
                .build())
        .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
        .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
        .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
        .build();
  }

  /** Reads one field of an object. An object or array that it leaves unread is skipped. */
  @FunctionalInterface
  public interface Field {
    void read(String name, JsonParser json) throws IOException;
  }

  /** Reads one element of a list; null for one to be left out. */
  @FunctionalInterface
  public interface Element<T> {
    @Nullable T read(JsonParser json) throws IOException;
  }

  /**
   * Skips the content of an object or a list, and retains none of its names in the parser.
   *
   * @throws IOException if the stream breaks off or is no JSON
   */
  public static void skip(JsonParser json) throws IOException {
    JsonReader.skip(json);
  }

  /** Calls {@code field} for each field of an object. */
  public static void object(JsonParser json, Field field) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      skip(json);
      return;
    }
    while (json.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = json.currentName();
      json.nextToken();
      field.read(name, json);
      skip(json);
    }
  }

  /** Reads an array, without the elements for which {@code element} returns null. */
  public static <T> List<T> list(JsonParser json, Element<T> element) throws IOException {
    if (json.currentToken() != JsonToken.START_ARRAY) {
      skip(json);
      return List.of();
    }
    List<T> list = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (json.currentToken() == null) {
        throw new IOException("unterminated JSON array");
      }
      T read = element.read(json);
      skip(json);
      if (read != null) {
        list.add(read);
      }
    }
    return list;
  }

  /** Reads the string fields of an object whose names match {@code wanted}. */
  public static SortedMap<String, String> map(JsonParser json, Predicate<String> wanted)
      throws IOException {
    SortedMap<String, String> map = new TreeMap<>();
    object(
        json,
        (name, value) -> {
          String text = wanted.test(name) ? text(value) : null;
          if (text != null) {
            map.put(name, text);
          }
        });
    return map.isEmpty() ? Collections.emptySortedMap() : map;
  }

  public static @Nullable String text(JsonParser json) throws IOException {
    return json.currentToken() == JsonToken.VALUE_STRING ? json.getString() : null;
  }

  public static String textOrEmpty(JsonParser json) throws IOException {
    String text = text(json);
    return text == null ? "" : text;
  }

  public static @Nullable Boolean truth(JsonParser json) {
    return switch (json.currentToken()) {
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case null, default -> null;
    };
  }
}
