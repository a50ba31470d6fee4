package dev.starling.speaker.kube.plan;

import java.util.Comparator;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * Something that Kubernetes has, and that is not announced as it asks.
 *
 * @param what the object
 * @param reason in one word, for logs, metrics and events
 * @param detail the part of it that is meant; may be empty
 * @param fault whether the object is as it should be, and somebody has to mend something
 */
public record Unplanned(String what, String reason, String detail, boolean fault)
    implements Comparable<Unplanned> {
  private static final Comparator<Unplanned> ORDER =
      Comparator.comparing(Unplanned::what)
          .thenComparing(Unplanned::reason)
          .thenComparing(Unplanned::detail)
          .thenComparing(Unplanned::fault);

  /** One by what the object itself says. */
  public Unplanned(String what, String reason, String detail) {
    this(what, reason, detail, false);
  }

  /** Whether {@code what} is a whole Service. Any other object comes after its kind. */
  @Internal
  public static boolean isService(String what) {
    return what.contains("/") && !what.contains(" ");
  }

  @Override
  public int compareTo(Unplanned other) {
    return ORDER.compare(this, other);
  }

  /** As a line for people. */
  @Override
  public String toString() {
    return what + ": " + reason + (detail.isEmpty() ? "" : " (" + detail + ")");
  }
}
