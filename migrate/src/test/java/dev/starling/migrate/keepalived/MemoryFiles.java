package dev.starling.migrate.keepalived;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Files in memory, by their path. */
record MemoryFiles(Map<String, byte[]> files) implements Sources {
  /** The arguments are a path and its text in turn. */
  static MemoryFiles of(String... pathsAndTexts) {
    Map<String, byte[]> files = new HashMap<>();
    for (int i = 0; i < pathsAndTexts.length; i += 2) {
      files.put(pathsAndTexts[i], pathsAndTexts[i + 1].getBytes(StandardCharsets.UTF_8));
    }
    return new MemoryFiles(files);
  }

  @Override
  public byte[] read(Path file, int limit) throws IOException {
    byte[] bytes = files.get(file.normalize().toString());
    if (bytes == null) {
      throw new IOException("no such file");
    }
    return Arrays.copyOf(bytes, Math.min(limit, bytes.length));
  }

  @Override
  public List<String> list(Path folder, int limit) {
    String prefix = folder.toString().isEmpty() ? "" : folder + "/";
    return files.keySet().stream()
        .filter(path -> path.startsWith(prefix))
        .map(path -> path.substring(prefix.length()).replaceFirst("/.*", ""))
        .distinct()
        .limit(limit)
        .toList();
  }
}
