package dev.starling.election;

import java.util.SortedSet;

/**
 * What an IP asks of its owner.
 *
 * @param ip the IP
 * @param eligibility the nodes that may own it
 * @param companions the IPs that must have the same owner as this one, which may be among them. Not
 *     copied: nobody may change it
 */
public record Demand(ServiceIp ip, Eligibility eligibility, SortedSet<ServiceIp> companions) {
  /** Whether the IP, or one that goes with it, is in one of {@code subnets}. */
  public boolean touches(SortedSet<Subnet> subnets) {
    if (subnets.isEmpty()) {
      return false;
    }
    for (Subnet subnet : subnets) {
      if (subnet.contains(ip) || subnet.containsAny(companions)) {
        return true;
      }
    }
    return false;
  }
}
