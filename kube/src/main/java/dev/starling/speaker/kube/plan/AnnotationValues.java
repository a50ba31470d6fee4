package dev.starling.speaker.kube.plan;

import dev.starling.speaker.kube.model.KubeService;
import dev.starling.speaker.kube.model.ObjectName;
import dev.starling.speaker.kube.plan.ConnectionPlanner.Parser;
import dev.starling.speaker.kube.writes.IgnoredAnnotations;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the annotations for connections and balance, and collects those that are ignored. */
final class AnnotationValues {
  private static final int VALUE_LENGTH_MAX = 64;

  final Map<ObjectName, IgnoredAnnotations> ignored = new HashMap<>();

  /** Returns null if the Service lacks the annotation, or its value is invalid. */
  <T> @Nullable T of(KubeService service, String annotation, Parser<T> parser) {
    String text = service.annotations().get(annotation);
    if (text != null && text.length() > VALUE_LENGTH_MAX) {
      ignore(service, annotation, "it has more than " + VALUE_LENGTH_MAX + " characters");
      return null;
    }
    return text == null
        ? null
        : parser.parse(text.strip(), why -> ignore(service, annotation, why));
  }

  /** Records a fault once, although each IP of a Service may find it. */
  void ignore(KubeService service, String annotation, String why) {
    String text = (annotation + " is ignored: " + why).replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    ignored.merge(
        service.name(),
        new IgnoredAnnotations(service.uid(), text),
        (was, _) ->
            was.text().contains(text)
                ? was
                : new IgnoredAnnotations(was.uid(), was.text() + ". " + text));
  }
}
