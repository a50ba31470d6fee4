package dev.starling.core.absence.primary.edge;

import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Set;

/**
 * The content of the term file. An edit may change a name or an IP while the speaker is stopped, so
 * the file has enough to recognise the host and each service afterwards.
 *
 * @param node the name of the host that has written it; empty if that is unknown
 * @param services a hash of the name of each IP's service, where that is known
 * @param hosts the other hosts that have counted for a quorum; empty if they are unknown
 */
public record TermRecords(
    String node,
    Map<ServiceIp, Memory> memories,
    Map<ServiceIp, Integer> services,
    Set<String> hosts) {
  public static final TermRecords NONE = new TermRecords("", Map.of(), Map.of(), Set.of());
}
