package dev.starling.chaos.history.judge;

import java.util.Set;

/**
 * Who answered one request or one ARP or NDP question, or who was promoted at one moment.
 *
 * @param hosts empty if nobody
 */
public record Sample(double at, Set<String> hosts) {
  /** Copies the set. */
  public Sample {
    hosts = Set.copyOf(hosts);
  }
}
