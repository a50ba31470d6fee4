package dev.starling.chaos.bench;

import dev.starling.chaos.observe.OpenConnections;
import java.util.List;

/**
 * What a restart of every node's daemon in turn did to open TCP connections.
 *
 * @param product the product's name
 * @param connections how many were open at the start
 * @param reset how many of them did not deliver all their data
 */
public record Rollout(String product, int connections, int reset) {
  private static final int CONNECTIONS = 100;

  /** Restarts the product on each node of a steady bed, and waits until it is steady again. */
  static Rollout measure(Bed bed, String product) {
    Installation installation = bed.installation();
    try (OpenConnections open =
        new OpenConnections(
            bed.network().client(),
            bed.network().node(bed.plan().firstOwner()),
            bed.plan().ipv4(),
            CONNECTIONS)) {
      for (String node : bed.plan().nodes()) {
        List<Long> processIds = installation.processIds(node);
        installation.site(node).endForRestart(processIds.getFirst());
        installation.awaitEnd(node, processIds);
        installation.start(node);
        Steady.await(bed);
      }
      return new Rollout(product, CONNECTIONS, open.broken());
    }
  }
}
