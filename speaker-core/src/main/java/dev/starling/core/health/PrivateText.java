package dev.starling.core.health;

/**
 * An error that may quote a user's secret, such as a program's output or a line of the settings.
 * Formatting and JSON give only the summary, so a problem, a metric or a report to the peers cannot
 * leak the rest. It is no record, because the JSON mapper would write every component of one.
 */
public final class PrivateText {
  public static final PrivateText NONE = plain("");

  private final String summary;
  private final String full;

  /**
   * Creates a text.
   *
   * @param summary only names, numbers and Starling's own words
   * @param full what the log and root's {@code status} show instead
   */
  public PrivateText(String summary, String full) {
    this.summary = summary;
    this.full = full;
  }

  /** Returns a text that quotes nothing. */
  public static PrivateText plain(String summary) {
    return new PrivateText(summary, summary);
  }

  /** Returns a text whose full form is {@code summary: quote}. */
  public static PrivateText quoting(String summary, String quote) {
    return new PrivateText(summary, quote.isEmpty() ? summary : summary + ": " + quote);
  }

  public boolean isEmpty() {
    return summary.isEmpty();
  }

  /** Returns the full text. {@code ModuleRulesTest} lists the classes that may call this. */
  public String reveal() {
    return full;
  }

  @Override
  public String toString() {
    return summary;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PrivateText text
        && summary.equals(text.summary)
        && full.equals(text.full);
  }

  @Override
  public int hashCode() {
    return full.hashCode();
  }
}
