package dev.starling.kube.plan;

import dev.starling.kube.model.ObjectName;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells the owner of a Service which of its annotations have no effect, and why. The planners
 * collect it, and the leader posts it as a Warning Event, since a tenant cannot read the speakers'
 * logs.
 *
 * @param uid the Service's, which an Event needs for {@code kubectl describe} to show it
 */
public record IgnoredAnnotations(String uid, String text) {
  /** Joins the texts of two planners, because a Service has only one such Warning. */
  public static Map<ObjectName, IgnoredAnnotations> join(
      Map<ObjectName, IgnoredAnnotations> first, Map<ObjectName, IgnoredAnnotations> second) {
    Map<ObjectName, IgnoredAnnotations> all = new HashMap<>(first);
    second.forEach(
        (name, next) ->
            all.merge(
                name,
                next,
                (was, _) -> new IgnoredAnnotations(was.uid, was.text + ". " + next.text)));
    return all;
  }
}
