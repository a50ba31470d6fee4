package dev.starling.speaker.compat;

import dev.starling.speaker.Configs;
import dev.starling.speaker.report.assignment.AllocatorSamples;
import dev.starling.speaker.report.assignment.AssignmentReport;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AssignmentSurfaceTest {
  @Test
  void theStatusKeepsItsFields() throws IOException {
    var config = Configs.extended("{bind: 192.0.2.1, keyFile: key, kubernetes: {namespace: lb}}");
    var report = new AssignmentReport(AllocatorSamples.troubled(), "n1", config, List::of);
    Baseline.assertKept(
        "assignment-status.txt", Lines.jsonTypes(BgpSurfaceTest.json(report.fields())));
  }
}
