package dev.starling.core.connections.reset;

import dev.starling.election.ServiceIp;
import java.util.Set;
import java.util.function.BiConsumer;

/** The connections that are open on this host. */
@FunctionalInterface
public interface OpenFlows {
  /**
   * Passes on each flow to one of {@code ips}, and returns false if some may be missing.
   *
   * @param handshakes whether an unfinished handshake counts, whose client may be forged
   */
  boolean list(Set<ServiceIp> ips, boolean handshakes, BiConsumer<ServiceIp, byte[]> each);
}
