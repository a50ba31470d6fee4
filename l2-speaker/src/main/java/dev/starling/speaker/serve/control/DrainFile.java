package dev.starling.speaker.serve.control;

import dev.starling.settings.files.AtomicFile;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * The stored drain. The node is drained while the file exists, whatever it holds, so a damaged file
 * or one of a newer release cannot put the node back into service.
 */
final class DrainFile {
  private final Path folder;
  private final Path path;

  /** The name has the cluster in it, so that the speakers of two clusters can share the folder. */
  DrainFile(Path folder, String cluster) {
    this.folder = folder;
    path = folder.resolve("drain-" + URLEncoder.encode(cluster, StandardCharsets.UTF_8));
  }

  Path path() {
    return path;
  }

  boolean exists() {
    return Files.exists(path);
  }

  /** Returns when the file is on the disk: a drain is often followed by a power-off. */
  void create(Instant now) throws IOException {
    if (exists()) {
      return;
    }
    Files.createDirectories(folder);
    byte[] text = ("version: 1\nsince: " + now + "\n").getBytes(StandardCharsets.UTF_8);
    AtomicFile.replaceDurably(path, out -> out.write(text));
  }

  void delete() throws IOException {
    if (exists()) {
      Files.delete(path);
      AtomicFile.sync(folder);
    }
  }
}
