package dev.starling.settings.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.settings.files.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;

/** A stored file that may hold secrets or name programs. Only the speaker's user can read it. */
public record PrivateFile(Path path) {
  /** Names the file after a settings file, since speakers of two clusters may share the folder. */
  public static PrivateFile of(Path folder, String kind, Path settings) {
    String name = URLEncoder.encode(settings.toAbsolutePath().normalize().toString(), UTF_8);
    return new PrivateFile(folder.resolve(kind + "-" + name));
  }

  /** Returns the first bytes, whoever has written them. */
  public byte[] read(int bytesMax) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return in.readNBytes(bytesMax);
    }
  }

  /** Throws if another user could have changed the file. */
  public void requireTrusted() throws IOException {
    String access = WriteAccess.ofOthers(path);
    if (access != null) {
      throw new IOException("others can change it: " + access);
    }
  }

  /**
   * Replaces the file in one step.
   *
   * @param durable whether to wait for the disk, so that a power cut leaves a whole file
   */
  public void write(byte[] content, boolean durable) throws IOException {
    Files.createDirectories(path.toAbsolutePath().resolveSibling(""));
    if (durable) {
      AtomicFile.replaceDurably(path, out -> out.write(content));
    } else {
      AtomicFile.replace(path, out -> out.write(content));
    }
  }
}
