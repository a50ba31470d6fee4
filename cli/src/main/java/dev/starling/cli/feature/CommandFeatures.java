package dev.starling.cli.feature;

import dev.starling.cli.drain.FeatureDrain;
import dev.starling.cli.feature.balance.BalanceInCommands;
import dev.starling.cli.feature.egress.EgressInCommands;
import dev.starling.cli.feature.gateway.GatewayInCommands;
import dev.starling.cli.feature.marks.MarksInCommands;
import dev.starling.cli.feature.nodelabel.NodeLabelInCommands;
import dev.starling.cli.feature.provider.ProviderInCommands;
import dev.starling.cli.feature.serviceroute.ServiceRouteInCommands;
import dev.starling.cli.feature.spread.SpreadInCommands;
import dev.starling.cli.status.FeatureOutput;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The one list of the optional features in the commands. */
public final class CommandFeatures {
  /** In the order in which a command prints their lines. */
  public static final List<CommandFeature> ALL =
      List.of(
          new BalanceInCommands(),
          new ProviderInCommands(),
          new ServiceRouteInCommands(),
          new GatewayInCommands(),
          new EgressInCommands(),
          new MarksInCommands(),
          new NodeLabelInCommands(),
          new SpreadInCommands());

  private CommandFeatures() {}

  /** Returns what all features give for one question, in their order. */
  public static <T> List<T> collect(Function<CommandFeature, List<T>> question) {
    return ALL.stream().flatMap(feature -> question.apply(feature).stream()).toList();
  }

  /** Returns what each feature adds to {@code status} and {@code simulate}. */
  public static List<FeatureOutput> outputs() {
    return ALL.stream().map(CommandFeature::output).toList();
  }

  /** Returns each feature's part in a drain. */
  public static List<FeatureDrain> drains() {
    return ALL.stream().map(CommandFeature::drain).toList();
  }

  /** Whether any feature says yes. */
  public static boolean any(Predicate<CommandFeature> question) {
    return ALL.stream().anyMatch(question);
  }
}
