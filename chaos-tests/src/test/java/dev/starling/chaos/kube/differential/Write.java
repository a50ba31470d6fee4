package dev.starling.chaos.kube.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A user's request to the API server. */
record Write(String method, String path, Map<?, ?> body) {
  /** Returns the requests that turn one set of objects into another; both are keyed by path. */
  static List<Write> between(
      Map<String, Map<String, Object>> before, Map<String, Map<String, Object>> after) {
    List<Write> writes = new ArrayList<>();
    after.forEach(
        (path, object) -> {
          Map<String, Object> old = before.get(path);
          if (old == null) {
            writes.add(new Write("POST", path.substring(0, path.lastIndexOf('/')), object));
          } else if (!old.equals(object)) {
            writes.add(new Write("PATCH", path, mergePatch(old, object)));
          }
        });
    before.keySet().stream()
        .filter(path -> !after.containsKey(path))
        .forEach(path -> writes.add(new Write("DELETE", path, Map.of())));
    return writes;
  }

  /** RFC 7386. It leaves alone what the allocators have written. */
  private static Map<Object, Object> mergePatch(Map<?, ?> before, Map<?, ?> after) {
    Map<Object, Object> patch = new HashMap<>();
    before.keySet().stream()
        .filter(key -> !after.containsKey(key))
        .forEach(k -> patch.put(k, null));
    after.forEach(
        (key, value) -> {
          Object old = before.get(key);
          if (!value.equals(old)) {
            boolean nested = old instanceof Map && value instanceof Map;
            patch.put(key, nested ? mergePatch((Map<?, ?>) old, (Map<?, ?>) value) : value);
          }
        });
    return patch;
  }
}
