package dev.starling.speaker.kube.deadnode.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.starling.speaker.kube.deadnode.rules.Action;
import dev.starling.speaker.kube.deadnode.rules.PodRef;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The bodies of the requests for marking. */
public final class MarkBodies {
  /** The field manager, and the source of Events. */
  public static final String MANAGER = "starling-speaker";

  /** The reason in a marked Pod's condition. The admission policy allows no other. */
  public static final String REASON = "StarlingDeadNode";

  private static final int EVENT_PREFIX_MAX = 200;
  private static final JsonFactory FACTORY = new JsonFactory();

  /** Writes the fields of an object. */
  @FunctionalInterface
  interface Content {
    void write(JsonGenerator json) throws IOException;
  }

  private MarkBodies() {}

  /** Returns a strategic merge patch of one condition. The uid makes it fail on another Pod. */
  public static String mark(Action.Mark mark, String speaker, Instant now) {
    return object(
        json -> {
          json.writeObjectFieldStart("metadata");
          json.writeStringField("uid", mark.pod().uid());
          json.writeEndObject();
          json.writeObjectFieldStart("status");
          json.writeArrayFieldStart("conditions");
          json.writeStartObject();
          json.writeStringField("type", "Ready");
          json.writeStringField("status", "False");
          json.writeStringField("reason", REASON);
          json.writeStringField(
              "message", "The speaker on " + speaker + " finds node " + mark.node() + " dead.");
          json.writeStringField("lastTransitionTime", time(now));
          json.writeEndObject();
          json.writeEndArray();
          json.writeEndObject();
        });
  }

  /** Returns an Event on a Pod. */
  public static String event(Action.PodEvent event, String speaker, Instant now) {
    PodRef pod = event.pod();
    String prefix = pod.name().substring(0, Math.min(pod.name().length(), EVENT_PREFIX_MAX));
    return object(
        json -> {
          json.writeStringField("apiVersion", "v1");
          json.writeStringField("kind", "Event");
          json.writeObjectFieldStart("metadata");
          json.writeStringField("generateName", prefix + "-");
          json.writeEndObject();
          json.writeObjectFieldStart("involvedObject");
          json.writeStringField("apiVersion", "v1");
          json.writeStringField("kind", "Pod");
          json.writeStringField("namespace", pod.namespace());
          json.writeStringField("name", pod.name());
          json.writeStringField("uid", pod.uid());
          json.writeEndObject();
          json.writeStringField("reason", event.reason());
          json.writeStringField("type", event.warning() ? "Warning" : "Normal");
          json.writeStringField("message", event.message());
          json.writeObjectFieldStart("source");
          json.writeStringField("component", MANAGER);
          json.writeStringField("host", speaker);
          json.writeEndObject();
          json.writeStringField("reportingComponent", MANAGER);
          json.writeNumberField("count", 1);
          json.writeStringField("firstTimestamp", time(now));
          json.writeStringField("lastTimestamp", time(now));
        });
  }

  /** Returns the question whether this account may mark Pods in a namespace. */
  public static String review(String namespace) {
    return object(
        json -> {
          json.writeStringField("apiVersion", "authorization.k8s.io/v1");
          json.writeStringField("kind", "SelfSubjectAccessReview");
          json.writeObjectFieldStart("spec");
          json.writeObjectFieldStart("resourceAttributes");
          json.writeStringField("verb", "patch");
          json.writeStringField("resource", "pods");
          json.writeStringField("subresource", "status");
          json.writeStringField("namespace", namespace);
          json.writeEndObject();
          json.writeEndObject();
        });
  }

  private static String time(Instant now) {
    return now.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  static String object(Content content) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      json.writeStartObject();
      content.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("a StringWriter does not fail", e);
    }
    return text.toString();
  }
}
