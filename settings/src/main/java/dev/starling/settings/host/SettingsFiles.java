package dev.starling.settings.host;

import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Encodings;
import dev.starling.settings.config.Settings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.config.Variables;
import dev.starling.settings.config.bgp.FrrSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the files of a speaker from the disk. */
public final class SettingsFiles {
  /** The largest key file that is read. */
  public static final int MAX_KEY_BYTES = 64 * 1024;

  private static final Path NAMESPACE_FILE =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount/namespace");

  private SettingsFiles() {}

  /**
   * Reads and checks a settings file.
   *
   * @throws IOException if it cannot be read
   */
  public static ConfigFile.Reading reading(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return ConfigFile.read(
          in.readNBytes(Settings.MAX_FILE_BYTES + 1), surroundings(), frrSockets(), variables());
    }
  }

  /** Where the key of a settings file is: relative paths start at that file's folder. */
  public static Path keyFile(Path configFile, String keyFile) {
    return configFile.toAbsolutePath().resolveSibling(keyFile);
  }

  /**
   * The text of a key file, without white space around it.
   *
   * @throws IOException if it cannot be read, or is larger than {@link #MAX_KEY_BYTES}
   */
  public static String readKey(Path keyFile) throws IOException {
    return keyLines(keyFile).strip();
  }

  /** As {@link #readKey}, with empty lines at the start, which count in line numbers. */
  public static String keyLines(Path keyFile) throws IOException {
    try (InputStream in = Files.newInputStream(keyFile)) {
      byte[] bytes = in.readNBytes(MAX_KEY_BYTES + 1);
      if (bytes.length > MAX_KEY_BYTES) {
        throw new IOException("larger than " + MAX_KEY_BYTES + " bytes");
      }
      return Encodings.decode(bytes).stripTrailing().replaceFirst("^[ \t]+", "");
    }
  }

  /** What this process's environment and host say where a file says nothing. */
  public static Surroundings surroundings() {
    String node = System.getenv("STARLING_NODE");
    String namespace = System.getenv("STARLING_NAMESPACE");
    return new Surroundings(
        node == null ? hostName() : node,
        System.getenv("STARLING_BIND"),
        namespace == null ? namespaceOfAccount() : namespace);
  }

  /** Returns the value of {@code STARLING_FRR_SOCKETS}; null if it is unset or empty. */
  public static @Nullable String frrSockets() {
    String folder = System.getenv(FrrSettings.SOCKETS_VARIABLE);
    return folder == null || folder.isEmpty() ? null : folder;
  }

  /** Returns the variables of this process that give defaults. */
  public static Variables variables() {
    return new Variables(System.getenv());
  }

  private static @Nullable String namespaceOfAccount() {
    try {
      return Files.readString(NAMESPACE_FILE).strip();
    } catch (IOException e) {
      return null;
    }
  }

  /** This host's name, as the kernel has it; asks no name service. */
  public static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException e) {
      String variable = System.getenv("HOSTNAME");
      return variable == null ? "" : variable;
    }
  }

  /** The fault of a path that the locale's encoding cannot spell. */
  public static String fault(InvalidPathException e) {
    return e.getInput() + ": not a path in this locale; use ASCII, or set LANG=C.UTF-8";
  }

  /** Advises on a key file that is missing, or else unreadable. A new key splits a cluster. */
  public static String keyAdvice(boolean missing) {
    return missing
        ? "copy a peer's key there, or make the first with 'starling keygen'"
        : "make it a file that belongs to the speaker's user";
  }

  /** Why a file could not be read, in few words. */
  public static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException missing -> "no such file";
      case AccessDeniedException denied -> "permission denied";
      default -> String.valueOf(e.getMessage());
    };
  }
}
