package dev.starling.migrate.keepalived;

import dev.starling.migrate.keepalived.ImportReport.Kind;
import dev.starling.settings.config.Encodings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a file as one host sees it: comments, conditionals, definitions and includes resolved. */
final class Preprocessor {
  private static final Pattern CONDITION = Pattern.compile("@(\\^?)([^\\s@]++)(\\s++|$)");
  private static final Pattern DEFINITION = Pattern.compile("(?s)\\$([A-Za-z_]\\w*+)=(.*)");
  private static final Pattern USE =
      Pattern.compile("\\$(?:\\{([A-Za-z_]\\w*+)}|([A-Za-z_]\\w*+)(?=\\s|$))");
  private static final Pattern INCLUDE = Pattern.compile("(?s)include[rmwba]?\\s++(.+)");

  /** The statements of Jinja, ERB and Go templates, as opposed to their values. */
  private static final Pattern STATEMENT =
      Pattern.compile(
          "\\{%.*?%}|<%(?!=).*?%>"
              + "|\\{\\{-?\\s*+([#/]|(if|else|end|range|with)\\b|\\$\\w++\\s*+:=).*?}}");

  private static final int MAX_SUBSTITUTIONS = 256;

  /** A line without its comment. */
  record Line(Place place, String text) {}

  private final Sources sources;
  private final Budget budget;
  private final ImportReport report;
  private final Path main;
  private final @Nullable String id;
  private final Includes includes;
  private final Map<String, String> definitions = new HashMap<>();
  private final Deque<Path> open = new ArrayDeque<>();
  private final Set<String> ids = new LinkedHashSet<>();
  private final List<Line> lines = new ArrayList<>();

  /** {@code id} is keepalived's config-id, or null for a host that no conditional names. */
  Preprocessor(
      Sources sources, Budget budget, ImportReport report, Path main, @Nullable String id) {
    this.sources = sources;
    this.budget = budget;
    this.report = report;
    this.main = main;
    this.id = id;
    this.includes = new Includes(sources, budget, Includes.folderOf(main));
    definitions.put("_HASH", "#");
    definitions.put("_BANG", "!");
    if (id != null) {
      definitions.put("_INSTANCE", id);
    }
  }

  List<Line> read() {
    try {
      file(main, new Place(main.toString(), 1));
    } catch (IOException e) {
      throw new ImportException("cannot read " + main + ": " + e.getMessage(), true);
    }
    return lines;
  }

  /** The host names that the conditionals have mentioned. */
  Set<String> ids() {
    return ids;
  }

  private void file(Path file, Place from) throws IOException {
    budget.file(from);
    byte[] bytes = sources.read(file, Budget.FILE_BYTES + 1);
    if (bytes.length > Budget.FILE_BYTES) {
      throw new ImportException(
          file + ": larger than " + Budget.FILE_BYTES + " bytes; give a keepalived.conf", false);
    }
    budget.characters(bytes.length, from);
    open.push(file);
    Iterator<String> text = Encodings.decode(bytes).lines().iterator();
    for (int number = 1; text.hasNext(); number++) {
      Place place = new Place(file.toString(), number);
      StringBuilder line = new StringBuilder(code(text.next(), place));
      // Only a definition keeps its line breaks.
      String joint = line.toString().matches("(?s)(@\\S++\\s++)?\\$\\w++=.*") ? "\n" : " ";
      while (!line.isEmpty() && line.charAt(line.length() - 1) == '\\' && text.hasNext()) {
        line.setLength(line.length() - 1);
        line.append(joint).append(code(text.next(), new Place(place.file(), ++number)));
      }
      expand(line.toString(), place, 0);
    }
    open.pop();
  }

  private String code(String line, Place place) {
    if (line.indexOf('\0') >= 0) {
      throw new ImportException(place, "this is not a text file; give a keepalived.conf");
    }
    String code = Words.withoutComment(line);
    requireShort(code, place);
    Matcher statement = STATEMENT.matcher(code);
    if (!statement.find()) {
      return code;
    }
    report.add(
        Kind.MISSING,
        place,
        "a template statement: all of its branches were read once; import the rendered files");
    return statement.replaceAll("").strip();
  }

