package dev.starling.core.health;

/**
 * What the group allows the owner of a service that has a takeover delay.
 *
 * @param claims how often this speaker has gained such an IP; {@link Roles} echoes it
 * @param backing what keeps the other nodes from promoting themselves
 * @param awaited whether all eligible peers wait for this node, as far as it knows. One that
 *     answers for its IPs does not
 */
public record Mandate(long claims, Backing backing, boolean awaited) {
  public static final Mandate NONE = new Mandate(0, Backing.QUORUM, true);

  /** From the weakest to the strongest. */
  public enum Backing {
    NONE,
    /** The view has half of the nodes and a witness, or lacks only speakers that restart. */
    TIE,
    /** The view has more than half of the nodes. */
    QUORUM
  }

  public boolean isBacked() {
    return backing != Backing.NONE;
  }
}
