package dev.starling.core.connections.balance.buckets;

import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Set;

/**
 * What the core asks of the edge that writes the bucket tables into the kernel. The collections
 * must not be modified.
 */
public sealed interface BucketRequest extends KernelRequest.OfFeature {
  /**
   * Replace all bucket tables. The core repeats the request while there are tables. Those of an
   * earlier speaker stay until the first request.
   *
   * @param ttlMax the highest TTL in a ring. A divided packet arrives with the next one, and only a
   *     packet with a still higher TTL is divided
   */
  record Divide(Map<BucketTable, Set<BucketTable.Target>> tables, int ttlMax, int lifetimeSeconds)
      implements BucketRequest {}

  /**
   * The shares of these IPs have changed: delete their closed conntrack entries. One from an
   * earlier time would capture another host's connection with the same ports.
   */
  record DeleteClosed(Set<ServiceIp> ips) implements BucketRequest {}
}
