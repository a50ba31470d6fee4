package dev.starling.chaos.netns;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The logs in the folders of this JVM's labs. A test often closes its lab before the failure is
 * reported, so the logs of a closed lab stay in memory.
 */
public final class LabLogs {
  private static final int FILES_MAX = 100;
  private static final int BYTES_MAX = 512 << 10;
  private static final int DEPTH = 3;
  private static final Set<Path> OPEN = new HashSet<>();
  private static final SequencedMap<String, String> CLOSED = new LinkedHashMap<>();

  private LabLogs() {}

  /** Adds the folder of a new lab. */
  public static synchronized void opened(Path folder) {
    OPEN.add(folder);
  }

  /** Reads the logs of a folder that is about to be removed. */
  public static synchronized void closing(Path folder) {
    if (OPEN.remove(folder)) {
      collect(folder.toFile(), folder.toFile().getName(), DEPTH, CLOSED);
    }
  }

  /** Drops the logs of the closed labs. */
  public static synchronized void forgetClosed() {
    CLOSED.clear();
  }

  /** Returns the end of each log, by its path from the lab's folder on. */
  public static synchronized SortedMap<String, String> read() {
    SequencedMap<String, String> logs = new LinkedHashMap<>(CLOSED);
    OPEN.forEach(folder -> collect(folder.toFile(), folder.toFile().getName(), DEPTH, logs));
    return new TreeMap<>(logs);
  }

  private static void collect(
      File file, String name, int depth, SequencedMap<String, String> logs) {
    if (file.isFile() && name.matches(".*([./]log|/console)")) {
      logs.putLast(name, endOf(file));
      if (logs.size() > FILES_MAX) {
        logs.pollFirstEntry();
      }
    }
    // A kubelet's folder has a level for the Pod and one for the container.
    int left = name.endsWith("/logs") ? DEPTH : depth;
    File[] children = left == 0 || Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    if (children != null) {
      for (File child : children) {
        collect(child, name + "/" + child.getName(), left - 1, logs);
      }
    }
  }

  private static String endOf(File log) {
    try (RandomAccessFile file = new RandomAccessFile(log, "r")) {
      long length = file.length();
      byte[] bytes = new byte[(int) Math.min(length, BYTES_MAX)];
      file.seek(length - bytes.length);
      file.readFully(bytes);
      return new String(bytes, UTF_8);
    } catch (IOException e) {
      return "cannot read the log: " + e;
    }
  }
}
