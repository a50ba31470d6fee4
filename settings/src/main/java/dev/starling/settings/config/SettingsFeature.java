package dev.starling.settings.config;

import dev.starling.core.step.FeatureValues;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The one way by which an optional feature adds to the settings. {@code SettingsFeatures} lists the
 * implementations, and the shared readers call each of them without knowing which it is.
 *
 * <p>A feature keeps what it has read in a record of its own, which the shared records carry in
 * their {@code features}. An implementation has no state.
 */
public interface SettingsFeature {
  /** Compares the running speaker's settings with those of a changed file. */
  interface Comparison {
    /** Notes that {@code key} needs a restart if its value differs between the two. */
    void compare(String key, Function<SpeakerSettings, Object> value);
  }

  /** Adds the feature's rows to the table of settings. */
  void editTable(TableEdits table);

  /**
   * Returns advice for keys that users guess or know from other products, by the prefix of their
   * section. {@code ForeignKeys} explains the form of a line.
   */
  default Map<String, List<String>> foreignKeys() {
    return Map.of();
  }

  /** Reads its keys at the top of the file, for {@link SpeakerSettings#features}. */
  default @Nullable Record readFile(Section file) {
    return null;
  }

  /** Reads its keys in {@code kubernetes}, for {@link KubernetesSection#features}. */
  default @Nullable Record readKubernetes(Section section, Variables variables) {
    return null;
  }

  /** Reads its keys in a pool, for {@link KubernetesSection.Pool#features}. */
  default @Nullable Record readPool(Section pool, List<String> addresses) {
    return null;
  }

  /** Returns a new reader for the services of one file. */
  default ServiceFeatureReader newServiceReader() {
    return new ServiceFeatureReader() {};
  }

  /** Returns the value that it adds to a service's {@code announce}, or null. */
  default @Nullable ExternalDelivery delivery() {
    return null;
  }

  /**
   * Returns its rows that name a command of a service. They share {@code commandUser} and {@code
   * commandTimeout} with the other commands, and their programs are audited with those.
   */
  default List<Setting> commands() {
    return List.of();
  }

  /** Compares those of its settings that a reload cannot apply. */
  default void compareForRestart(Comparison keys) {}

  /**
   * Whether it gives Services a connection drain although {@code connections} may have none.
   *
   * @param kubernetes what {@link #readKubernetes} has returned for each feature
   */
  default boolean impliesDrain(FeatureValues kubernetes) {
    return false;
  }

  /** Adds its part to the plan of a plain host. */
  default void addToPlan(SpeakerSettings config, PlanAdditions plan) {}

  /** Returns the TCP ports that a service's clients use, or null if its settings do not say. */
  default @Nullable List<Integer> clientPorts(ServiceSettings service) {
    return null;
  }

  /** Warns of traffic of other programs that the service would divert on this host. */
  default List<String> sideEffects(ServiceSettings service, RouteLookup routes) throws IOException {
    return List.of();
  }
}
