package dev.starling.migrate.keepalived;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the files that an {@code include} line or a command names. */
final class Includes {
  /** Where keepalived's files are on a host. */
  static final Path HOME = Path.of("/etc/keepalived");

  private static final Pattern BRACES = Pattern.compile("\\{([^{}]*)}");
  private static final int MAX_PATTERNS = 256;
  private static final int SCRIPT_BYTES = 65_536;

  private final Sources sources;
  private final Budget budget;
  private final Path home;
  private final Map<List<String>, ScriptText> scripts = new HashMap<>();

  /** {@code home} is the folder of the host's main file, which stands for {@link #HOME}. */
  Includes(Sources sources, Budget budget, Path home) {
    this.sources = sources;
    this.budget = budget;
    this.home = home;
  }

  static Path folderOf(Path file) {
    return file.resolveSibling("");
  }

  /** Where a folder of the copy is on the host. */
  Path onHost(Path folder) {
    Path absolute = folder.toAbsolutePath().normalize();
    Path base = home.toAbsolutePath().normalize();
    return absolute.startsWith(base) ? HOME.resolve(base.relativize(absolute)) : absolute;
  }

  /** The matches in the order of glob(3). A name without wildcards matches even if it is absent. */
  List<Path> find(String pattern, Path folder, Place place) {
    List<Path> found = new ArrayList<>();
    for (String alternative : alternatives(pattern, place)) {
      Path path;
      try {
        path = Path.of(alternative);
      } catch (InvalidPathException e) {
        throw new ImportException(place, "include: no valid path in this locale; correct it");
      }
      // The user has copied each host's folder here, so this machine's own would be the wrong one.
      boolean inHome = path.startsWith(HOME);
      Path root = path.getRoot();
      List<Path> matches = List.of(inHome ? home : root == null ? folder : root);
      for (Path part : inHome ? HOME.relativize(path) : path) {
        matches = descend(matches, part.toString(), place);
      }
      found.addAll(matches);
    }
    return found;
  }

  /** Reads a command, with the scripts that lie in the host's folder. */
  ScriptText script(Script script, Place place) {
    return scripts.computeIfAbsent(
        script.argv(), argv -> ScriptText.of(argv, path -> text(Path.of(path).normalize(), place)));
  }

  private @Nullable String text(Path onHost, Place place) {
    Path copy = onHost.startsWith(HOME) ? HOME.relativize(onHost) : onHost.getFileName();
    if (copy == null) {
      return null;
    }
    try {
      byte[] bytes = sources.read(home.resolve(copy), SCRIPT_BYTES + 1);
      budget.characters(bytes.length, place);
      String text = new String(bytes, StandardCharsets.UTF_8);
      return bytes.length > SCRIPT_BYTES || text.contains("\0") ? null : text;
    } catch (IOException _) {
      return null;
    }
  }

  private List<Path> descend(List<Path> folders, String part, Place place) {
    if (part.chars().noneMatch(c -> c == '*' || c == '?' || c == '[')) {
      return folders.stream().map(folder -> folder.resolve(part)).toList();
    }
    List<Path> matches = new ArrayList<>();
    for (Path folder : folders) {
      budget.file(place);
      List<String> names = sources.list(folder, Budget.FOLDER_ENTRIES + 1);
      if (names.size() > Budget.FOLDER_ENTRIES) {
        throw new ImportException(
            place, "include: " + folder + " has too many entries; name the files");
      }
      for (String name : new TreeSet<>(names)) {
        if ((part.startsWith(".") || !name.startsWith(".")) && matches(part, name)) {
          budget.line(place);
          matches.add(folder.resolve(name));
        }
      }
    }
    return matches;
  }

  /** Returns to the last star only. A regular expression would take exponential time. */
  private static boolean matches(String glob, String name) {
    int at = 0;
    int star = -1;
    int starName = 0;
    int i = 0;
    while (i < name.length()) {
      if (at < glob.length() && glob.charAt(at) == '*') {
        star = ++at;
        starName = i;
        continue;
      }
      int next = at < glob.length() ? step(glob, at, name.charAt(i)) : -1;
      if (next >= 0) {
        at = next;
        i++;
      } else if (star >= 0) {
        at = star;
        i = ++starName;
      } else {
        return false;
      }
    }
    return glob.substring(at).chars().allMatch(c -> c == '*');
  }

  /** The index after the element at {@code at} if it matches {@code c}, or -1. */
  private static int step(String glob, int at, char c) {
    int end = glob.charAt(at) == '[' ? glob.indexOf(']', at + 2) : -1;
    if (end < 0) {
      return glob.charAt(at) == '?' || glob.charAt(at) == c ? at + 1 : -1;
    }
    boolean negated = glob.charAt(at + 1) == '^' || glob.charAt(at + 1) == '!';
    boolean member = false;
    int i = at + (negated ? 2 : 1);
    while (i < end) {
      boolean range = i + 2 < end && glob.charAt(i + 1) == '-';
      member |= c >= glob.charAt(i) && c <= glob.charAt(range ? i + 2 : i);
      i += range ? 3 : 1;
    }
    return member != negated ? end + 1 : -1;
  }

  private static Set<String> alternatives(String pattern, Place place) {
    Set<String> done = new LinkedHashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(pattern));
    for (int steps = 0; !open.isEmpty(); steps++) {
      if (steps > MAX_PATTERNS || open.size() > MAX_PATTERNS) {
        throw new ImportException(place, "include: too many alternatives; name the files");
      }
      String next = open.pop();
      Matcher braces = BRACES.matcher(next);
      if (!braces.find()) {
        done.add(next);
        continue;
      }
      for (String choice : List.of(braces.group(1).split(",", -1)).reversed()) {
        open.push(next.substring(0, braces.start()) + choice + next.substring(braces.end()));
      }
    }
    return done;
  }
}
