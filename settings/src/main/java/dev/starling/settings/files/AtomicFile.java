package dev.starling.settings.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Replaces a file by renaming a temporary one, so that a reader sees the old or the new content.
 * The file gets mode 0600, and its folder must exist. A failed write leaves the old content.
 */
public final class AtomicFile {
  private AtomicFile() {}

  /** Writes the new content. */
  @FunctionalInterface
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Does not wait for the disk, so the content may be lost in a power failure. */
  public static void replace(Path file, Content content) throws IOException {
    replace(file, content, /* durable= */ false);
  }

  private static void replace(Path file, Content content, boolean durable) throws IOException {
    Path folder = file.toAbsolutePath().resolveSibling("");
    // The kubelet skips a file whose name starts with a dot.
    Path next = Files.createTempFile(folder, "." + file.getFileName(), ".new");
    try {
      try (OutputStream out = Files.newOutputStream(next)) {
        content.writeTo(out);
      }
      if (durable) {
        sync(next);
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(next);
    }
    if (durable) {
      sync(folder);
    }
  }

  /** Returns when the new content is on the disk. */
  public static void replaceDurably(Path file, Content content) throws IOException {
    replace(file, content, /* durable= */ true);
  }

  /** Returns when a file's content, or a folder's list of files, is on the disk. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
