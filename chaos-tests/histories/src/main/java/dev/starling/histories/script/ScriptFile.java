package dev.starling.histories.script;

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

  /** The folder of the scripts that both the lab and the simulation play. */
  public static final String SHARED = "chaos-tests/histories/scripts";

  /** The folder of the scripts that only the simulation plays. */
  public static final String SIMULATED = "chaos-tests/histories/simulated";

  /** The line that ends a script. Its transcripts follow. */
  public static final String END = "----";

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
    return select(home, choice, SHARED);
  }

  /** The same for the scripts that are stored in {@code folders}. */
  public static List<ScriptFile> select(Path home, String choice, String... folders) {
    return paths(Stream.of(folders).map(home::resolve).toList(), choice).stream()
        .map(file -> new ScriptFile(file, Script.parse(file.toString(), text(file))))
        .toList();
  }

  static List<Path> paths(List<Path> stores, String choice) {
    List<Path> folders = stores.stream().map(Path::normalize).toList();
    String name = Files.exists(Path.of(choice)) ? choice : choice.replaceFirst("\\.txt$", "");
    List<Path> stored =
        folders.stream()
            .flatMap(folder -> list(folder).stream())
            .filter(file -> choice.equals(ALL) || nameOf(file).equals(name))
            .toList();
    if (!stored.isEmpty()) {
      return stored;
    }
    if (!Files.exists(Path.of(choice))) {
      String places = String.join(" or ", folders.stream().map(Path::toString).toList());
      throw new ScriptException(choice + " is neither a file nor a script in " + places);
    }
    return List.of(Path.of(choice));
  }

  /** Whether the file is in one of the project's folders of scripts. */
  public boolean isStored() {
    Path folder = path.toAbsolutePath().normalize().getParent();
    return folder != null && (folder.endsWith(SHARED) || folder.endsWith(SIMULATED));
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
