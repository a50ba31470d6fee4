package dev.starling.settings;

import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Settings files of the lone node n1, with services in YAML's flow form. */
public final class ServiceFiles {
  /** The node's address: a local one that {@code localhost} does not include. */
  public static final String BIND = "127.0.0.2";

  private ServiceFiles() {}

  public static String text(String... services) {
    return "node: n1\nbind: %s\nkeyFile: key\noneNodeCluster: true\nservices: [%s]\n"
        .formatted(BIND, String.join(", ", services));
  }

  public static SpeakerSettings config(String... services) {
    byte[] bytes = text(services).getBytes(StandardCharsets.UTF_8);
    ConfigFile.Reading reading = ConfigFile.read(bytes, Surroundings.named("n1"));
    return Objects.requireNonNull(reading.config(), reading.faults().toString());
  }

  /** Returns the service web, with the IP 10.0.0.80 and {@code settings}. */
  public static String web(String settings) {
    return "{name: web, ips: [10.0.0.80], " + settings + "}";
  }
}
