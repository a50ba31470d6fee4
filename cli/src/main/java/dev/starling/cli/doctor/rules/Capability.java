package dev.starling.cli.doctor.rules;

/** The capabilities that a speaker may need. */
public enum Capability {
  NET_BIND_SERVICE(10),
  NET_ADMIN(12),
  NET_RAW(13),
  SYS_ADMIN(21),
  SYS_NICE(23);

  private final int bit;

  Capability(int bit) {
    this.bit = bit;
  }

  /** Whether a mask such as {@code CapEff} has this capability. */
  boolean isIn(long mask) {
    return (mask >> bit & 1) == 1;
  }
}
