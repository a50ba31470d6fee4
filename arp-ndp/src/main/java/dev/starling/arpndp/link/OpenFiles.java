package dev.starling.arpndp.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps polled sysfs files open, because opening costs several times as much as reading. The kernel
 * regenerates the content for each read at offset 0, and fails the read once the device is gone
 * (Linux, Documentation/filesystems/sysfs.rst). Not thread-safe.
 */
final class OpenFiles {
  /** Fits a number or a MAC address. Longer content is truncated. */
  private static final int BYTES_MAX = 64;

  private final Map<Path, RandomAccessFile> open = new HashMap<>();
  private final byte[] buffer = new byte[BYTES_MAX];

  /**
   * Returns the file's current content, and keeps it open until {@link #closeAll}.
   *
   * @throws IOException if it cannot be opened or read; the next call reopens it
   */
  String read(Path path) throws IOException {
    RandomAccessFile file = open.get(path);
    if (file == null) {
      file = new RandomAccessFile(path.toFile(), "r");
      open.put(path, file);
    }
    try {
      file.seek(0);
      return new String(buffer, 0, Math.max(0, file.read(buffer)), US_ASCII);
    } catch (IOException e) {
      open.remove(path);
      close(file);
      throw e;
    }
  }

  void closeAll() {
    open.values().forEach(OpenFiles::close);
    open.clear();
  }

  private static void close(RandomAccessFile file) {
    try {
      file.close();
    } catch (IOException e) {
      // Nothing was written, and the descriptor is free either way.
    }
  }
}
