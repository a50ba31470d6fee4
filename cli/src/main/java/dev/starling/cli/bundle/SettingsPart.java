package dev.starling.cli.bundle;

import dev.starling.cli.Failure;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.RedactedSettings;
import dev.starling.settings.config.Settings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Redacts the settings, and tells the redactor which values the other sections must not have. */
public final class SettingsPart {
  private static final int FILES_MAX = 100;

  private SettingsPart() {}

  /** Returns the section for a ConfigMap, whose Pod supplies the node and its address. */
  public static String ofConfigMap(String text, Redactor redactor) {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    List<Fault> faults = ConfigFile.read(content, new Surroundings("n", "192.0.2.1", "n")).faults();
    return text(new RedactedSettings(content, faults, _ -> false), faults, redactor);
  }

  static String ofFile(Path file, Redactor redactor) {
    byte[] content;
    try (InputStream in = Files.newInputStream(file)) {
      content = in.readNBytes(Settings.MAX_FILE_BYTES + 1);
    } catch (IOException e) {
      throw new Failure("cannot read " + file + ": " + SettingsFiles.reason(e));
    }
    List<Fault> faults =
        ConfigFile.read(
                content,
                SettingsFiles.surroundings(),
                SettingsFiles.frrSockets(),
                SettingsFiles.variables())
            .faults();
    var settings = new RedactedSettings(content, faults, name -> isFile(file, name));
    settings.secretFiles().stream()
        .filter(name -> isFile(file, name))
        .limit(FILES_MAX)
        .forEach(name -> addSecrets(SettingsFiles.keyFile(file, name), redactor));
    return "# " + file + "\n" + text(settings, faults, redactor);
  }

  private static String text(RedactedSettings settings, List<Fault> faults, Redactor redactor) {
    redactor.addSuspects(settings.hiddenValues());
    return faults.stream()
        .map(fault -> "# " + redactor.text(fault.text("fault")) + "\n")
        .collect(Collectors.joining("", "", settings.text()));
  }

  private static boolean isFile(Path settings, String name) {
    try {
      return Files.isRegularFile(SettingsFiles.keyFile(settings, name));
    } catch (InvalidPathException _) {
      return false;
    }
  }

  private static void addSecrets(Path file, Redactor redactor) {
    try {
      SettingsFiles.readKey(file).lines().map(String::strip).forEach(redactor::addSecret);
    } catch (IOException _) {
      // A speaker prints neither keys nor passwords; their values are only a second guard.
    }
  }
}
