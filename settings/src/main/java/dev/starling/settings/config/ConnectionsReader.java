package dev.starling.settings.config;

import dev.starling.settings.config.yaml.YamlNode;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads {@code connections}, of a service or of the whole file. */
public final class ConnectionsReader {
  private static final String KEY = "connections";

  /** The old owner of a Service's IP only forwards to Pods, so nothing urges it to stop. */
  private static final ConnectionSettings BEST_EFFORT =
      new ConnectionSettings(Duration.ofHours(24), /* reset= */ true);

  private ConnectionsReader() {}

  static ConnectionSettings ofFile(Section file, Variables variables, boolean kubernetes) {
    boolean on = kubernetes && variables.isBestEffort(KEY);
    return read(file, on ? BEST_EFFORT : ConnectionSettings.OFF, /* obstacle= */ null, variables);
  }

  /** Whether the installation's default applies, and neither the file nor a variable says more. */
  static boolean isBestEffort(Section file, Variables variables) {
    return variables.isBestEffort(KEY)
        && file.raw(KEY) == null
        && Stream.of(Variables.CONNECTIONS_DRAIN, Variables.CONNECTIONS_RESET)
            .allMatch(name -> variables.environment().getOrDefault(name, "").isBlank());
  }

  /** Returns what applies: each key of {@code parent}'s section, or else its default. */
  static ConnectionSettings read(
      Section parent, ConnectionSettings defaults, @Nullable DrainObstacle obstacle) {
    return read(parent, defaults, obstacle, Variables.NONE);
  }

  /** As {@link #read}, for a service that all nodes serve: it always has a drain. */
  static ConnectionSettings ofShared(
      Section service, ConnectionSettings defaults, ServiceDraft.SharedServing shared) {
    int before = service.faultCount();
    Duration drain = defaults.drains() ? defaults.drain() : shared.drain();
    var settings =
        read(service, new ConnectionSettings(drain, defaults.reset()), /* obstacle= */ null);
    if (!settings.drains() && service.faultCount() == before) {
      service.fault(KEY, shared.withoutDrain().problem(), shared.withoutDrain().remedy());
    }
    return settings;
  }

  /** Reads the keys of a service's section, and returns whether it has a drain time. */
  public static boolean readHasDrain(Section service) {
    return service.raw(KEY) instanceof YamlNode.Entries
        && service.subsection(KEY).has(Settings.CONNECTIONS_DRAIN);
  }

  private static ConnectionSettings read(
      Section parent,
      ConnectionSettings defaults,
      @Nullable DrainObstacle obstacle,
      Variables variables) {
    if (parent.raw(KEY) instanceof YamlNode.Scalar word && !word.isNothing()) {
      if (!Value.isOff(word.text())) {
        String remedy = "give a section, such as {drain: 5m, reset: true}, or off";
        parent.fault(KEY, "is " + word.what(), remedy);
      }
      return ConnectionSettings.OFF;
    }

    Section section = parent.subsection(KEY);
    Duration drain =
        drain(
            section.get(Settings.CONNECTIONS_DRAIN, variables, Variables.CONNECTIONS_DRAIN),
            obstacle);
    Boolean reset =
        section.get(Settings.CONNECTIONS_RESET, variables, Variables.CONNECTIONS_RESET).flag();
    return new ConnectionSettings(
        Objects.requireNonNullElse(drain, obstacle == null ? defaults.drain() : Duration.ZERO),
        Objects.requireNonNullElse(reset, defaults.reset()));
  }

  static @Nullable Duration drain(Value value, @Nullable DrainObstacle obstacle) {
    Duration drain = Value.isOff(value.raw()) ? Duration.ZERO : value.duration("5m");
    if (drain == null || drain.isZero()) {
      return drain;
    }
    if (drain.toSeconds() == 0) {
      value.refuse("is too short", "give at least 1s, such as 5m, or 0s to turn it off");
      return null;
    }
    if (obstacle == null || obstacle.alternative() == null) {
      return drain;
    }
    String remedy = "remove it, or give " + obstacle.alternative();
    if (obstacle.equals(DrainObstacle.PRIMARY)) {
      // Stored files have this pair of settings. No release has accepted the other obstacles.
      value.leaveOut(obstacle.cause(), remedy);
    } else {
      value.fault("cannot apply, because " + obstacle.cause(), remedy);
    }
    return Duration.ZERO;
  }
}
