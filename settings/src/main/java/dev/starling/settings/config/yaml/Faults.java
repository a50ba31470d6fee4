package dev.starling.settings.config.yaml;

import dev.starling.election.Plural;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.OmittedSetting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Collects what is wrong with one file. */
public final class Faults {
  /** More would not be read; a file of 20,000 bad IPs has one cause. */
  public static final int MAX_TOLD = 100;

  private static final int MAX_SHOWN = 60;

  private final List<Fault> told = new ArrayList<>();
  private final List<OmittedSetting> leftOut = new ArrayList<>();
  private int count;

  /** Notes a fault at a node. */
  public void add(YamlNode at, String path, String problem, String remedy) {
    add(new Fault(at.line(), at.column(), path, problem, remedy));
  }

  public void add(Fault fault) {
    count++;
    if (told.size() < MAX_TOLD) {
      told.add(fault);
    }
  }

  /** Notes a setting that is not applied. It is no fault, so the file stays valid. */
  public void leaveOut(YamlNode at, String path, String cause, String remedy) {
    if (leftOut.size() < MAX_TOLD) {
      leftOut.add(new OmittedSetting(at.line(), path, cause, remedy));
    }
  }

  /** Returns the first {@link #MAX_TOLD} settings that are not applied. */
  public List<OmittedSetting> leftOut() {
    return List.copyOf(leftOut);
  }

  /** How many so far, the untold ones as well. */
  public int count() {
    return count;
  }

  /** In the order of the file; the last one counts those that are left out. */
  public List<Fault> inOrder() {
    List<Fault> ordered = new ArrayList<>(told);
    ordered.sort(Comparator.comparingInt(Fault::line).thenComparingInt(Fault::column));
    if (count > told.size()) {
      Fault last = ordered.getLast();
      String problem = "and " + Plural.of(count - told.size(), "more fault");
      ordered.add(new Fault(last.line(), last.column(), "", problem, "mend these first"));
    }
    return List.copyOf(ordered);
  }

  /** A value in quotes, short and without control characters, fit for a terminal and a log. */
  public static String shown(String value) {
    return '"' + visible(value, MAX_SHOWN) + '"';
  }

  /** At most {@code max} characters of {@code text}, with a ? for each that cannot be seen. */
  public static String visible(String text, int max) {
    StringBuilder visible = new StringBuilder();
    text.codePoints().limit(max).map(c -> unseen(c) ? '?' : c).forEach(visible::appendCodePoint);
    return visible.append(text.codePointCount(0, text.length()) > max ? "…" : "").toString();
  }

  /** The name of a space or an invisible character. */
  public static String nameOf(int c) {
    return switch (c) {
      case ' ' -> "a space";
      case 0xa0 -> "a no-break space (U+00A0)";
      default -> String.format(Locale.ROOT, "the invisible character U+%04X", c);
    };
  }

  public static boolean unseen(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }
}
