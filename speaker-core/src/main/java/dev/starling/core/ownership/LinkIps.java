package dev.starling.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Groups IPs by the links on which they are answered.
 *
 * <p>A service names its links, and a name may stand for several cards or for one that is down.
 * Each card's responder needs the plain list of its own IPs, and this class computes those lists.
 */
public final class LinkIps {
  private LinkIps() {}

  /**
   * Returns the wanted IPs of each usable link.
   *
   * @param usable the usable links for each link name; the name {@code *} may stand for several
   * @param wanted the link names of each IP
   */
  public static SortedMap<String, SortedSet<ServiceIp>> of(
      SortedMap<String, SortedSet<String>> usable, SortedMap<ServiceIp, SortedSet<String>> wanted) {
    SortedMap<String, SortedSet<ServiceIp>> ips = new TreeMap<>();
    wanted.forEach(
        (ip, names) -> {
          for (String name : names) {
            for (String link : usable.getOrDefault(name, Collections.emptySortedSet())) {
              ips.computeIfAbsent(link, _ -> new TreeSet<>()).add(ip);
            }
          }
        });
    return ips;
  }
}
