package dev.starling.core;

import dev.starling.core.announce.provider.ProviderProblem;
import dev.starling.core.announce.serviceroute.ServiceRouteProblem;
import dev.starling.core.connections.balance.BalanceProblem;
import dev.starling.core.ownership.spread.SpreadProblem;
import dev.starling.core.step.problems.AssignmentProblem;
import dev.starling.core.step.problems.BgpProblem;
import dev.starling.core.step.problems.ConnectionProblem;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.problems.ProblemKind;
import dev.starling.core.step.problems.egress.EgressProblem;
import dev.starling.core.step.problems.gateway.GatewayProblem;
import dev.starling.core.step.problems.marks.MarkProblem;
import dev.starling.core.step.problems.nodelabel.NodeLabelProblem;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All problem codes: the general ones, and those of each optional feature. A problem travels as a
 * word, also from speakers of other releases, and this class finds out what that word stands for.
 */
public final class ProblemCatalog {
  public static final List<ProblemKind> ALL =
      Stream.<ProblemKind[]>of(
              ProblemCode.values(),
              ConnectionProblem.values(),
              BgpProblem.values(),
              AssignmentProblem.values(),
              SpreadProblem.values(),
              BalanceProblem.values(),
              ProviderProblem.values(),
              ServiceRouteProblem.values(),
              GatewayProblem.values(),
              EgressProblem.values(),
              MarkProblem.values(),
              NodeLabelProblem.values())
          .flatMap(Arrays::stream)
          .toList();

  private static final Map<String, ProblemKind> BY_WORD =
      ALL.stream().collect(Collectors.toMap(ProblemKind::word, kind -> kind));

  private ProblemCatalog() {}

  /** Returns the entry for a reported cause, or else the default for its first word. */
  public static ProblemKind parse(String cause) {
    ProblemKind known = BY_WORD.get(cause);
    return known != null
        ? known
        : switch (cause.split("_", 2)[0]) {
          case "key" -> ProblemCode.UNKNOWN_KEY;
          case "bgp", "bfd", "frr", "fast" -> ProblemCode.UNKNOWN_BGP;
          case "address", "link", "witness", "interface" -> ProblemCode.UNKNOWN_ADDRESS;
          case "connections", "balance" -> ProblemCode.UNKNOWN_CONNECTIONS;
          default -> ProblemCode.UNKNOWN;
        };
  }

  /** Returns the entry for a problem, which a speaker of another release may have reported. */
  public static ProblemKind kindOf(Problem problem) {
    return parse(problem.cause());
  }

  /** Whether the problem alone makes the cluster's verdict critical. */
  public static boolean isCritical(Problem problem) {
    return kindOf(problem).severity() == ProblemKind.Severity.CRITICAL;
  }

  /** Returns all causes that make a problem a mere consequence on the same node. */
  public static List<ProblemKind> causesOf(ProblemKind kind) {
    return Stream.concat(
            kind.explainedBy().stream(), ALL.stream().filter(it -> it.explains().contains(kind)))
        .toList();
  }
}
