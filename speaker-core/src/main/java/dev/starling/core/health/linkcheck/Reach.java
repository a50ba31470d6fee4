package dev.starling.core.health.linkcheck;

/** What answers on a link, from the weakest evidence to the strongest. The order is on the wire. */
public enum Reach {
  NONE("none"),
  /** A peer's host answers, or the heartbeats use the link. */
  PEER("peer"),
  /** The gateway or a configured witness answers. */
  WITNESS("witness");

  private final String word;

  Reach(String word) {
    this.word = word;
  }

  /** Returns the name in the status. */
  public String word() {
    return word;
  }

  boolean exceeds(Reach other) {
    return compareTo(other) > 0;
  }
}
