package dev.starling.histories.search;

import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Line.Mark;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.ScriptException;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.script.Simulation;
import dev.starling.histories.script.Simulation.Feature;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Shortens a script by delta debugging. It removes whole sections between rests, then single steps,
 * and then settings. Within a section it keeps the waits between steps and the lines that direct
 * the judge, since without them the judge would object to intended behaviour.
 */
final class Shrinker {
  private static final int PLAYS_MAX = 300;

  /** The shortest script found, and whether no further removal was left to try. */
  record Result(Script script, boolean complete) {}

  private final Predicate<Script> keepsFinding;
  private final BooleanSupplier hasTime;
  private final Set<Script> tried = new HashSet<>();
  private Script best;
  private boolean complete = true;

  private Shrinker(Script script, Predicate<Script> keepsFinding, BooleanSupplier hasTime) {
    this.best = script;
    this.keepsFinding = keepsFinding;
    this.hasTime = hasTime;
  }

  static Result shrink(Script script, Predicate<Script> keepsFinding, BooleanSupplier hasTime) {
    var shrinker = new Shrinker(script, keepsFinding, hasTime);
    Script before;
    do {
      before = shrinker.best;
      shrinker.remove(sections(shrinker.best.lines()));
      shrinker.remove(steps(shrinker.best.lines()));
      shrinker.trimWaits();
      shrinker.simplifySettings();
    } while (!shrinker.best.equals(before));
    return new Result(shrinker.best, shrinker.complete);
  }

  /** Returns the positions of the lines of each section. A mode outlasts its section, and stays. */
  private static List<List<Integer>> sections(List<Line> lines) {
    List<List<Integer>> sections = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      if (i == 0 || lines.get(i - 1) == Mark.REST) {
        sections.add(new ArrayList<>());
      }
      if (!isMode(lines.get(i))) {
        sections.getLast().add(i);
      }
    }
    return sections;
  }

  private static List<List<Integer>> steps(List<Line> lines) {
    List<List<Integer>> steps = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Line line = lines.get(i);
      if (line instanceof Line.Fault || line instanceof Line.Ips || line == Mark.CONNECT) {
        steps.add(List.of(i));
      }
    }
    return steps;
  }

  /** Tries without each half of the units, then without each quarter, and so on; the last first. */
  private void remove(List<List<Integer>> all) {
    List<Line> lines = best.lines();
    List<List<Integer>> units = new ArrayList<>(all);
    Set<Integer> removed = new HashSet<>();
    int size = units.size();
    do {
      size = Math.ceilDiv(size, 2);
      for (int end = units.size(); end > 0; end -= size) {
        List<List<Integer>> chunk = units.subList(Math.max(0, end - size), end);
        Set<Integer> without = new HashSet<>(removed);
        chunk.forEach(without::addAll);
        if (tryAdopt(withLines(tidy(lines, without)))) {
          removed = without;
          chunk.clear();
        }
      }
    } while (size > 1);
  }

  /** Returns the other lines, with adjacent waits joined, and without lines that have no effect. */
  private static List<Line> tidy(List<Line> lines, Set<Integer> removed) {
    List<Line> kept = new ArrayList<>();
    Set<Line> ends = new HashSet<>();
    for (int i = 0; i < lines.size(); i++) {
      Line line = lines.get(i);
      if (removed.contains(i) || (line instanceof Line.End && !ends.remove(line))) {
        continue;
      }
      if (line instanceof Line.Fault(FaultKind kind, String host, long millis)
          && millis == Line.Fault.OPEN) {
        ends.add(new Line.End(kind, host));
      }
      Line last = kept.isEmpty() ? Mark.REST : kept.getLast();
      if (line instanceof Line.Wait(long more) && last instanceof Line.Wait(long before)) {
        kept.set(kept.size() - 1, new Line.Wait(before + more));
      } else if (isMode(line) && isMode(last)) {
        kept.set(kept.size() - 1, line);
      } else {
        kept.add(line);
      }
    }
    return kept;
  }

  private static boolean isMode(Line line) {
    return line == Mark.STRICT || line == Mark.OVERLAPPING;
  }

  /** Each script starts and ends at rest, so it seldom needs a wait there. */
  private void trimWaits() {
    List<Line> lines = best.lines();
    if (!lines.isEmpty() && (lines.getLast() instanceof Line.Wait || isMode(lines.getLast()))) {
      tryAdopt(withLines(lines.subList(0, lines.size() - 1)));
    }
    lines = best.lines();
    if (!lines.isEmpty() && lines.getFirst() instanceof Line.Wait) {
      tryAdopt(withLines(lines.subList(1, lines.size())));
    }
  }

  private void simplifySettings() {
    for (Option option : Option.values()) {
      tryAdopt(with(best.setup().without(option), best.simulation()));
    }
    for (Feature feature : Feature.values()) {
      Set<Feature> features = new HashSet<>(best.simulation().features());
      // Without that feature the script would run twice, with other settings.
      if (feature != Feature.ONE_SERVICE && features.remove(feature)) {
        tryAdopt(with(best.setup(), new Simulation(features, best.simulation().timing())));
      }
    }
    Setup now = best.setup();
    Setup usual = Setup.of(now.hostCount());
    int hosts = now.hostCount();
    // A pair has no majority after a failure.
    int fewer = Math.max(now.has(Option.DB_UNIQUE) ? 3 : 2, hosts - 1);
    List<String> prefer = now.prefer().stream().filter(Setup.of(fewer).hosts()::contains).toList();
    Stream.of(
            new Setup(hosts, now.options(), List.of(), now.webFailback(), now.dnsFailback()),
            new Setup(hosts, now.options(), now.prefer(), usual.webFailback(), now.dnsFailback()),
            new Setup(hosts, now.options(), now.prefer(), now.webFailback(), usual.dnsFailback()),
            new Setup(
                Math.min(hosts, fewer),
                now.options(),
                prefer,
                now.webFailback(),
                now.dnsFailback()))
        .filter(setup -> tryAdopt(with(setup, best.simulation())))
        .findFirst()
        .ifPresent(_ -> simplifySettings());
  }

  private Script withLines(List<Line> lines) {
    return new Script(best.setup(), best.pace(), best.simulation(), best.expected(), lines);
  }

  private Script with(Setup setup, Simulation simulation) {
    return new Script(setup, best.pace(), simulation, best.expected(), best.lines());
  }

  private boolean tryAdopt(Script candidate) {
    if (candidate.equals(best) || tried.contains(candidate) || !isValid(candidate)) {
      return false;
    }
    complete = complete && tried.size() < PLAYS_MAX && hasTime.getAsBoolean();
    if (complete && tried.add(candidate) && keepsFinding.test(candidate)) {
      best = candidate;
      return true;
    }
    return false;
  }

  private static boolean isValid(Script script) {
    try {
      Script.parse("candidate", script.text());
      return true;
    } catch (ScriptException _) {
      return false;
    }
  }
}
