package dev.starling.speaker.compat;

import dev.starling.speaker.report.assignment.AllocatorSamples;
import dev.starling.speaker.report.node.NodeSamples;
import dev.starling.status.json.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class AssignmentSurfaceTest {
  @Test
  void theStatusKeepsItsFields() throws IOException {
    String json = Json.text(NodeSamples.assignment(AllocatorSamples.troubled()));
    Baseline.assertKept("assignment-status.txt", Lines.jsonTypes(json));
  }
}
