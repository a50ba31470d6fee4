package dev.starling.status.cluster;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.problems.ProblemKind.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Collects the findings of a verdict. It merges equal ones, and leaves out mere consequences. */
public final class VerdictFindings {
  static final String CRITICAL = "critical";
  static final String WARNING = "warning";

  private static final int NODES_MAX = 20;
  private static final int NAMED_MAX = 3;

  private record Key(String cause, String message, String remedy) {}

  /** The message may name the nodes, which are final only when all causes are known. */
  private record Entry(
      String cause,
      List<String> nodes,
      Function<List<String>, String> message,
      String remedy,
      boolean joint) {}

  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Set<String>> nodesByCause = new HashMap<>();

  VerdictFindings() {}

  /** Adds a finding that each of the {@code nodes} has; none if no node is at fault. */
  void add(String cause, List<String> nodes, String message, String remedy) {
    add(new Entry(cause, nodes, _ -> message, remedy, /* joint= */ false));
  }

  /** Adds a warning whose message has the nodes as its subject, unless there are none. */
  void addAbout(ProblemCode code, List<String> nodes, String one, String many, String remedy) {
    if (!nodes.isEmpty()) {
      Function<List<String>, String> message =
          left -> listed(left, left.size()) + " " + (left.size() == 1 ? one : many);
      add(new Entry(code.word(), nodes, message, remedy, /* joint= */ false));
    }
  }

  /**
   * Adds a warning that one of the {@code nodes} has caused. A cause on any of them explains it.
   */
  void addJoint(String cause, List<String> nodes, String message, String remedy) {
    add(new Entry(cause, nodes, _ -> message, remedy, /* joint= */ true));
  }

  private void add(Entry entry) {
    entries.add(entry);
    nodesByCause.computeIfAbsent(entry.cause(), _ -> new HashSet<>()).addAll(entry.nodes());
  }

  /** Returns all findings, the critical ones first, and else in the order of their addition. */
  List<Verdict.Finding> list() {
    Map<Key, Set<String>> merged = new LinkedHashMap<>();
    for (Entry each : entries) {
      List<String> left = each.nodes().stream().filter(it -> !isExplained(each, it)).toList();
      if (left.size() == each.nodes().size() || (!left.isEmpty() && !each.joint())) {
        var key = new Key(each.cause(), each.message().apply(left), each.remedy());
        merged.computeIfAbsent(key, _ -> new LinkedHashSet<>()).addAll(left);
      }
    }
    List<Verdict.Finding> list = new ArrayList<>();
    merged.forEach(
        (key, nodes) ->
            list.add(
                new Verdict.Finding(
                    ProblemCatalog.parse(key.cause()).severity() == Severity.CRITICAL
                        ? CRITICAL
                        : WARNING,
                    key.cause(),
                    nodes.stream().limit(NODES_MAX).toList(),
                    nodes.size(),
                    key.message(),
                    key.remedy())));
    list.sort(Comparator.comparing(finding -> !finding.level().equals(CRITICAL)));
    return list;
  }

  private boolean isExplained(Entry entry, String node) {
    return ProblemCatalog.causesOf(ProblemCatalog.parse(entry.cause())).stream()
        .anyMatch(cause -> nodesByCause.getOrDefault(cause.word(), Set.of()).contains(node));
  }

  /** Names the first of {@code count} items, and counts the rest. */
  public static String listed(List<String> items, int count) {
    List<String> named = items.subList(0, Math.min(items.size(), NAMED_MAX));
    if (count > named.size()) {
      return String.join(", ", named) + " and " + (count - named.size()) + " more";
    }
    return count == 1
        ? named.getFirst()
        : String.join(", ", named.subList(0, count - 1)) + " and " + named.getLast();
  }
}
