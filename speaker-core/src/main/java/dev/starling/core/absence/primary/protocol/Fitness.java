package dev.starling.core.absence.primary.protocol;

/**
 * Whether a host may be promoted to the primary, or why not. The order is on the wire.
 *
 * <p>Each host judges itself and tells the members, and their elections pass over an unfit one.
 * Without that, a host that ranks first but lacks the newest writes would be chosen, and would
 * either lose those writes or keep a fit standby from being promoted.
 */
public enum Fitness {
  FIT,
  /** Its {@code onClaim} keeps failing, so it is the last resort. */
  FAILING,
  /** Nothing shows that it has the data of the last primary. */
  OUTDATED,
  /** Its standby check failed while the primary served. */
  BEHIND,
  /** It cannot store a term. */
  NO_DISK;

  public boolean allowsPromotion() {
    return this == FIT || this == FAILING;
  }
}
