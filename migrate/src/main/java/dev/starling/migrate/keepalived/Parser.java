package dev.starling.migrate.keepalived;

import dev.starling.migrate.keepalived.ImportReport.Kind;
import dev.starling.migrate.keepalived.Preprocessor.Line;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the tree of blocks from the lines of one host. */
final class Parser {
  private final Budget budget;
  private final ImportReport report;
  private final Deque<Directive> open = new ArrayDeque<>();

  /** The directive that an opening brace would belong to. */
  private @Nullable Directive previous;

  private Parser(Budget budget, ImportReport report) {
    this.budget = budget;
    this.report = report;
  }

  /** Returns a directive whose children are the top level of the file. */
  static Directive parse(String file, List<Line> lines, Budget budget, ImportReport report) {
    Parser parser = new Parser(budget, report);
    Directive root = new Directive(new Place(file, 1), List.of("file"));
    parser.open.push(root);
    lines.forEach(parser::line);
    if (parser.open.size() > 1) {
      Directive block = parser.open.element();
      throw new ImportException(
          block.place(),
          block.label() + "this { is never closed; add the missing }, or copy the whole file");
    }
    return root;
  }

  private void line(Line line) {
    List<String> words = new ArrayList<>();
    for (String word : words(line)) {
      budget.word(line.place());
      boolean password = !words.isEmpty() && words.getLast().equals("auth_pass");
      if (password) {
        words.add("");
      } else if (word.equals("{}")) {
        flush(words, line.place());
        if (previous != null) {
          previous.markBlock();
        }
      } else if (word.equals("}")) {
        flush(words, line.place());
        close(line.place());
      } else if (word.endsWith("{")) {
        if (word.length() > 1) {
          words.add(word.substring(0, word.length() - 1));
        }
        flush(words, line.place());
        open(line.place());
      } else {
        words.add(word);
      }
    }
    flush(words, line.place());
  }

  private static List<String> words(Line line) {
    List<String> words = Words.split(line.text());
    if (words == null) {
      // Outside commands an apostrophe is a letter, and a password may have any character.
      boolean command = line.text().startsWith("script ") || line.text().startsWith("notify");
      String quotes = line.text().contains("auth_pass") ? "['\"]" : "'";
      words = command ? null : Words.split(line.text().replaceAll(quotes, "\\\\$0"));
    }
    if (words == null) {
      throw new ImportException(line.place(), "a quote is not closed; close it on this line");
    }
    return words;
  }

  private void flush(List<String> words, Place place) {
    if (!words.isEmpty()) {
      previous = new Directive(place, words);
      open.element().add(previous);
      words.clear();
    }
  }

  private void open(Place place) {
    if (previous == null) {
      throw new ImportException(place, "a { follows no keyword; remove it, or add the keyword");
    }
    if (open.size() > Budget.DEPTH) {
      throw new ImportException(
          place, "blocks are nested more than " + Budget.DEPTH + " deep; add the missing }");
    }
    previous.markBlock();
    open.push(previous);
    previous = null;
  }

  private void close(Place place) {
    previous = null;
    if (open.size() > 1) {
      open.pop();
    } else {
      report.add(Kind.MISSING, place, "a } closes no block; check the braces above it");
    }
  }
}
