package dev.starling.speaker.kube.assign.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.Notice;
import dev.starling.ipam.model.Usage;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The bodies of the allocator's writes. Every patch is a JSON merge patch. */
public final class Bodies {
  /** The field manager, and the source of Events. */
  public static final String MANAGER = "starling-speaker";

  private static final int INSTANCE_LENGTH_MAX = 128;
  private static final int EVENT_PREFIX_MAX = 200;
  private static final int MESSAGE_LENGTH_MAX = 1_000;
  private static final JsonFactory FACTORY = new JsonFactory();

  @FunctionalInterface
  private interface Fields {
    void write(JsonGenerator json) throws IOException;
  }

  private Bodies() {}

  public static String newClaim(ServiceIp ip, List<Claim.Holder> holders) {
    return object(
        json -> {
          kind(json, "coordination.k8s.io/v1", "Lease");
          json.writeObjectFieldStart("metadata");
          json.writeStringField("name", ClaimFormat.name(ip));
          json.writeObjectFieldStart("labels");
          json.writeStringField(ClaimFormat.LABEL, "true");
          json.writeEndObject();
          json.writeObjectFieldStart("annotations");
          json.writeStringField(ClaimFormat.IP, ip.text());
          json.writeStringField(ClaimFormat.HOLDERS, ClaimFormat.text(holders));
          json.writeEndObject();
          json.writeEndObject();
        });
  }

  public static String holders(Claim read, List<Claim.Holder> holders) {
    return object(
        json ->
            annotate(
                json,
                read.uid(),
                read.version(),
                fields -> fields.writeStringField(ClaimFormat.HOLDERS, ClaimFormat.text(holders))));
  }

  public static String deletion(Claim read) {
    return object(
        json -> {
          kind(json, "v1", "DeleteOptions");
          json.writeObjectFieldStart("preconditions");
          conditions(json, read.uid(), read.version());
          json.writeEndObject();
        });
  }

  /** Sets the IPs and the pool, or removes both. It also removes an old fence. */
  public static String status(Request.WriteStatus write) {
    Claim.Holder service = write.service();
    List<ServiceIp> ips = write.ips();
    String pool = write.pool();
    return object(
        json -> {
          annotate(
              json,
              service.uid(),
              service.version(),
              fields -> {
                fields.writeStringField(
                    Annotations.PREFIX + Annotations.FROM_POOL,
                    ips.isEmpty() || pool.isEmpty() ? null : pool);
                fields.writeNullField(Annotations.OLD_PREFIX + Annotations.FROM_POOL);
                fields.writeStringField(
                    Annotations.POOL_SOURCE,
                    write.fromSettings() && !ips.isEmpty() ? Annotations.SETTINGS : null);
                fields.writeNullField(Annotations.FENCE);
              });
          json.writeObjectFieldStart("status");
          json.writeObjectFieldStart("loadBalancer");
          json.writeArrayFieldStart("ingress");
          for (ServiceIp ip : ips) {
            json.writeStartObject();
            json.writeStringField("ip", ip.text());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeEndObject();
          json.writeEndObject();
        });
  }

  public static String fence(Claim.Holder service) {
    return object(
        json ->
            annotate(
                json,
                service.uid(),
                service.version(),
                fields ->
                    fields.writeStringField(Annotations.FENCE, Long.toString(service.version()))));
  }

  public static String usage(Usage usage) {
    return object(
        json -> {
          json.writeObjectFieldStart("status");
          json.writeNumberField("assignedIPv4", usage.assignedIpv4());
          json.writeNumberField("assignedIPv6", usage.assignedIpv6());
          json.writeNumberField("availableIPv4", usage.availableIpv4());
          json.writeNumberField("availableIPv6", usage.availableIpv6());
          json.writeEndObject();
        });
  }

  /**
   * Returns an Event.
   *
   * @param namespace of the Service or pool
   * @param serial makes the name unique
   */
  public static String event(
      Notice notice, String namespace, String node, Instant now, long serial) {
    String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
    return object(
        json -> {
          kind(json, "v1", "Event");
          json.writeObjectFieldStart("metadata");
          json.writeStringField(
              "name", cut(notice.name(), EVENT_PREFIX_MAX) + "." + Long.toHexString(serial));
          json.writeEndObject();
          json.writeObjectFieldStart("involvedObject");
          if (notice.namespace().isEmpty()) {
            kind(json, "metallb.io/v1beta1", "IPAddressPool");
          } else {
            kind(json, "v1", "Service");
          }
          json.writeStringField("name", notice.name());
          json.writeStringField("namespace", namespace);
          json.writeStringField("uid", notice.uid());
          json.writeEndObject();
          json.writeStringField("reason", notice.reason());
          json.writeStringField("type", notice.warning() ? "Warning" : "Normal");
          json.writeStringField("message", cut(notice.message(), MESSAGE_LENGTH_MAX));
          json.writeObjectFieldStart("source");
          json.writeStringField("component", MANAGER);
          json.writeStringField("host", node);
          json.writeEndObject();
          json.writeStringField("reportingComponent", MANAGER);
          json.writeStringField("reportingInstance", cut(node, INSTANCE_LENGTH_MAX));
          json.writeNumberField("count", 1);
          json.writeStringField("firstTimestamp", time);
          json.writeStringField("lastTimestamp", time);
        });
  }

  private static void annotate(JsonGenerator json, String uid, long version, Fields annotations)
      throws IOException {
    json.writeObjectFieldStart("metadata");
    conditions(json, uid, version);
    json.writeObjectFieldStart("annotations");
    annotations.write(json);
    json.writeEndObject();
    json.writeEndObject();
  }

  private static void conditions(JsonGenerator json, String uid, long version) throws IOException {
    if (version <= 0) {
      throw new IllegalArgumentException("a write at version " + version + " is unconditional");
    }
    json.writeStringField("uid", uid);
    json.writeStringField("resourceVersion", Long.toString(version));
  }

  private static void kind(JsonGenerator json, String version, String kind) throws IOException {
    json.writeStringField("apiVersion", version);
    json.writeStringField("kind", kind);
  }

  private static String cut(String text, int length) {
    return text.substring(0, Math.min(text.length(), length));
  }

  private static String object(Fields fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      json.writeStartObject();
      fields.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("a StringWriter does not fail", e);
    }
    return text.toString();
  }
}
