package dev.starling.sim;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What clients and applications have seen of one IP in a history: who owned it, who answered for
 * it, and which commands ran. chaos-tests/histories/README.md explains the text.
 */
record Transcript(List<Line> lines) {
  /** The simulation's random delays differ after any change, and move a time by this much. */
  private static final long TOLERANCE_MILLIS = 150;

  private static final double TOLERANCE = 0.1;

  /** One change, at {@code millis} after the last step of the script. */
  record Line(long millis, String text) {
    static Line parse(String text) {
      String[] words = text.strip().split(" +", 2);
      return new Line(Math.round(1_000 * Double.parseDouble(words[0])), words[1]);
    }

    boolean isStep() {
      return text.startsWith("== ");
    }

    /** The lines of one subject have an order. Those of two subjects may swap places. */
    String subject() {
      return text.split(" ", 2)[0];
    }

    /** {@code share} is the part of the tolerance that the times may use up. */
    boolean resembles(Line other, double share) {
      return text.equals(other.text)
          && Math.abs(millis - other.millis) <= share * (TOLERANCE_MILLIS + TOLERANCE * millis);
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%6.1f  %s", millis / 1_000.0, text);
    }
  }

  /** Returns this transcript with the judge's findings as its last lines. */
  Transcript withFindings(List<String> rules) {
    List<Line> all = new ArrayList<>(lines);
    rules.forEach(rule -> all.add(new Line(0, "finding: " + rule)));
    return new Transcript(all);
  }

  /** Whether both have the same changes, at about the same times. */
  boolean resembles(Transcript other) {
    return resembles(other, 1);
  }

  /** The same, with so much of the tolerance left that this one can stand for both. */
  boolean isClose(Transcript other) {
    return resembles(other, 0.5);
  }

  /**
   * Whether this resembles {@code usual}, or only lacks the moments in which nobody answers there.
   */
  boolean isNoWorseThan(Transcript usual) {
    List<Line> unbroken = new ArrayList<>(usual.bySubject());
    for (int i = unbroken.size() - 2; i > 0; i--) {
      Line gap = unbroken.get(i);
      if (gap.text.equals("answers: none")
          && unbroken.get(i + 1).millis - gap.millis < TOLERANCE_MILLIS
          && unbroken.get(i + 1).subject().equals(gap.subject())) {
        boolean resumes = unbroken.get(i + 1).text.equals(usual.answersBefore(gap));
        unbroken.subList(i, i + (resumes ? 2 : 1)).clear();
        i = Math.min(i, unbroken.size() - 1);
      }
    }
    return resembles(usual) || resembles(new Transcript(unbroken));
  }

  private String answersBefore(Line gap) {
    return lines.subList(0, lines.indexOf(gap)).reversed().stream()
        .filter(it -> it.subject().equals(gap.subject()))
        .map(Line::text)
        .findFirst()
        .orElse("");
  }

  private boolean resembles(Transcript other, double share) {
    List<Line> own = bySubject();
    List<Line> others = other.bySubject();
    if (own.size() != others.size()) {
      return false;
    }
    for (int i = 0; i < own.size(); i++) {
      if (!own.get(i).resembles(others.get(i), share)) {
        return false;
      }
    }
    return true;
  }

  private List<Line> bySubject() {
    List<Line> sorted = new ArrayList<>();
    Map<String, List<Line>> sinceStep = new TreeMap<>();
    for (Line line : lines) {
      if (line.isStep()) {
        sinceStep.values().forEach(sorted::addAll);
        sinceStep.clear();
        sorted.add(line);
      } else {
        sinceStep.computeIfAbsent(line.subject(), _ -> new ArrayList<>()).add(line);
      }
    }
    sinceStep.values().forEach(sorted::addAll);
    return sorted;
  }

  @Override
  public String toString() {
    return lines.stream().map(line -> line + "\n").collect(joining());
  }
}
