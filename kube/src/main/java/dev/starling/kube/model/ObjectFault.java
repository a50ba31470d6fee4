package dev.starling.kube.model;

import dev.starling.ipam.syntax.FaultReason;
import java.util.Comparator;

/**
 * An invalid part of an object, such as one bad range of a pool. Only that part is ignored, whereas
 * MetalLB rejects the whole configuration and keeps the last valid one. The planner passes each
 * fault to the log and the status, or the operator would not learn why a part has no effect.
 *
 * @param name the object's name, with a namespace only for a Service; empty for the whole kind
 * @param text the invalid part, truncated to {@value #TEXT_LENGTH_MAX} characters; may be empty
 */
public record ObjectFault(Kind kind, String name, FaultReason reason, String text)
    implements Comparable<ObjectFault> {
  /** The most characters of {@code name} and of {@code text}, each. */
  public static final int TEXT_LENGTH_MAX = 320;

  private static final Comparator<ObjectFault> ORDER =
      Comparator.comparing(ObjectFault::kind)
          .thenComparing(ObjectFault::name)
          .thenComparing(ObjectFault::reason)
          .thenComparing(ObjectFault::text);

  public ObjectFault {
    name = cut(name);
    text = cut(text);
  }

  public enum Kind {
    POOL,
    ADVERTISEMENT,
    NODE,
    POD,
    SERVICE
  }

  @Override
  public int compareTo(ObjectFault other) {
    return ORDER.compare(this, other);
  }

  private static String cut(String text) {
    return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX);
  }
}
