package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.Finding;
import dev.starling.histories.script.Expected;
import dev.starling.histories.script.History;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of one history.
 *
 * @param error why it could not be played to its end
 * @param story its settings and events, for a person
 */
public record Outcome(
    History history, List<Finding> findings, Optional<String> error, String story) {
  /** Copies the list. */
  public Outcome {
    findings = List.copyOf(findings);
  }

  /** Whether it ran to its end with no finding but mild ones that its script expects. */
  public boolean passed() {
    return error.isEmpty()
        && findings.stream().allMatch(it -> !it.harm().isSerious() && cause(it.rule()).isPresent());
  }

  private Optional<String> cause(Finding.Rule rule) {
    return history.expected().stream()
        .filter(each -> each.finding().equals(rule.words()))
        .map(Expected::cause)
        .findFirst();
  }

  /** One line with the number of findings of each rule. */
  public String summary() {
    String counts =
        findings.stream()
            .collect(Collectors.groupingBy(Finding::rule, Collectors.counting()))
            .entrySet()
            .stream()
            .map(
                each ->
                    each.getKey().words()
                        + " ("
                        + each.getValue()
                        + cause(each.getKey()).map(text -> ", expected: " + text).orElse("")
                        + ")")
            .sorted()
            .collect(Collectors.joining(", "));
    return "%s %s: %s hosts, %s faults; %s"
        .formatted(
            passed() ? "passed" : "FAILED",
            history.name(),
            history.setup().hostCount(),
            history.steps().size(),
            error
                .map(_ -> "not played to its end")
                .orElse(counts.isEmpty() ? "no finding" : counts));
  }
}
