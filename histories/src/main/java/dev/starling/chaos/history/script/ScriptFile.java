package dev.starling.chaos.history.script;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A script and the file that it was read from. */
public record ScriptFile(Path path, Script script) {
  /** Selects every stored script. */
  public static final String ALL = "all";

  private static final String FOLDER = "histories/scripts";
  private static final String SUFFIX = ".txt";
  private static final int BYTES_MAX = 1 << 20;

  /**
   * Reads the scripts that {@code choice} selects.
   *
   * @param home the project's folder
   * @param choice {@link #ALL}, the name of a stored script, or a file
   * @throws ScriptException if there is no such script, or it has a mistake
   */
  public static List<ScriptFile> select(Path home, String choice) {
    return paths(home.resolve(FOLDER), choice).stream()
        .map(file -> new ScriptFile(file, Script.parse(file.toString(), text(file))))
        .toList();
  }

  static List<Path> paths(Path store, String choice) {
    Path folder = store.normalize();
    List<Path> stored =
        list(folder).stream()
            .filter(file -> choice.equals(ALL) || nameOf(file).equals(choice))
            .toList();
    if (!stored.isEmpty()) {
      return stored;
    }
    if (!Files.exists(Path.of(choice))) {
      throw new ScriptException(choice + " is neither a file nor a script in " + folder);
    }
    return List.of(Path.of(choice));
  }

  /** The name of the file without its suffix. */
  public String name() {
    return nameOf(path);
  }

  /** Returns what the lab plays. */
  public History history() {
    return script.history(name(), "--script " + path);
  }

  @Override
  public String toString() {
    return name();
  }

  static String nameOf(Path file) {
    return String.valueOf(file.getFileName()).replaceFirst("\\.[^.]*$", "");
  }

  private static List<Path> list(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
    } catch (IOException e) {
      throw new ScriptException(folder + ": cannot list the scripts: " + e);
    }
  }

  static String text(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
      if (in.read() >= 0) {
        throw new ScriptException(file + ": a script has at most 1 MiB");
      }
      if (text.contains("\0")) {
        throw new ScriptException(file + ":1: the file is binary or UTF-16; save it as UTF-8");
      }
      return text;
    } catch (IOException e) {
      throw new ScriptException(file + ": cannot read it: " + e);
    }
  }
}
