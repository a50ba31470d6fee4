package dev.starling.cli.feature.balance;

import dev.starling.cli.drain.FeatureDrain;
import dev.starling.cli.feature.CommandFeature;
import dev.starling.cli.status.FeatureOutput;

/**
 * Adds to the commands the setting {@code balance}, which divides the flows of an IP among several
 * nodes.
 */
public final class BalanceInCommands implements CommandFeature {

  @Override
  public FeatureOutput output() {
    return new BalanceOutput();
  }

  @Override
  public FeatureDrain drain() {
    return new ShareDrain();
  }
}
