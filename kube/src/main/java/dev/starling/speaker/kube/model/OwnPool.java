package dev.starling.speaker.kube.model;

import java.util.List;

/**
 * A pool from the speaker's settings, for a cluster without IPAddressPools.
 *
 * @param addresses in the syntax of {@link AddressRange#parse}
 * @param interfaces the exact names of the interfaces to announce on; empty for all
 * @param unique whether the default policy of its Services is {@code unique}
 */
public record OwnPool(
    String name, List<String> addresses, List<String> interfaces, boolean unique) {
  public OwnPool {
    addresses = List.copyOf(addresses);
    interfaces = List.copyOf(interfaces);
  }
}
