package dev.starling.speaker.config;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode.Scalar;
import java.time.Duration;
import java.util.function.Consumer;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;

/** Reads values of the command line, and of annotations, by the rules of the settings file. */
@ApiStatus.Internal
public final class CommandValues {
  private CommandValues() {}

  /** A node's name; or null, after {@code refusal} has got the problem and the remedy. */
  public static @Nullable String node(String text, Consumer<String> refusal) {
    Faults faults = new Faults();
    String name = new Values(faults).name(scalar(text), "", Settings.NODE.max());
    report(faults, refusal);
    return name;
  }

  /** An address; or null, after {@code refusal} has got the problem and the remedy. */
  public static @Nullable ServiceIp address(String text, Consumer<String> refusal) {
    Faults faults = new Faults();
    ServiceIp ip = new Addresses(faults).any(scalar(text), "");
    report(faults, refusal);
    return ip;
  }

  /** A value of {@code failback}; or null, after {@code refusal} has got the problem. */
  public static @Nullable Duration failback(String text, Consumer<String> refusal) {
    Faults faults = new Faults();
    Duration failback =
        new PreferenceReader(faults, null).failback(scalar(text), "", PlacementSettings.FAILBACK);
    report(faults, refusal);
    return failback;
  }

  private static Scalar scalar(String text) {
    return new Scalar(1, 1, text, false);
  }

  private static void report(Faults faults, Consumer<String> refusal) {
    faults.inOrder().forEach(fault -> refusal.accept(fault.problem() + "; " + fault.remedy()));
  }
}
