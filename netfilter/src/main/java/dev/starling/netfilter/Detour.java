package dev.starling.netfilter;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;

/**
 * Where the packets of unknown TCP connections to some IPs go.
 *
 * @param link the name of the link on which they arrive and leave
 * @param ips at least one, of the gateways' family
 * @param ttlMax a higher TTL first becomes {@code firstTtl}
 * @param gateways the first that fits gets the packet; without one it stays on this host
 * @param drops whether a neighbour's segment without a gateway is dropped instead, unless it is a
 *     RST
 */
public record Detour(
    String link,
    Set<ServiceIp> ips,
    int ttlMax,
    int firstTtl,
    List<Gateway> gateways,
    boolean drops) {
  static final int TTL_ANY = 255;

  /** A neighbour that gets the packets with a TTL in this range, lowered by one. */
  public record Gateway(int ttlAbove, int ttlAtMost, ServiceIp address) {
    /** A neighbour for every TTL above {@code ttlAbove}. */
    public Gateway(int ttlAbove, ServiceIp address) {
      this(ttlAbove, TTL_ANY, address);
    }
  }

  Family family() {
    return Family.of(ips.iterator().next());
  }
}
