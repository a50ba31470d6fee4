package dev.starling.speaker.compat;

import dev.starling.speaker.report.why.WhySamples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WhySurfaceTest {
  @Test
  void theRouteKeepsItsStatusCodesAndFields() throws IOException {
    List<String> lines = new ArrayList<>();
    try (LoopbackPages pages = new LoopbackPages(true, Map.of("/api/why", WhySamples.route()))) {
      for (String query : List.of("web", "mail", "far", "wbe", "")) {
        LoopbackPages.Page page =
            LoopbackPages.request("GET", pages.address(), "/api/why?q=" + query);
        lines.add("q=" + query + " answers " + page.code() + " " + page.type());
        lines.addAll(Lines.jsonTypes(page.body()));
      }
    }
    Baseline.assertKept("why.txt", lines);
  }
}
