package dev.starling.core.announce.address;

/** The setting {@code address}: the nodes on which the speaker keeps a service's IPs. */
public enum AddressMode {
  /** The speaker leaves the host's addresses alone. */
  NONE("none"),
  /** On the owner of the IP. */
  OWNER("owner"),
  /** On the owner, and on every candidate whose checks pass. */
  HEALTHY("healthy"),
  /** On the owner's card instead of {@code lo}, with its prefix. */
  LINK("link");

  private final String word;

  AddressMode(String word) {
    this.word = word;
  }

  /** Returns the value as the settings and the status spell it. */
  public String word() {
    return word;
  }
}
