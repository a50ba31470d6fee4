package dev.starling.chaos.history.stage;

import dev.starling.chaos.Lab;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * How long the speakers' threads have waited for a core, each time that they wanted one: the
 * measure of a machine that is too busy for what a soak expects.
 */
final class CoreWait {
  private static final Pattern ANY = Pattern.compile(".*");

  private final Lab lab;
  private final SortedMap<String, SchedStat> first;

  CoreWait(Lab lab) {
    this.lab = lab;
    this.first = look();
  }

  /** The mean wait since its creation in ms, of the threads that were there at both ends. */
  double meanMillis() {
    SortedMap<String, SchedStat> now = look();
    long waited = 0;
    long times = 0;
    for (var each : now.entrySet()) {
      SchedStat before = first.get(each.getKey());
      if (before != null) {
        waited += each.getValue().waitedNanos() - before.waitedNanos();
        times += each.getValue().times() - before.times();
      }
    }
    return times == 0 ? 0 : waited / 1e6 / times;
  }

  private SortedMap<String, SchedStat> look() {
    SortedMap<String, SchedStat> found = new TreeMap<>();
    for (String node : lab.plan().nodes()) {
      for (Path task : SchedStat.threads(lab.speaker(node).processId(), ANY)) {
        SchedStat.of(task).ifPresent(stat -> found.put(task.toString(), stat));
      }
    }
    return found;
  }
}
