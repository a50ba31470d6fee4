package dev.starling.settings.config.provider;

import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.settings.config.DrainObstacle;
import dev.starling.settings.config.ExternalDelivery;
import dev.starling.settings.config.ServiceFeatureReader;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Setting.Kind;
import dev.starling.settings.config.SettingsFeature;
import dev.starling.settings.config.SettingsTable;
import dev.starling.settings.config.TableEdits;
import dev.starling.settings.config.health.HealthSettings;
import java.util.List;

/** Adds {@code announce: [provider]} and {@code routeCommand} to the services of plain hosts. */
public final class ProviderSettingsFeature implements SettingsFeature {
  static final ExternalDelivery DELIVERY =
      new ExternalDelivery(
          "provider",
          RouteCommand.DELIVERY,
          "the provider's API alone decides where such an IP goes",
          "a probe cannot reach an IP that a provider routes",
          new DrainObstacle(
              "nodes cannot send or forward packets for an IP that a provider routes elsewhere",
              /* alternative= */ null));

  private static final SettingsTable ROWS = new SettingsTable("services[].");

  static final Setting ROUTE_COMMAND =
      ROWS.row("routeCommand", Kind.ARGUMENTS, 1, HealthSettings.ARGUMENTS_MAX)
          .doc(
              "For `announce: [provider]`: command that tells [the hosting"
                  + " provider](../guides/provider.md) to route an IP to this node.");

  @Override
  public void editTable(TableEdits table) {
    table.addAfter("services[].webhookCaFile", ROWS.all());
    table.extendDoc(
        "services[].announce",
        "With `provider`, which must stand alone, the owner runs `routeCommand`.");
  }

  @Override
  public ExternalDelivery delivery() {
    return DELIVERY;
  }

  @Override
  public List<Setting> commands() {
    return List.of(ROUTE_COMMAND);
  }

  @Override
  public ServiceFeatureReader newServiceReader() {
    return new ProviderRules();
  }
}
