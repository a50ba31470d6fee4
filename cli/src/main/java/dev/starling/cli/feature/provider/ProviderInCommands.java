package dev.starling.cli.feature.provider;

import dev.starling.cli.feature.CommandFeature;
import dev.starling.cli.status.FeatureOutput;

/** Adds to the commands the IPs that a hosting provider routes to their owner. */
public final class ProviderInCommands implements CommandFeature {

  @Override
  public FeatureOutput output() {
    return new ProviderOutput();
  }
}
