package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * A {@code virtual_server} with direct routing, whose real servers are the hosts.
 *
 * @param port 0 for all ports
 * @param weights by the number of the host, without a common divisor; a host that is no real server
 *     has no entry
 * @param checks those of each real server, as the lines of an element of {@code checks}
 */
record VirtualServer(
    Directive block,
    ServiceIp ip,
    int port,
    boolean udp,
    boolean byClient,
    SortedMap<Integer, Integer> weights,
    Set<List<String>> checks) {
  /** Returns its element of {@code balance.ports}. */
  String portText() {
    return (udp ? "udp/" : "tcp/") + port;
  }
}
