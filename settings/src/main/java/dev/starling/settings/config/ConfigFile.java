package dev.starling.settings.config;

import dev.starling.settings.config.bgp.InlinePasswords;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.Mistakes;
import dev.starling.settings.config.yaml.YamlNode;
import dev.starling.settings.config.yaml.YamlTree;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a speaker's YAML file. Never throws, whatever the file holds. */
public final class ConfigFile {
  private ConfigFile() {}

  /**
   * A file's settings or faults, and what is known of its key file even if other settings have
   * faults.
   *
   * @param leftOut the settings that are unsafe, and that {@code config} therefore lacks
   * @param keyFile as the file spells it; null if the file names none that is usable
   * @param kubernetes whether the file has that section, so that its key file is a Secret
   * @param config all settings; null if the file has faults
   */
  public record Reading(
      List<Fault> faults,
      List<OmittedSetting> leftOut,
      @Nullable String keyFile,
      boolean kubernetes,
      @Nullable SpeakerSettings config) {}

  /**
   * The settings of a file, or all of its faults.
   *
   * @param content the bytes of the file: UTF-8, UTF-16 or UTF-32, at most {@link
   *     Settings#MAX_FILE_BYTES}
   * @param host what holds where the file says nothing
   */
  public static Reading read(byte[] content, Surroundings host) {
    return read(content, host, /* frrSockets= */ null);
  }

  /** As {@link #read(byte[], Surroundings)}, of decoded text. */
  public static Reading read(String content, Surroundings host) {
    return read(content, /* damaged= */ false, host, /* frrSockets= */ null, Variables.NONE);
  }

  /** As {@link #read(byte[], Surroundings)}, with the value of {@code STARLING_FRR_SOCKETS}. */
  public static Reading read(byte[] content, Surroundings host, @Nullable String frrSockets) {
    return read(content, host, frrSockets, Variables.NONE);
  }

  /** As {@link #read(byte[], Surroundings, String)}, with the variables that give defaults. */
  public static Reading read(
      byte[] content, Surroundings host, @Nullable String frrSockets, Variables variables) {
    if (content.length > Settings.MAX_FILE_BYTES) {
      return tooLong();
    }
    return read(Encodings.decode(content), !isValid(content), host, frrSockets, variables);
  }

  private static Reading read(
      String content,
      boolean damaged,
      Surroundings host,
      @Nullable String frrSockets,
      Variables variables) {
    if (content.length() > Settings.MAX_FILE_BYTES) {
      return tooLong();
    }
    Faults faults = new Faults();
    YamlNode root = YamlTree.parse(content, damaged, faults);
    Reading reading =
        root == null
            ? bad(faults.inOrder())
            : new ConfigReader(faults, host, frrSockets, variables).read(root);
    if (reading.config() != null) {
      return reading;
    }
    Fault other = Mistakes.otherFormat(content);
    List<Fault> shown = InlinePasswords.hidden(reading.faults(), content);
    return other == null
        ? new Reading(
            shown, reading.leftOut(), reading.keyFile(), reading.kubernetes(), /* config= */ null)
        : bad(List.of(other));
  }

  /** Returns the names in {@code peers}, even of a file with faults. */
  public static List<String> nodeNames(byte[] content) {
    Faults ignored = new Faults();
    YamlNode root =
        content.length > Settings.MAX_FILE_BYTES
            ? null
            : YamlTree.parse(Encodings.decode(content), /* damaged= */ false, ignored);
    return root == null
        ? List.of()
        : PeersReader.namesIn(new Section(root, "", "", SettingsFeatures.KEYS, ignored));
  }

  private static boolean isValid(byte[] content) {
    try {
      var _ = Encodings.of(content).newDecoder().decode(ByteBuffer.wrap(content));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  private static Reading tooLong() {
    String remedy = "at most " + Settings.MAX_FILE_BYTES + " bytes";
    return bad(List.of(new Fault(1, 1, "", "too long", remedy)));
  }

  /** Returns the reading of a file of which nothing is known but its faults. */
  static Reading bad(List<Fault> faults) {
    return new Reading(
        faults, List.of(), /* keyFile= */ null, /* kubernetes= */ false, /* config= */ null);
  }
}
