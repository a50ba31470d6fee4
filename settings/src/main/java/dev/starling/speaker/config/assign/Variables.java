package dev.starling.speaker.config.assign;

import dev.starling.speaker.config.Fault;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Environment variables that are each the default of one setting. With them a kustomize component
 * changes a setting without replacing the user's file.
 */
public record Variables(Map<String, String> environment) {
  public static final String ASSIGN = "STARLING_ASSIGN";
  public static final String GENERATE_KEY = "STARLING_GENERATE_KEY";
  public static final String AUTO_ROTATE = "STARLING_AUTO_ROTATE";
  public static final String HTTP_ADDRESS = "STARLING_HTTP_ADDRESS";

  public static final String RESTART_GRACE = "STARLING_RESTART_GRACE";
  public static final Variables NONE = new Variables(Map.of());

  /**
   * Returns the value of a variable, for a setting that the file does not give. An empty variable
   * counts as unset. A bad value is a fault that names the variable.
   *
   * @param parser reads a value as it would the file's
   */
  public <T> @Nullable T read(
      String variable,
      Section section,
      Setting setting,
      Faults faults,
      BiFunction<Faults, YamlNode, @Nullable T> parser) {
    String text = environment.getOrDefault(variable, "").strip();
    if (text.isEmpty()) {
      return null;
    }
    Faults found = new Faults();
    T value = parser.apply(found, new YamlNode.Scalar(1, 1, text, false));
    for (Fault fault : found.inOrder()) {
      String problem = "comes from the variable " + variable + ", where " + fault.problem();
      faults.add(section.node(), section.pathOf(setting), problem, fault.remedy());
    }
    return value;
  }
}
