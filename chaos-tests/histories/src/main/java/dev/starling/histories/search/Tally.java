package dev.starling.histories.search;

import java.util.List;

/**
 * The verdict of a search. A history counts once, with its worst finding.
 *
 * @param mild how many histories have only mild findings
 * @param serious how many histories have a serious finding
 */
record Tally(long histories, long mild, long serious) {
  static final Tally EMPTY = new Tally(0, 0, 0);

  private static final int ALLOWED = 10;
  private static final int PER = 4_000;

  Tally plus(List<Violation> found) {
    boolean isSerious = found.stream().anyMatch(it -> it.harm().isSerious());
    boolean isMild = !isSerious && !found.isEmpty();
    return new Tally(histories + 1, mild + (isMild ? 1 : 0), serious + (isSerious ? 1 : 0));
  }

  /** A shorter search has the whole allowance, because a few histories prove no rate. */
  long allowed() {
    return Math.max(histories, PER) * ALLOWED / PER;
  }

  boolean fails() {
    return serious > 0 || mild > allowed();
  }

  String text() {
    return "%s histories, %s serious and %s mild findings (%s mild are allowed); %s in 4,000"
        .formatted(
            histories,
            serious,
            mild,
            allowed(),
            Math.round((double) (mild + serious) * PER / Math.max(1, histories)));
  }
}
