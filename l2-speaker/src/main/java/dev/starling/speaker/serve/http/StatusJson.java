package dev.starling.speaker.serve.http;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.serve.log.JsonValues;
import dev.starling.speaker.status.json.Json;
import dev.starling.speaker.status.node.KubernetesStatus;
import dev.starling.speaker.status.node.NodeStatus;
import java.io.IOException;
import java.io.OutputStream;

/** Writes a {@link StatusReport} in the form of {@code /status}. */
public final class StatusJson {

  private StatusJson() {}

  /** Writes {@code report} and leaves {@code out} open. */
  public static void write(StatusReport report, OutputStream out) throws IOException {
    ConfigStatus config = report.config();
    NodeStatus status =
        new StatusAssembler(report.speaker())
            .process(report.version(), report.uptimeMillis(), report.time(), report.scheduling())
            .config(
                new NodeStatus.Config(config.file(), config.loadedAt().toString(), config.faults()))
            .kubernetes(report.kubernetes().isEmpty() ? null : Json.empty(KubernetesStatus.class))
            .build();
    try (JsonGenerator json = Json.generator(out)) {
      json.writeStartObject();
      for (var field : Json.fields(status).entrySet()) {
        json.writeFieldName(field.getKey());
        // The report's maps may have any fields, so they take the place of the typed parts.
        switch (field.getKey()) {
          case "membership" -> JsonValues.write(json, report.membership());
          case "kubernetes" -> JsonValues.write(json, report.kubernetes());
          default -> Json.write(json, field.getValue());
        }
      }
      json.writeEndObject();
      json.writeRaw('\n');
    }
  }
}
