package dev.starling.histories.script;

import java.util.Locale;

/** How scripts spell constants. */
public final class Words {
  private Words() {}

  /** Returns the name in lower case, with hyphens. */
  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
