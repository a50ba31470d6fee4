package dev.starling.kube.plan;

import java.util.Comparator;

/**
 * A Kubernetes object that is not announced or applied as specified. The core sees only what is in
 * the plan, so it cannot explain what is missing from it. The planners therefore list these
 * entries, and the log and the status show them. Without them, an operator would find a silent IP
 * and no cause.
 *
 * @param what the object
 * @param reason one word, for logs, metrics and Events
 * @param detail the offending value; may be empty
 * @param fault whether this is a failure that an operator must fix
 */
public record Unplanned(String what, String reason, String detail, boolean fault)
    implements Comparable<Unplanned> {
  private static final Comparator<Unplanned> ORDER =
      Comparator.comparing(Unplanned::what)
          .thenComparing(Unplanned::reason)
          .thenComparing(Unplanned::detail)
          .thenComparing(Unplanned::fault);

  /** Creates an entry that is not reported as a failure. */
  public Unplanned(String what, String reason, String detail) {
    this(what, reason, detail, /* fault= */ false);
  }

  /** Whether {@code what} names a whole Service. Other names begin with a kind and a space. */
  public static boolean isService(String what) {
    return what.contains("/") && !what.contains(" ");
  }

  @Override
  public int compareTo(Unplanned other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return what + ": " + reason + (detail.isEmpty() ? "" : " (" + detail + ")");
  }
}
