package dev.starling.frr.model;

/** A daemon of FRR. */
public enum Daemon {
  BGPD("bgpd"),
  BFDD("bfdd"),
  ZEBRA("zebra");

  private final String word;

  Daemon(String word) {
    this.word = word;
  }

  /** Returns the name of the program. */
  public String word() {
    return word;
  }
}
