package dev.starling.cli.feature.spread;

import dev.starling.cli.drain.FeatureDrain;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.spread.SpreadStatusFeature;
import java.util.List;

/** Has {@code undrain} say why a node gets no IP back at once under {@code spread: even}. */
final class SpreadDrain implements FeatureDrain {
  @Override
  public List<String> returnOfIps(ClusterStatus cluster, String node) {
    if (!SpreadStatusFeature.isEven(cluster)) {
      return List.of();
    }
    return List.of(
        "With spread: even, "
            + node
            + " takes its share after the failback time, and in 3 s at the earliest. With failback: never it gets only new IPs.");
  }
}
