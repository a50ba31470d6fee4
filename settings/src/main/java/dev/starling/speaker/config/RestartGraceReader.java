package dev.starling.speaker.config;

import dev.starling.speaker.config.assign.Variables;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads {@code restartGrace} from the file, or else from its variable. */
final class RestartGraceReader {
  /** No speaker returns sooner, so a shorter grace would only delay the failover. */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private static final Set<String> OFF = Set.of("0", "off", "false", "no");

  private final Faults faults;
  private final Variables variables;

  RestartGraceReader(Faults faults, Variables variables) {
    this.faults = faults;
    this.variables = variables;
  }

  /** Returns the grace; zero if it is off or has a fault. */
  Duration read(Section file, Setting setting) {
    YamlNode value = file.value(setting);
    Duration grace =
        value == null
            ? variables.read(
                Variables.RESTART_GRACE,
                file,
                setting,
                faults,
                (to, node) -> parse(node, "", setting, to))
            : parse(value, file.pathOf(setting), setting, faults);
    return Objects.requireNonNullElse(grace, Duration.ZERO);
  }

  /** Whether {@code node} is a word that turns a grace off. */
  static boolean isOff(@Nullable YamlNode node) {
    return node instanceof YamlNode.Scalar(_, _, String text, _)
        && OFF.contains(text.strip().toLowerCase(Locale.ROOT));
  }

  private static @Nullable Duration parse(YamlNode node, String path, Setting setting, Faults to) {
    if (isOff(node)) {
      return Duration.ZERO;
    }
    // The errors give the default as their example, and 0s is a poor one.
    Setting shown =
        new Setting(
            setting.key(), setting.kind(), "30s", "", setting.min(), setting.max(), true, "");
    Duration grace = new Values(to).duration(node, path, shown);
    if (grace != null && grace.isPositive() && grace.compareTo(SHORTEST) < 0) {
      String remedy = "give at least 1s, such as 30s, or 0s to turn it off";
      to.add(node, path, node.what() + " is shorter than any restart", remedy);
      return null;
    }
    return grace;
  }
}
