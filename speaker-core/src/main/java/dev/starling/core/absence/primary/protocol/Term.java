package dev.starling.core.absence.primary.protocol;

/**
 * The number of a promotion, and the host that it promotes. The number grows whenever another host
 * is promoted, and when a primary goes on without its standbys.
 *
 * <p>Terms put the primaries of a service in order without a clock. If n1 last served in term 1,
 * and a voter knows of term 2, then n1 lacks the writes of that term. Without the numbers a
 * returning n1 could not be told from an up-to-date standby, and its promotion would lose those
 * writes.
 */
public record Term(long number, String holder) {
  /** The term before the first promotion. */
  public static final Term NONE = new Term(0, "");

  private static final long LEAP = 1_000;

  /**
   * Returns a term for a promotion that some hosts cannot take part in. One of those may have
   * served in a term that nobody else knows, so the new term skips many numbers.
   */
  public static Term farAfter(long number, String holder) {
    return new Term((number / LEAP + 2) * LEAP, holder);
  }

  Term renamed(String from, String to) {
    return isHeldBy(from) ? new Term(number, to) : this;
  }

  public boolean isHeldBy(String host) {
    return holder.equals(host);
  }
}
