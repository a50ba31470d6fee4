package dev.starling.arpndp.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Files of a sysfs that are read again and again, kept open: to open one costs several times what
 * reading it does. The kernel makes the content anew for each read from the start, and fails it
 * once the device is gone (Linux, Documentation/filesystems/sysfs.rst). Of one thread.
 */
final class OpenFiles {
  /** More than a number or a hardware address of Ethernet takes; the rest of a file is not read. */
  private static final int BYTES_MAX = 64;

  private final Map<Path, RandomAccessFile> open = new HashMap<>();
  private final byte[] buffer = new byte[BYTES_MAX];

  /**
   * What {@code path} says now. It stays open until {@link #closeAll}.
   *
   * @throws IOException if it cannot be opened or read; the next call opens it anew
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

  /** Closes what is open; it is opened again when it is read. */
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
