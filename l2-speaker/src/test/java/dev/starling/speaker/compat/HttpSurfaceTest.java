package dev.starling.speaker.compat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpSurfaceTest {
  @Test
  void routesKeepTheirStatusCodesAndContentTypes() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String state : List.of("healthy", "unhealthy")) {
      try (LoopbackPages pages = new LoopbackPages(state.equals("healthy"))) {
        for (String path : List.of("/", "/healthz", "/readyz", "/status", "/metrics", "/nothing")) {
          for (String method : List.of("GET", "HEAD", "DELETE")) {
            LoopbackPages.Page page = LoopbackPages.request(method, pages.address(), path);
            String request = state + " " + method + " " + path;
            lines.add(request + " answers " + page.code());
            lines.add(request + " has type " + page.type());
            lines.add((request + " says " + page.body().lines().findFirst().orElse("")).strip());
          }
        }
      }
    }
    Baseline.assertKept("http.txt", lines);
  }

  /** The membership and Kubernetes parts are in {@link RunningSpeakerSurfaceTest}. */
  @Test
  void statusKeepsItsFields() throws IOException {
    try (LoopbackPages pages = new LoopbackPages(true)) {
      String json = LoopbackPages.request("GET", pages.address(), "/status").body();
      List<String> lines = new ArrayList<>(Lines.jsonTypes(json));
      lines.addAll(Lines.jsonValues(json));
      Baseline.assertKept("status.txt", lines);
    }
  }
}
