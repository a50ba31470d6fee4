package dev.starling.kube.client.json;

import dev.starling.core.json.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Builds the JSON object in the body of a request to the API server: a status object, an Event, a
 * Lease or a patch. Its fields keep their order.
 *
 * <p>A body may quote names and annotations that users chose. If it were joined from strings, a
 * quotation mark in one of them would break the request, or add a field to it. This class escapes
 * every value, and writes times in the API's form, in whole seconds. It also has the fields that
 * all of Starling's Events share.
 */
public final class JsonBody {
  /** The field manager, and the source of Events. */
  public static final String MANAGER = "starling-speaker";

  private static final int INSTANCE_LENGTH_MAX = 128;
  private static final JsonFactory FACTORY = new JsonFactory();
  private static final JsonWriter WRITER = new JsonWriter(JsonBody::plain);

  private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

  private JsonBody() {}

  /** Returns an object with one field. */
  public static JsonBody of(String name, @Nullable Object value) {
    return new JsonBody().with(name, value);
  }

  /** Returns an API object, or a reference to one. */
  public static JsonBody ofKind(String apiVersion, String kind) {
    return of("apiVersion", apiVersion).with("kind", kind);
  }

  /**
   * Returns an Event without its count and times. It is of the core group, not of events.k8s.io:
   * only that has the source and the count that tools for MetalLB's Events read.
   */
  public static JsonBody event(
      JsonBody metadata,
      JsonBody involved,
      String reason,
      String type,
      String message,
      String node) {
    return ofKind("v1", "Event")
        .with("metadata", metadata)
        .with("involvedObject", involved)
        .with("reason", reason)
        .with("type", type)
        // A message may quote an annotation, and kubectl prints it to a terminal.
        .with("message", message.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+", " "))
        .with("source", of("component", MANAGER).with("host", node))
        .with("reportingComponent", MANAGER);
  }

  /** Adds the instance that reports an Event. */
  public JsonBody reportedBy(String node) {
    return with("reportingInstance", cut(node, INSTANCE_LENGTH_MAX));
  }

  /** Adds the count and the times of an Event. */
  public JsonBody occurred(int count, Instant first, Instant last) {
    return with("count", count).with("firstTimestamp", first).with("lastTimestamp", last);
  }

  /** Adds a field: null, a string, a number, an instant, an object, or a collection of these. */
  public JsonBody with(String name, @Nullable Object value) {
    fields.put(name, value);
    return this;
  }

  /** Shortens a text to a limit of the API server. */
  public static String cut(String text, int length) {
    return text.substring(0, Math.min(text.length(), length));
  }

  public String text() {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      WRITER.write(json, fields);
    } catch (IOException e) {
      throw new UncheckedIOException("a StringWriter does not fail", e);
    }
    return text.toString();
  }

  private static Object plain(Object value) {
    return switch (value) {
      case JsonBody object -> object.fields;
      case Instant time -> time.truncatedTo(ChronoUnit.SECONDS).toString();
      default -> throw new IllegalStateException("no JSON type for " + value.getClass());
    };
  }
}
