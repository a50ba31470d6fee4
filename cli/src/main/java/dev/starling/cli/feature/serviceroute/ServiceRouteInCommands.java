package dev.starling.cli.feature.serviceroute;

import dev.starling.cli.feature.CommandFeature;
import dev.starling.cli.status.FeatureOutput;

/** Adds to the commands a service's {@code routes}, which its owner keeps in the kernel. */
public final class ServiceRouteInCommands implements CommandFeature {

  @Override
  public FeatureOutput output() {
    return new ServiceRouteOutput();
  }
}
