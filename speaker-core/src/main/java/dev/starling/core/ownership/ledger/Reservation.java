package dev.starling.core.ownership.ledger;

/**
 * A node for which this speaker leaves IPs free, with the reason.
 *
 * <p>Suppose that n2 wins an IP only because n1 is away, and that n1 may be back in a moment. While
 * n2 has a reservation for n1, it does not claim. That saves a needless move, and costs a short
 * wait if n1 has really failed. The claim rule {@code LastOwners} decides which IPs a reservation
 * covers, and {@code starling why} shows its reason.
 */
public record Reservation(Reason reason, String node) {
  /** What this speaker knows of the node. The names appear in the answers to {@code why}. */
  public enum Reason {
    /** This speaker was cut off, so any node outside the view may be alive. The node is empty. */
    RECONNECTED,
    /** It is outside the view, and has shown a sign of life. */
    ABSENT,
    /** It is a member that settles again, as after a merge, and is no candidate meanwhile. */
    RESETTLING;

    public Reservation of(String node) {
      return new Reservation(this, node);
    }
  }
}
