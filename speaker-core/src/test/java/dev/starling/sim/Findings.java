package dev.starling.sim;

import dev.starling.histories.search.Harm;
import dev.starling.histories.search.Violation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The first finding of each rule in one history. Within {@link #collect} the history goes on after
 * a finding, so that a mild one hides no serious one. Outside of it, a finding throws.
 */
final class Findings {
  private final Cluster cluster;
  private final Map<String, Violation> byRule = new LinkedHashMap<>();
  private boolean collecting;

  Findings(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Plays a history. A failure that ends it is a crash. */
  void collect(Runnable history) {
    collecting = true;
    try {
      history.run();
    } catch (AssertionError | RuntimeException | StackOverflowError e) {
      addCrash(e);
    }
    collecting = false;
  }

  void add(Harm harm, String rule, String text) {
    if (!collecting) {
      throw new AssertionError(text);
    }
    if (byRule.putIfAbsent(rule, new Violation(harm, rule, text)) == null) {
      cluster.say("!! " + text);
    }
  }

  /** Runs assertions whose failure is a mild finding. */
  void check(String rule, Runnable assertions) {
    try {
      assertions.run();
    } catch (AssertionError e) {
      add(Harm.MILD, rule, String.valueOf(e.getMessage()).strip());
    }
  }

  /** The place that threw the failure is its rule. */
  private void addCrash(Throwable failure) {
    List<StackTraceElement> trace = List.of(failure.getStackTrace());
    Stream<String> own = trace.stream().map(String::valueOf).filter(it -> it.contains("starling"));
    add(Harm.CRASH, "crash in " + own.findFirst().orElse("the JDK"), failure + " at " + trace);
  }

  List<Violation> all() {
    return List.copyOf(byRule.values());
  }
}
