package dev.starling.settings.config.marks;

import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;

/**
 * The settings {@code kubernetes.deadNodes*}.
 *
 * @param mode what happens to the Pods on a dead node
 * @param allServices whether that covers the Services without an annotation too
 * @param backends whether it also covers the backends of ingress controllers and gateways
 */
public record MarkSettings(DeadNodeMode mode, boolean allServices, boolean backends) {
  private static final MarkSettings OFF =
      new MarkSettings(DeadNodeMode.IGNORE, /* allServices= */ false, /* backends= */ false);

  /** Returns those of a file; on hosts, dead nodes are ignored. */
  public static MarkSettings of(SpeakerSettings config) {
    return config.kubernetes() == null ? OFF : of(config.kubernetes());
  }

  public static MarkSettings of(KubernetesSection kubernetes) {
    return kubernetes.features().getOrDefault(MarkSettings.class, OFF);
  }
}
