package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.StreamClient;
import java.util.List;

/**
 * What a rollout or a stall did to open TCP connections.
 *
 * @param product the product's name
 * @param connections how many were open at the start
 * @param reset how many of them did not deliver all their data
 */
public record Resets(String product, int connections, int reset) {
  private static final int CONNECTIONS = 100;
  private static final int STALL_MILLIS = 1_000;

  /** Restarts the product on each node of a steady bed, and waits until it is steady again. */
  static Resets byRollout(Bed bed, String product) {
    Installation installation = bed.installation();
    try (StreamClient open = open(bed)) {
      for (String node : bed.plan().nodes()) {
        List<Long> processIds = installation.processIds(node);
        installation.site(node).endForRestart(processIds.getFirst());
        installation.awaitEnd(node, processIds);
        installation.start(node);
        Steady.await(bed);
      }
      return new Resets(product, CONNECTIONS, open.broken());
    }
  }

  /** Stops the owner's processes for a second, and waits until the bed is steady again. */
  static Resets byStall(Bed bed, String product) {
    try (StreamClient open = open(bed);
        Blow blow = new Blow(bed, BenchFault.FREEZE, bed.plan().firstOwner())) {
      blow.strike();
      Patience.pause(STALL_MILLIS);
      blow.mend();
      Steady.await(bed);
      return new Resets(product, CONNECTIONS, open.broken());
    }
  }

  private static StreamClient open(Bed bed) {
    return StreamClient.oneWay(
        bed.network().client(),
        List.of(bed.network().node(bed.plan().firstOwner())),
        bed.plan().ipv4(),
        CONNECTIONS,
        CONNECTIONS);
  }
}
