package dev.starling.arpndp.link;

import java.util.Locale;

/** The IPv4 sysctls of a link that a speaker changes. */
public enum Sysctl {
  RP_FILTER(8, 2),
  ARP_ANNOUNCE(18, 2),
  ARP_IGNORE(19, 1),
  PROMOTE_SECONDARIES(20, 1),
  ACCEPT_LOCAL(23, 1);

  /** The number in linux/ip.h. */
  public final int id;

  /** The value that the speaker sets. */
  final int wanted;

  Sysctl(int id, int wanted) {
    this.id = id;
    this.wanted = wanted;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
