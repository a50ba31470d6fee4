package dev.starling.speaker.cli;

import dev.starling.speaker.config.ConfigResult;
import dev.starling.speaker.config.Surroundings;
import dev.starling.speaker.host.SettingsFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the files of a speaker from the disk. The released view of {@link SettingsFiles}. */
public final class ConfigText {
  /** The largest key file that is read. */
  public static final int MAX_KEY_BYTES = SettingsFiles.MAX_KEY_BYTES;

  private ConfigText() {}

  /** Reads and checks a settings file. */
  public static ConfigResult read(Path file) throws IOException {
    return SettingsFiles.reading(file).result();
  }

  /** Where the key of a settings file is: relative paths start at that file's folder. */
  public static Path keyFile(Path configFile, String keyFile) {
    return SettingsFiles.keyFile(configFile, keyFile);
  }

  /** The text of a key file, without white space around it. */
  public static String readKey(Path keyFile) throws IOException {
    return SettingsFiles.readKey(keyFile);
  }

  /** What this process's environment and host say where a file says nothing. */
  public static Surroundings surroundings() {
    return SettingsFiles.surroundings();
  }

  /** This host's name, as the kernel has it; asks no name service. */
  public static String hostName() {
    return SettingsFiles.hostName();
  }

  /** Why a file could not be read, in few words. */
  public static String reason(IOException e) {
    return SettingsFiles.reason(e);
  }
}
