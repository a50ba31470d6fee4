package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.Loss;
import dev.starling.chaos.history.judge.PairJudge;
import dev.starling.chaos.history.judge.PairJudge.Ruling;
import dev.starling.histories.script.PairScript;
import dev.starling.histories.script.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The result of one pair.
 *
 * @param zero the moment 0 in the speakers' logs
 * @param error why it could not be played to its end
 */
record PairOutcome(PairScript script, PairJudge judge, Instant zero, Optional<String> error) {
  boolean passed() {
    return error.isEmpty() && !counts().containsKey(Words.of(Ruling.FINDING));
  }

  /** How many losses with the options on got each ruling. */
  Map<String, Long> counts() {
    return judge.on().stream()
        .collect(
            Collectors.groupingBy(
                loss -> Words.of(judge.rule(loss)), TreeMap::new, Collectors.counting()));
  }

  private Map<String, Double> longest() {
    Map<String, Double> seconds = new TreeMap<>();
    judge
        .on()
        .forEach(
            loss ->
                seconds.merge(
                    Words.of(judge.rule(loss)),
                    Math.round(loss.seconds() * 100) / 100.0,
                    Math::max));
    return seconds;
  }

  String summary() {
    return "%s %s: %s losses with the options off, %s with them on %s, the longest in seconds %s%s"
        .formatted(
            passed() ? "passed" : "FAILED",
            script.name(),
            judge.off().size(),
            judge.on().size(),
            counts(),
            longest(),
            error.map(text -> "; " + text).orElse(""));
  }

  /** The script, and then the operations and losses in the order of time. */
  String story() {
    List<Map.Entry<Double, String>> events = new ArrayList<>();
    judge.played().forEach(each -> events.add(Map.entry(each.from(), each.step().text())));
    addLosses(events, judge.off(), loss -> "off: " + loss.text());
    addLosses(events, judge.on(), loss -> "on, " + Words.of(judge.rule(loss)) + ": " + loss.text());
    return "To keep it, store this script in chaos-tests/histories/pairs:\n%sSeconds since %s:\n%s"
        .formatted(
            script.text().indent(2),
            zero,
            events.stream()
                .sorted(Map.Entry.comparingByKey())
                .map(
                    each ->
                        String.format(Locale.ROOT, "%8.3f %s\n", each.getKey(), each.getValue()))
                .collect(Collectors.joining()));
  }

  /** Equal losses of the same second share a line. */
  private static void addLosses(
      List<Map.Entry<Double, String>> events, List<Loss> losses, Function<Loss, String> text) {
    losses.stream()
        .collect(Collectors.groupingBy(loss -> Map.entry((int) loss.from(), text.apply(loss))))
        .forEach(
            (key, same) ->
                events.add(
                    Map.entry(
                        same.getFirst().from(), "  " + key.getValue() + " (" + same.size() + ")")));
  }
}
