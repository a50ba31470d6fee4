package dev.starling.core.connections.reset;

import dev.starling.election.ServiceIp;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Lists the TCP connections that are open on this host. The daemon asks the kernel, and a test
 * supplies its own list. {@link Replication} sends the list to peers, and {@link Waking} reads it
 * so as never to reset a connection that this host serves.
 */
@FunctionalInterface
public interface OpenFlows {
  /**
   * Passes on each flow to one of {@code ips}, and returns false if some may be missing.
   *
   * @param handshakes whether an unfinished handshake counts, whose client may be forged
   */
  boolean list(Set<ServiceIp> ips, boolean handshakes, BiConsumer<ServiceIp, byte[]> each);
}
