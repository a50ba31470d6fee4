package dev.starling.cli.feature.spread;

import dev.starling.cli.drain.FeatureDrain;
import dev.starling.cli.feature.CommandFeature;

/**
 * Adds to the commands the setting {@code spread: even}, which gives each node the same number of
 * IPs.
 */
public final class SpreadInCommands implements CommandFeature {

  @Override
  public FeatureDrain drain() {
    return new SpreadDrain();
  }
}
