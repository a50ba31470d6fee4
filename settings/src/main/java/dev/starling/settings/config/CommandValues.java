package dev.starling.settings.config;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.yaml.Faults;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads values of the command line, and of annotations, by the rules of the settings file. */
public final class CommandValues {
  private CommandValues() {}

  /** A node's name; or null, after {@code refusal} has got the problem and the remedy. */
  public static @Nullable String node(String text, Consumer<String> refusal) {
    return read(text, Settings.NODE, Value::name, refusal);
  }

  /** An address; or null, after {@code refusal} has got the problem and the remedy. */
  public static @Nullable ServiceIp address(String text, Consumer<String> refusal) {
    return read(text, Settings.IP_ADDRESS, AddressReader::any, refusal);
  }

  /** A value of {@code failback}; or null, after {@code refusal} has got the problem. */
  public static @Nullable Duration failback(String text, Consumer<String> refusal) {
    return read(text, Settings.FAILBACK, PreferenceReader::failback, refusal);
  }

  /** A value of {@code connections.drain}; or null, after {@code refusal} has got the problem. */
  public static @Nullable Duration drain(String text, Consumer<String> refusal) {
    return read(text, Settings.CONNECTIONS_DRAIN, it -> ConnectionsReader.drain(it, null), refusal);
  }

  /** A value of {@code connections.reset}; or null, after {@code refusal} has got the problem. */
  public static @Nullable Boolean reset(String text, Consumer<String> refusal) {
    return read(text, Settings.CONNECTIONS_RESET, Value::flag, refusal);
  }

  /** What {@code reader} makes of the text; {@code refusal} gets each problem with its remedy. */
  public static <T> @Nullable T read(
      String text, Setting setting, Function<Value, @Nullable T> reader, Consumer<String> refusal) {
    Faults faults = new Faults();
    T value = reader.apply(Value.of(text, setting, faults));
    faults.inOrder().forEach(fault -> refusal.accept(fault.problem() + "; " + fault.remedy()));
    return value;
  }
}
