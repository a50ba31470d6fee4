package dev.starling.settings.config.marks;

import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Setting.Kind;
import dev.starling.settings.config.SettingsFeature;
import dev.starling.settings.config.SettingsTable;
import dev.starling.settings.config.TableEdits;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.Variables;
import java.util.Locale;

/** Adds {@code deadNodes} and its two options to the section {@code kubernetes}. */
public final class MarkSettingsFeature implements SettingsFeature {
  private static final SettingsTable ROWS = new SettingsTable("");

  private static final Setting DEAD_NODES =
      ROWS.choice("kubernetes.deadNodes", "ignore", "log", "mark")
          .fromVariable("STARLING_DEAD_NODES", "ignore")
          .onlyAtStart()
          .doc(
              "`mark` sets a [dead node's Pods](../guides/dead-nodes.md) to not ready, for"
                  + " the Services that opt in. `log` only logs which Pods it would mark.");
  private static final Setting DEAD_NODES_ALL =
      ROWS.row("kubernetes.deadNodesAllServices", Kind.FLAG)
          .fromVariable("STARLING_DEAD_NODES_ALL_SERVICES", "false")
          .onlyAtStart()
          .doc(
              "Applies `deadNodes` to every Service that Starling announces, unless the"
                  + " Service [opts out](../guides/dead-nodes.md#leave-out-a-service).");

  private static final Setting DEAD_NODES_BACKENDS =
      ROWS.row("kubernetes.deadNodesBackends", Kind.FLAG)
          .fromVariable("STARLING_DEAD_NODES_BACKENDS", "false")
          .onlyAtStart()
          .doc(
              "Also applies `deadNodes` to the [backends](../guides/dead-nodes.md#turn-marks-on) of"
                  + " ingress controllers and gateways. Needs `deadNodesAllServices`.");

  @Override
  public void editTable(TableEdits table) {
    table.addAfter("kubernetes.generateKey", ROWS.all());
  }

  @Override
  public MarkSettings readKubernetes(Section section, Variables variables) {
    String word = section.get(DEAD_NODES, variables).choice("ignore", "log", "mark");
    DeadNodeMode mode =
        word == null ? DeadNodeMode.IGNORE : DeadNodeMode.valueOf(word.toUpperCase(Locale.ROOT));
    boolean allServices = Boolean.TRUE.equals(section.get(DEAD_NODES_ALL, variables).flag());
    Value given = section.get(DEAD_NODES_BACKENDS, variables);
    boolean backends = Boolean.TRUE.equals(given.flag());
    if (backends && !allServices) {
      given.fault("needs " + DEAD_NODES_ALL.key(), "turn that on, or this setting off");
    }
    return new MarkSettings(mode, allServices, backends);
  }

  @Override
  public void compareForRestart(Comparison keys) {
    keys.compare(DEAD_NODES.key(), it -> MarkSettings.of(it).mode());
    keys.compare(DEAD_NODES_ALL.key(), it -> MarkSettings.of(it).allServices());
    keys.compare(DEAD_NODES_BACKENDS.key(), it -> MarkSettings.of(it).backends());
  }
}
