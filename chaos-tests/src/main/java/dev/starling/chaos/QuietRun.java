package dev.starling.chaos;

import dev.starling.chaos.measure.FalseFailovers;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.LogEvent;
import dev.starling.chaos.show.Screen;
import java.lang.management.ManagementFactory;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Breaks nothing for some minutes, and counts the failovers that happen all the same. */
final class QuietRun {
  private static final int SECONDS_PER_MINUTE = 60;
  private static final int EVENTS_SHOWN = 40;

  private final Lab lab;
  private final Screen screen;
  private final long sinceNanos = System.nanoTime();
  private final DoubleSummaryStatistics load = new DoubleSummaryStatistics();

  QuietRun(Lab lab, Screen screen) {
    this.lab = lab;
    this.screen = screen;
  }

  /** Prints a line for each minute, and returns whether the view and the owners stayed. */
  boolean run(int minutes) {
    screen.say(screen.bold("%nNothing is broken for %s min.".formatted(minutes)));
    for (int minute = 1; minute <= minutes; minute++) {
      for (int second = 0; second < SECONDS_PER_MINUTE; second++) {
        Patience.pause(1_000);
        lab.checkAlive();
      }
      double average = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
      load.accept(average);
      screen.say(
          String.format(
              Locale.ROOT,
              "  %3d min, load average %4.1f: %s",
              minute,
              average,
              FalseFailovers.in(events()).text()));
    }
    FalseFailovers found = FalseFailovers.in(events());
    screen.say(
        String.format(
            Locale.ROOT,
            "%s in %d min on %d cores; load average %.1f, from %.1f to %.1f.",
            found.verdict(),
            minutes,
            Runtime.getRuntime().availableProcessors(),
            load.getAverage(),
            load.getMin(),
            load.getMax()));
    if (!found.isNone()) {
      events().forEach(this::show);
    }
    return found.isNone();
  }

  private SortedMap<String, List<LogEvent>> events() {
    SortedMap<String, List<LogEvent>> events = new TreeMap<>();
    for (String node : lab.plan().nodes()) {
      events.put(node, lab.speaker(node).log().eventsSince(sinceNanos));
    }
    return events;
  }

  /** The logs go with the lab. */
  private void show(String node, List<LogEvent> events) {
    events.stream()
        .filter(FalseFailovers::counts)
        .limit(EVENTS_SHOWN)
        .forEach(event -> screen.say(node + " " + event.fields()));
  }
}
