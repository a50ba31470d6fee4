package dev.starling.speaker.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.starling.membership.Problem;
import dev.starling.speaker.announce.address.AddressReport;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.apps.hooks.ApplicationStatus;
import dev.starling.speaker.core.FlightRecord;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.core.linkcheck.LinkEvidence;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.log.FlightStory;
import dev.starling.speaker.log.JsonValues;
import dev.starling.speaker.report.assignment.AssignmentReport;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/** Writes a status as the JSON that the package's description promises. */
public final class StatusJson {
  private static final JsonFactory JSON = new JsonFactory();
  private static final double NANOS_PER_MILLI = 1e6;

  private StatusJson() {}

  /** Writes {@code report} and leaves {@code out} open. */
  public static void write(StatusReport report, OutputStream out) throws IOException {
    write(report, Findings.NONE, out);
  }

  /** Writes {@code report} with the current {@code findings}, and leaves {@code out} open. */
  @Internal
  public static void write(StatusReport report, Findings findings, OutputStream out)
      throws IOException {
    try (JsonGenerator json = JSON.createGenerator(out)) {
      json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
      // A page that breaks off must not look whole.
      json.disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
      SpeakerStatus speaker = report.speaker();
      json.writeStartObject();
      json.writeStringField("version", report.version());
      json.writeNumberField("uptimeMillis", report.uptimeMillis());
      json.writeStringField("time", report.time().toString());
      json.writeStringField("node", speaker.node());
      json.writeObjectFieldStart("state");
      json.writeStringField("name", speaker.state().name());
      json.writeNumberField("ageMillis", speaker.stateAgeMillis());
      json.writeStringField("why", speaker.why());
      json.writeEndObject();
      json.writeBooleanField("majority", speaker.majority());
      json.writeNumberField("expected", speaker.expected());
      json.writeBooleanField("witnessed", speaker.witnessed());
      problems(json, "problems", findings.problems());
      warnings(json, findings);
      permit(json, speaker.permit());
      view(json, speaker.view());
      restarts(json, findings.graces(), speaker.atNanos());
      links(json, speaker, findings.links());
      ips(json, speaker, findings.addresses());
      if (BgpFields.isInUse(findings.bgp())) {
        value(json, "bgp", BgpFields.of(findings.bgp()));
      }
      AssignmentReport assignment = findings.assignment();
      if (assignment != null) {
        value(json, "assignment", assignment.fields());
      }
      applications(json, findings.applications());
      failovers(json, speaker);
      json.writeFieldName("membership");
      JsonValues.write(json, report.membership());
      if (!report.kubernetes().isEmpty()) {
        json.writeFieldName("kubernetes");
        JsonValues.write(json, report.kubernetes());
      }
      config(json, report.config());
      json.writeStringField("scheduling", report.scheduling());
      json.writeEndObject();
      json.writeRaw('\n');
    }
  }

  private static void warnings(JsonGenerator json, Findings findings) throws IOException {
    List<Problem> warnings = new ArrayList<>(findings.addresses().warnings());
    AssignmentReport assignment = findings.assignment();
    if (assignment != null) {
      warnings.addAll(assignment.warnings());
    }
    if (!warnings.isEmpty()) {
      problems(json, "warnings", warnings);
    }
  }