  private void expand(String text, Place place, int depth) {
    String line = text.strip();
    if (line.isEmpty()) {
      return;
    }
    budget.line(place);
    if (depth > Budget.DEPTH) {
      throw recursive(place);
    }
    Matcher condition = CONDITION.matcher(line);
    Matcher definition = DEFINITION.matcher(line);
    if (condition.lookingAt()) {
      ids.add(condition.group(2));
      if (condition.group(2).equals(id) == condition.group(1).isEmpty()) {
        expand(line.substring(condition.end()), place, depth + 1);
      }
    } else if (definition.matches()) {
      definitions.put(definition.group(1), definition.group(2).strip());
    } else if (!repeated(line, place, depth)) {
      String replaced = substitute(line, place);
      if (replaced.equals(line)) {
        emit(line, place);
      } else {
        replaced.lines().forEach(part -> expand(part, place, depth + 1));
      }
    }
  }

  private boolean repeated(String line, Place place, int depth) {
    Repetition repetition = Repetition.of(line, text -> substitute(text, place), place);
    if (repetition == null) {
      return false;
    }
    for (Map<String, String> round : repetition.rounds()) {
      budget.line(place);
      definitions.putAll(round);
      expand(repetition.rest(), place, depth + 1);
    }
    return true;
  }

  /** Stops after a definition of several lines, which may define what its later lines use. */
  private String substitute(String text, Place place) {
    String line = text;
    int from = 0;
    int count = 0;
    for (Matcher use = USE.matcher(line); use.find(from); use = USE.matcher(line)) {
      String value = valueOf(use.group(1) == null ? use.group(2) : use.group(1), place);
      if (value == null) {
        from = use.end();
        continue;
      }
      if (++count > MAX_SUBSTITUTIONS) {
        throw recursive(place);
      }
      from = use.start();
      line = line.substring(0, from) + value + line.substring(use.end());
      budget.characters(line.length(), place);
      if (value.contains("\n")) {
        break;
      }
      requireShort(line, place);
    }
    return line;
  }

  private @Nullable String valueOf(String name, Place place) {
    if (!name.equals("_PWD")) {
      return definitions.get(name);
    }
    String folder = includes.onHost(Includes.folderOf(open.element())).toString();
    report.add(
        Kind.CHANGED, place, "${_PWD}: taken as " + folder + "; correct it if the hosts differ");
    return folder;
  }

  private void emit(String line, Place place) {
    requireShort(line, place);
    Matcher include = INCLUDE.matcher(line);
    if (!include.matches()) {
      lines.add(new Line(place, line));
      return;
    }
    String pattern = include.group(1).replaceAll("^\"|\"$", "");
    List<Path> files = includes.find(pattern, Includes.folderOf(open.element()), place);
    if (files.isEmpty()) {
      notIncluded(place, "no file matches " + Text.shown(pattern));
    } else if (pattern.startsWith("/") && !pattern.startsWith(Includes.HOME + "/")) {
      String note = " was read on this machine; make sure that the host has the same files";
      report.add(Kind.CHANGED, place, "include: " + Text.shown(pattern) + note);
    }
    for (Path file : files) {
      if (open.stream().anyMatch(outer -> outer.normalize().equals(file.normalize()))) {
        throw new ImportException(
            place,
            "include: "
                + file
                + " includes itself; remove the cycle, or give each host's files their own folder");
      }
      if (open.size() >= Budget.DEPTH) {
        throw new ImportException(
            place, "include: nested more than " + Budget.DEPTH + " deep; remove the cycle");
      }
      try {
        file(file, place);
      } catch (IOException e) {
        notIncluded(place, "cannot read " + file + ": " + e.getMessage());
      }
    }
  }

  private void notIncluded(Place place, String why) {
    String remedy = "; copy the host's whole " + Includes.HOME + ", and import the file in it";
    report.add(Kind.MISSING, place, "include: " + why + remedy);
  }

  private static void requireShort(String line, Place place) {
    if (line.length() > Budget.LINE_LENGTH) {
      throw new ImportException(
          place, "the line is longer than " + Budget.LINE_LENGTH + " characters; shorten it");
    }
  }

  private static ImportException recursive(Place place) {
    return new ImportException(
        place, "a definition uses itself, or is nested too deeply; write its value out");
  }
}
