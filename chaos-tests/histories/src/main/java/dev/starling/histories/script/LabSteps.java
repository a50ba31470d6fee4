package dev.starling.histories.script;

import java.util.ArrayList;
import java.util.List;

/** Turns the lines of a script into the lab's steps, each of which has a duration. */
final class LabSteps {
  /** Enough for a speaker to start, and for a failback. */
  private static final long REST_MILLIS = 7_000;

  private static final long EDIT_MILLIS = 1_000;

  private static final class Draft {
    final Line.Fault fault;
    final long fromMillis;
    long millis;
    boolean overlaps = true;
    long pauseMillis;

    Draft(Line.Fault fault, long fromMillis) {
      this.fault = fault;
      this.fromMillis = fromMillis;
      this.millis = fault.millis();
    }
  }

  private final Pace pace;
  private final List<Draft> drafts = new ArrayList<>();
  private long nowMillis;

  private LabSteps(Pace pace) {
    this.pace = pace;
  }

  static List<Step> of(Script script) {
    LabSteps steps = new LabSteps(script.pace());
    script.lines().forEach(steps::add);
    return steps.finish();
  }

  private void add(Line line) {
    switch (line) {
      case Line.Fault fault -> {
        if (!kinds(fault).isEmpty()) {
          drafts.add(new Draft(fault, nowMillis));
        }
      }
      case Line.End(FaultKind kind, String host) ->
          drafts.stream()
              .filter(each -> each.fault.equals(new Line.Fault(kind, host, Line.Fault.OPEN)))
              .forEach(this::close);
      case Line.Ips _ -> add(new Line.Fault(Kind.EDIT, Step.ALL, EDIT_MILLIS));
      case Line.Wait(long millis) -> pause(millis);
      case Line.Mark.AWAIT -> await();
      case Line.Mark.REST -> {
        await();
        pause(REST_MILLIS);
      }
      case Line.Mark _, Line.Limit _ -> {}
    }
  }

  private void close(Draft draft) {
    if (draft.millis == Line.Fault.OPEN) {
      draft.millis = nowMillis - draft.fromMillis;
    }
  }

  private void pause(long millis) {
    nowMillis += millis;
    if (!drafts.isEmpty()) {
      drafts.getLast().pauseMillis += millis;
    }
  }

  private void await() {
    if (pace == Pace.EXACT) {
      // A step that does not overlap would also wait for the faults without a duration.
      drafts.forEach(each -> pause(Math.max(0, each.fromMillis + each.millis - nowMillis)));
    } else if (!drafts.isEmpty() && drafts.getLast().overlaps) {
      Draft last = drafts.getLast();
      last.overlaps = false;
      last.pauseMillis = Math.max(0, last.pauseMillis - last.millis);
    }
  }

  private List<Step> finish() {
    List<Step> steps = new ArrayList<>();
    for (Draft draft : drafts) {
      close(draft);
      List<Kind> kinds = kinds(draft.fault);
      String target = draft.fault.target();
      double seconds = draft.millis / 1e3;
      for (Kind kind : kinds) {
        steps.add(
            kind == kinds.getLast()
                ? new Step(kind, target, seconds, draft.overlaps, draft.pauseMillis / 1e3)
                : Step.overlapping(kind, target, seconds, 0));
      }
    }
    return steps;
  }

  private static List<Kind> kinds(Line.Fault fault) {
    return switch (fault.kind()) {
      case Kind kind -> List.of(kind);
      case SimulatedKind kind -> kind.inLab();
    };
  }
}
