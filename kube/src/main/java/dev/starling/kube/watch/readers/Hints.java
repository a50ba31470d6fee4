package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Weight;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonParser;

/** The zones and the nodes whose kube-proxy should prefer an endpoint. */
public record Hints(List<String> zones, List<String> nodes) {
  static final Hints NONE = new Hints(List.of(), List.of());

  static Hints read(JsonParser json) throws IOException {
    List<String> zones = new ArrayList<>();
    List<String> nodes = new ArrayList<>();
    JsonStream.object(
        json,
        (name, value) -> {
          switch (name) {
            case "forZones" -> zones.addAll(JsonStream.textsOf(value, "name"));
            case "forNodes" -> nodes.addAll(JsonStream.textsOf(value, "name"));
            default -> {}
          }
        });
    return new Hints(List.copyOf(zones), List.copyOf(nodes));
  }

  long bytes() {
    return Weight.of(zones) + Weight.of(nodes);
  }
}
