package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.Rejection;
import dev.starling.ipam.syntax.Limits;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects what one BGP plan could not apply, for the log and the status. Without these entries, an
 * operator would see a missing session or route and no cause.
 *
 * <p>The texts quote objects that others write. So each is listed once, its control characters are
 * replaced so that it cannot forge a log line, and their number and length are limited.
 */
final class Rejections {
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
  private static final int LENGTH_MAX = 500;

  private final Set<Rejection> all = new LinkedHashSet<>();

  void fault(String what, String reason, String detail) {
    add(what, reason, detail, /* fault= */ true);
  }

  /** Adds a name in a list that refers to nothing. The rest of the object applies. */
  void unknownName(String what, String field, String kind, String name) {
    String detail =
        "%s: no %s has the name %s; the rest applies".formatted(field, kind, Literals.quoted(name));
    fault(what, "unknownName", detail);
  }

  /** Adds a notice about something that has no effect, which may be intended. */
  void note(String what, String reason, String detail) {
    add(what, reason, detail, /* fault= */ false);
  }

  private void add(String what, String reason, String detail, boolean fault) {
    if (all.size() < Limits.FAULTS) {
      all.add(new Rejection(printable(what), reason, printable(detail), fault));
    }
  }

  private static String printable(String text) {
    String cut = text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text;
    return UNPRINTABLE.matcher(cut).replaceAll("?");
  }

  List<Rejection> list() {
    return List.copyOf(all);
  }
}
