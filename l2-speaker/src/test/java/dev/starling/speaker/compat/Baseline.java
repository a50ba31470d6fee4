package dev.starling.speaker.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** The last release's lists, and the stored files of all releases. */
final class Baseline {
  /** The current build's lists are written here, as a source for the next release's. */
  private static final Path CURRENT = Path.of("target", "compat");

  private Baseline() {}

  /** Fails unless {@code current} has every line of the baseline's list. */
  static void assertKept(String list, Collection<String> current) {
    writeCurrent(list, current);
    assertNoneMissing(list, missing(list, current));
  }

  static void writeCurrent(String list, Collection<String> current) {
    try {
      Files.write(Files.createDirectories(CURRENT).resolve(list), new TreeSet<>(current));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Fails with the lines that the current build lacks, if there are any. */
  static void assertNoneMissing(String list, List<String> missing) {
    if (!missing.isEmpty()) {
      throw new AssertionError(
          "Released in the baseline ("
              + list
              + "), but removed, renamed or changed:\n  "
              + String.join("\n  ", missing));
    }
  }

  /** The lines of the baseline's list that {@code current} lacks. */
  static List<String> missing(String list, Collection<String> current) {
    return lines(list).stream().filter(line -> !current.contains(line)).toList();
  }

  /** A list without its comments and blank lines; never empty. */
  static List<String> lines(String list) {
    List<String> lines =
        text(list).lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
    if (lines.isEmpty()) {
      throw new AssertionError(list + " pins nothing");
    }
    return lines;
  }

  static String text(String resource) {
    try (InputStream in = Baseline.class.getResourceAsStream(resource)) {
      return new String(Objects.requireNonNull(in, resource).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Copies one of the stored files into {@code folder}. */
  static Path copy(String file, Path folder) throws IOException {
    return Files.writeString(folder.resolve(Path.of(file).getFileName()), text("files/" + file));
  }

  /** The top folder of the repository. */
  static Path repository() {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve("manifests"))) {
      root = Objects.requireNonNull(root.getParent(), "not inside of the repository");
    }
    return root;
  }
}
