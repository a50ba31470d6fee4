package dev.starling.speaker.compat;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.frr.daemon.GuardedDaemons;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.state.FrrState;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.BgpEvents;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.announce.bgp.observe.BgpSamples;
import dev.starling.speaker.serve.log.JsonValues;
import dev.starling.speaker.serve.log.NoteLine;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** The status fields and log events of BGP. Its metrics are in {@link MetricsSurfaceTest}. */
class BgpSurfaceTest {
  @Test
  void theStatusKeepsItsFields() throws IOException {
    Baseline.assertKept(
        "bgp-status.txt",
        Lines.jsonTypes(Json.text(Objects.requireNonNull(BgpFields.of(BgpSamples.full())))));
  }

  @Test
  void eventsKeepTheirNamesLevelsAndFields() throws IOException {
    BgpReport full = BgpSamples.full();
    var lost = new FrrState.DaemonState(Daemon.BGPD, false, "", "closed", 1);
    var down = new FrrState.BfdState("down", 0, "timeout", 1, 1, 1, 1, false, false);
    var frr = new FrrState(List.of(lost), Map.of(), Map.of("192.0.2.1", down), List.of(), false, 1);
    List<NoteLine> events = new ArrayList<>(BgpEvents.between(BgpReport.NONE, full));
    events.addAll(BgpEvents.between(full, new BgpReport(BgpStatus.NONE, full.routing(), frr)));
    events.addAll(BgpEvents.between(full, BgpReport.NONE));
    List<String> lines = new ArrayList<>();
    lines.add(GuardedDaemons.OUTPUT_EVENT + " is " + GuardedDaemons.OUTPUT_LEVEL);
    for (NoteLine line : events) {
      lines.add(line.event() + " is " + line.level());
      Lines.jsonTypes(json(line.fields())).forEach(field -> lines.add(line.event() + " " + field));
    }
    Baseline.assertKept("bgp-log.txt", lines);
  }

  private static String json(Object value) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
      JsonValues.write(json, value);
    }
    return text.toString();
  }
}
