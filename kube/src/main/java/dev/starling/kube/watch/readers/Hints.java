package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.Weight;
import java.util.List;

/** The zones and the nodes whose kube-proxy should prefer an endpoint. */
public record Hints(List<String> zones, List<String> nodes) {
  static final Hints NONE = new Hints(List.of(), List.of());

  long bytes() {
    return Weight.of(zones) + Weight.of(nodes);
  }
}
