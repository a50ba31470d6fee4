package dev.starling.histories.script;

import java.util.ArrayList;
import java.util.List;

/**
 * Settings and faults as text, for the simulation and the lab. See chaos-tests/histories/README.md.
 */
public record Script(
    Setup setup, Pace pace, Simulation simulation, List<Expected> expected, List<Line> lines) {
  /** Copies the lists. */
  public Script {
    expected = List.copyOf(expected);
    lines = List.copyOf(lines);
  }

  /**
   * Reads a script.
   *
   * @param file what an error calls the text
   * @throws ScriptException at the first mistake
   */
  public static Script parse(String file, String text) {
    return new ScriptParser(file).parse(text);
  }

  /** Returns the script that repeats a history of the lab. */
  public static Script of(History history) {
    List<Line> lines = new ArrayList<>();
    for (Step step : history.steps()) {
      lines.add(new Line.Fault(step.kind(), step.target(), Math.round(step.seconds() * 1_000)));
      if (!step.overlaps()) {
        lines.add(Line.Mark.AWAIT);
      }
      if (step.pauseSeconds() > 0) {
        lines.add(new Line.Wait(Math.round(step.pauseSeconds() * 1_000)));
      }
    }
    return new Script(
        history.setup(), history.pace(), Simulation.DEFAULT, history.expected(), lines);
  }

  /** Returns what the lab plays. The parameters are those of {@link History}. */
  public History history(String name, String replay) {
    return new History(
        name, replay, setup, LabSteps.of(this), pace, expectedIn(Expected.Place.LAB));
  }

  /** Returns the known failures in one place. */
  public List<Expected> expectedIn(Expected.Place place) {
    return expected.stream().filter(each -> each.place() == place).toList();
  }

  /** Returns the text that {@link #parse} reads. */
  public String text() {
    return ScriptWriter.text(this);
  }
}