  private static void problems(JsonGenerator json, String name, List<Problem> problems)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (Problem problem : problems) {
      json.writeStartObject();
      json.writeStringField("cause", problem.cause());
      json.writeStringField("peer", problem.peer());
      json.writeStringField("message", problem.message());
      json.writeStringField("remedy", problem.remedy());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void applications(JsonGenerator json, ApplicationStatus status)
      throws IOException {
    long now = System.nanoTime();
    if (!status.checks().isEmpty()) {
      value(json, "checks", status.checks().stream().map(each -> each.fields(now)).toList());
    }
    if (!status.commands().isEmpty()) {
      value(json, "commands", status.commands().stream().map(each -> each.fields(now)).toList());
    }
  }

  private static void permit(JsonGenerator json, SpeakerStatus.PermitStatus permit)
      throws IOException {
    json.writeObjectFieldStart("permit");
    json.writeBooleanField("held", permit.held());
    boolean endless = permit.remainingMillis() == -1;
    value(json, "remainingMillis", endless ? null : permit.remainingMillis());
    json.writeEndObject();
  }

  private static void view(JsonGenerator json, SpeakerStatus.@Nullable ViewStatus view)
      throws IOException {
    if (view == null) {
      json.writeNullField("view");
      return;
    }
    json.writeObjectFieldStart("view");
    json.writeStringField("epoch", view.epoch());
    json.writeNumberField("ageMillis", view.ageMillis());
    json.writeArrayFieldStart("members");
    for (SpeakerStatus.MemberStatus member : view.members()) {
      json.writeStartObject();
      json.writeStringField("node", member.node());
      json.writeStringField("member", member.member());
      json.writeBooleanField("self", member.self());
      json.writeBooleanField("known", member.known());
      json.writeBooleanField("settled", member.settled());
      json.writeBooleanField("draining", member.draining());
      value(json, "usableLinks", member.usableLinks());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void restarts(JsonGenerator json, List<Grace> graces, long nowNanos)
      throws IOException {
    if (graces.isEmpty()) {
      return;
    }
    json.writeArrayFieldStart("restarts");
    for (Grace grace : graces) {
      json.writeStartObject();
      json.writeStringField("node", grace.node());
      json.writeBooleanField("planned", grace.planned());
      json.writeNumberField("remainingMillis", grace.leftMillis(nowNanos));
      json.writeNumberField("ips", grace.holders().size());
      json.writeNumberField("answering", grace.answered().size());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void links(
      JsonGenerator json, SpeakerStatus speaker, Map<String, LinkEvidence> checks)
      throws IOException {
    json.writeArrayFieldStart("links");
    for (SpeakerStatus.LinkStatus link : speaker.links()) {
      json.writeStartObject();
      json.writeStringField("name", link.name());
      json.writeBooleanField("present", link.present());
      json.writeBooleanField("up", link.up());
      json.writeBooleanField("carrier", link.carrier());
      json.writeBooleanField("usable", link.usable());
      value(json, "mac", link.mac());
      json.writeNumberField("index", link.index());
      json.writeBooleanField("witness", link.witness());
      json.writeStringField("obstacle", link.obstacle());
      LinkEvidence check = checks.get(link.name());
      value(json, "reaches", check == null ? null : check.reach().word());
      json.writeBooleanField("dead", check != null && check.dead());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void ips(JsonGenerator json, SpeakerStatus speaker, AddressReport addresses)
      throws IOException {
    json.writeArrayFieldStart("ips");
    for (SpeakerStatus.IpStatus ip : speaker.ips()) {
      json.writeStartObject();
      json.writeStringField("ip", ip.ip());
      json.writeStringField("service", ip.service());
      json.writeStringField("policy", ip.policy());
      value(json, "owner", ip.owner());
      json.writeBooleanField("owned", ip.owned());
      json.writeBooleanField("answering", ip.answering());
      value(json, "silence", ip.silence());
      value(json, "candidates", ip.candidates());
      value(json, "excluded", ip.excluded());
      value(json, "links", ip.links());
      json.writeNumberField("sinceMillis", ip.sinceMillis());
      String mode = addresses.modes().get(ip.service());
      if (mode != null) {
        json.writeStringField("address", mode);
        value(json, "addressOn", addresses.links().getOrDefault(ip.ip(), List.of()));
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void failovers(JsonGenerator json, SpeakerStatus speaker) throws IOException {
    json.writeArrayFieldStart("failovers");
    for (FlightRecord flight : speaker.failovers()) {
      FlightStory story = FlightStory.of(flight);
      OptionalDouble total = story.totalMillis();
      json.writeStartObject();
      json.writeStringField("cause", flight.cause().name());
      json.writeStringField("from", flight.from());
      json.writeStringField("to", flight.to());
      json.writeStringField("epoch", flight.epoch());
      value(json, "ips", flight.ips());
      json.writeNumberField("ipCount", flight.ipCount());
      value(json, "agoMillis", agoMillis(story, speaker.atNanos()));
      value(json, "totalMillis", total.isEmpty() ? null : total.getAsDouble());
      json.writeArrayFieldStart("phases");
      for (FlightStory.Phase phase : story.phases()) {
        json.writeStartObject();
        json.writeStringField("name", phase.key());
        json.writeNumberField("millis", phase.millis());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static @Nullable Long agoMillis(FlightStory story, long atNanos) {
    return story.phases().isEmpty()
        ? null
        : Math.round((atNanos - story.startNanos()) / NANOS_PER_MILLI);
  }

  private static void config(JsonGenerator json, ConfigStatus config) throws IOException {
    json.writeObjectFieldStart("config");
    json.writeStringField("file", config.file());
    json.writeStringField("loadedAt", config.loadedAt().toString());
    json.writeBooleanField("good", config.faults().isEmpty());
    value(json, "faults", config.faults());
    json.writeEndObject();
  }

  private static void value(JsonGenerator json, String name, @Nullable Object value)
      throws IOException {
    json.writeFieldName(name);
    JsonValues.write(json, value);
  }
}
