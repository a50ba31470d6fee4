package dev.starling.core.absence.primary.protocol;

/**
 * What a host's application is, as far as its commands have shown. The order is on the wire.
 *
 * <p>Primary and standby are not enough, because commands take time and may fail. While n1's {@code
 * onRelease} runs, or after it has failed, n1 has given the IPs up, but its database may still
 * accept writes. If n1 counted as a standby then, n2 would be promoted beside it. So {@link #leads}
 * decides who has the IPs, and {@link #mayWrite} who blocks a promotion.
 */
public enum Role {
  /** The speaker has started, and no command has ended yet. */
  STARTING,
  STANDBY,
  /** The previous speaker of this boot left a primary behind. */
  INHERITED,
  /** The host has won its term, and {@code onClaim} has yet to succeed. */
  PROMOTING,
  PRIMARY,
  DEMOTING,
  /** {@code onRelease} has failed, and the application may still serve. */
  UNDEMOTED;

  /** Whether the host owns the IPs in this role. It answers only while it {@link State#serves}. */
  public boolean leads() {
    return this == INHERITED || this == PROMOTING || this == PRIMARY;
  }

  /** Whether the application may accept writes. */
  public boolean mayWrite() {
    return this != STARTING && this != STANDBY;
  }
}
