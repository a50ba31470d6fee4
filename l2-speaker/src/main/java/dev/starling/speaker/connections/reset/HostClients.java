package dev.starling.speaker.connections.reset;

import dev.starling.election.ServiceIp;
import dev.starling.netfilter.wake.LocalClients;
import java.io.IOException;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the programs on this host that are clients of a service IP. */
final class HostClients {
  private static final Logger LOG = LoggerFactory.getLogger(HostClients.class);

  private HostClients() {}

  /** Passes on the flows that a prompt can wake, and aborts those whose own address is gone. */
  static void sweep(Set<ServiceIp> ips, BiConsumer<ServiceIp, byte[]> each) {
    try (var clients = new LocalClients()) {
      clients.list(ips, each);
      int aborted = clients.abortStranded();
      if (aborted > 0) {
        LOG.atInfo()
            .addKeyValue("event", "sockets-aborted")
            .addKeyValue("sockets", aborted)
            .log("aborted {} sockets that connected this host to an IP that it has lost", aborted);
      }
    } catch (IOException e) {
      LOG.warn("programs on this host may still wait for an IP that has moved: {}", e.getMessage());
    }
  }
}
