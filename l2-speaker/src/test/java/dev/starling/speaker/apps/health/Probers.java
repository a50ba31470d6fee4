package dev.starling.speaker.apps.health;

import dev.starling.speaker.ServiceFiles;
import dev.starling.speaker.config.ExtendedConfig;
import dev.starling.speaker.config.health.Check;
import java.nio.file.Path;

final class Probers {
  private Probers() {}

  /** Returns the prober of a check in YAML, from a settings file in {@code folder}. */
  static Prober of(String yaml, Path folder) {
    ExtendedConfig config = ServiceFiles.config(ServiceFiles.web("checks: " + yaml));
    Check check = config.services().firstEntry().getValue().checks().getFirst();
    return Prober.of(check.test(), config.base().bind(), folder.resolve("starling.yaml"));
  }
}
