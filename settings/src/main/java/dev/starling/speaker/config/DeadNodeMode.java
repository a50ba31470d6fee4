package dev.starling.speaker.config;

import dev.starling.speaker.config.assign.Variables;
import dev.starling.speaker.config.yaml.Faults;
import java.util.List;
import java.util.Locale;
import org.jetbrains.annotations.ApiStatus.Internal;

/** The setting {@code kubernetes.deadNodes}. */
@Internal
public enum DeadNodeMode {
  IGNORE,
  LOG,
  MARK;

  /** The variable that gives the default. */
  public static final String VARIABLE = "STARLING_DEAD_NODES";

  /** The row of the table of settings. */
  public static final Setting SETTING =
      new Setting(
          "kubernetes.deadNodes",
          Setting.Kind.DEAD_NODE_MODE,
          "ignore",
          "`" + VARIABLE + "`, then `ignore`",
          0,
          0,
          false,
          "With `mark`, the Pods on a [dead node](../guides/dead-nodes.md) are set to not"
              + " ready, for Services"
              + " that opt in. `log` only logs which Pods that would be.");

  private static final List<String> WORDS = List.of("ignore", "log", "mark");

  /** Reads the setting from the section {@code kubernetes}, or else from the variable. */
  public static DeadNodeMode read(Section kubernetes, Faults faults, Variables variables) {
    Fields fields = new Fields(kubernetes, faults);
    String word =
        fields.has(SETTING)
            ? fields.choice(SETTING, WORDS.toArray(String[]::new))
            : variables.read(
                VARIABLE,
                kubernetes,
                SETTING,
                faults,
                (to, node) -> new Values(to).choice(node, "", WORDS));
    return word == null ? IGNORE : valueOf(word.toUpperCase(Locale.ROOT));
  }
}
