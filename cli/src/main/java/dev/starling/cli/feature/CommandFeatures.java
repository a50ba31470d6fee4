package dev.starling.cli.feature;

import dev.starling.cli.feature.balance.BalanceInCommands;
import dev.starling.cli.feature.gateway.GatewayInCommands;
import dev.starling.cli.feature.marks.MarksInCommands;
import dev.starling.cli.feature.provider.ProviderInCommands;
import dev.starling.cli.feature.serviceroute.ServiceRouteInCommands;
import dev.starling.cli.feature.spread.SpreadInCommands;
import java.util.List;

/** The one list of the optional features in the commands. */
public final class CommandFeatures {
  /** In the order in which a command prints their lines. */
  public static final List<CommandFeature> ALL =
      List.of(
          new BalanceInCommands(),
          new ProviderInCommands(),
          new ServiceRouteInCommands(),
          new GatewayInCommands(),
          new MarksInCommands(),
          new SpreadInCommands());

  private CommandFeatures() {}
}
