package dev.starling.cli.check;

/**
 * A difference between the settings and this host.
 *
 * @param text the line of {@code starling check}
 */
public record HostWarning(Kind kind, String text) {
  /** Decides how {@code starling doctor} rates the warning. */
  public enum Kind {
    /** The host cannot use an address or interface that the speaker needs. */
    UNUSABLE,
    /** An IP, a route or the witness may be on the wrong network. */
    MISPLACED,
    NO_FRR,
    BGP_PEER;

    HostWarning of(String text) {
      return new HostWarning(this, text);
    }
  }
}
