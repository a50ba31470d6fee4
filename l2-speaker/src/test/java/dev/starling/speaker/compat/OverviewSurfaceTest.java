package dev.starling.speaker.compat;

import dev.starling.speaker.report.overview.OverviewSamples;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class OverviewSurfaceTest {
  @Test
  void theRoutesKeepTheirFields() throws IOException {
    Baseline.assertKept("overview.txt", Lines.jsonTypes(OverviewSamples.bodies().text()));
  }
}
