package dev.starling.settings.config;

import dev.starling.core.step.FeatureValues;
import dev.starling.settings.config.balance.BalanceSettingsFeature;
import dev.starling.settings.config.egress.EgressSettingsFeature;
import dev.starling.settings.config.gateway.GatewaySettingsFeature;
import dev.starling.settings.config.marks.MarkSettingsFeature;
import dev.starling.settings.config.provider.ProviderSettingsFeature;
import dev.starling.settings.config.serviceroute.ServiceRouteSettingsFeature;
import dev.starling.settings.config.spread.SpreadSettingsFeature;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The optional features that have settings. No other shared class of this module names one. */
public final class SettingsFeatures {
  /** Rows that follow the same shared row stand in this order. */
  public static final List<SettingsFeature> ALL =
      List.of(
          new SpreadSettingsFeature(),
          new BalanceSettingsFeature(),
          new GatewaySettingsFeature(),
          new ServiceRouteSettingsFeature(),
          new ProviderSettingsFeature(),
          new MarkSettingsFeature(),
          new EgressSettingsFeature());

  /** Every setting, in the order of the manual's table. */
  public static final List<Setting> TABLE = tableEdits().applyTo(Settings.SHARED);

  /** The environment variables that give defaults. A support bundle may show them. */
  public static final Set<String> VARIABLES =
      Stream.concat(
              Variables.SHARED.stream(),
              tableEdits().addedRows().flatMap(row -> Stream.ofNullable(row.variable())))
          .collect(Collectors.toUnmodifiableSet());

  static final KnownKeys KEYS =
      new KnownKeys(TABLE, ALL.stream().map(SettingsFeature::foreignKeys).toList());

  private SettingsFeatures() {}

  /** Lets each feature read its part of a section, and returns what they have found. */
  static FeatureValues read(Function<SettingsFeature, @Nullable Record> reader) {
    FeatureValues values = FeatureValues.NONE;
    for (SettingsFeature feature : ALL) {
      Record value = reader.apply(feature);
      values = value == null ? values : values.with(value);
    }
    return values;
  }

  /** Asks each feature for its part of the plan of a plain host. */
  public static PlanAdditions planAdditions(SpeakerSettings config) {
    var additions = new PlanAdditions();
    ALL.forEach(feature -> feature.addToPlan(config, additions));
    return additions;
  }

  /** Returns the values that the features add to {@code announce}. */
  public static List<ExternalDelivery> deliveries() {
    return ALL.stream().flatMap(it -> Stream.ofNullable(it.delivery())).toList();
  }

  /** Returns the features' changes to the table of settings. */
  static TableEdits tableEdits() {
    var edits = new TableEdits();
    ALL.forEach(feature -> feature.editTable(edits));
    return edits;
  }
}
