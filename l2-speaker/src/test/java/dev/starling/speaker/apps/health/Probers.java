package dev.starling.speaker.apps.health;

import dev.starling.settings.ServiceFiles;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Check;
import java.nio.file.Path;

final class Probers {
  private Probers() {}

  /** Returns the prober of a check in YAML, from a settings file in {@code folder}. */
  static CheckProber of(String yaml, Path folder) {
    SpeakerSettings config = ServiceFiles.config(ServiceFiles.web("checks: " + yaml));
    Check check = config.services().getFirst().checks().getFirst();
    return CheckProber.of(check.test(), config.bind(), folder.resolve("starling.yaml"));
  }
}
