package dev.starling.settings.config.spread;

import dev.starling.settings.config.SpeakerSettings;

/** The setting {@code spread}. */
public record SpreadSettings(boolean even) {
  /** Whether the file has {@code spread: even}. */
  public static boolean isEven(SpeakerSettings config) {
    SpreadSettings spread = config.features().get(SpreadSettings.class);
    return spread != null && spread.even;
  }
}
