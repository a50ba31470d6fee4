package dev.starling.speaker.report.node;

import dev.starling.core.absence.restart.Grace;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import java.util.List;
import java.util.function.Supplier;

/** Hides the silence of a peer within its restart grace, which the verdict explains better. */
public final class GraceFilter implements Supplier<List<Problem>> {
  private final Supplier<List<Problem>> problems;
  private final Supplier<List<Grace>> graces;

  public GraceFilter(Supplier<List<Problem>> problems, Supplier<List<Grace>> graces) {
    this.problems = problems;
    this.graces = graces;
  }

  @Override
  public List<Problem> get() {
    List<String> absent = graces.get().stream().map(Grace::node).toList();
    return problems.get().stream()
        .filter(each -> !(each.is(ProblemCode.PEER_SILENT) && absent.contains(each.peer())))
        .toList();
  }
}
