package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Lateness;
import dev.starling.chaos.measure.KernelCounts;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.observe.Ticker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Measures how long the threads of a failover wait for a core. Its own delay shows a pause of the
 * whole machine or of the lab's JVM, and steal time a pause of one virtual core. A speaker that
 * sleeps or collects garbage is not late.
 */
final class LatenessMeter implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final int RUNS_PER_LISTING = 10;
  private static final long NOISE_NANOS = 2_000_000;
  private static final Pattern THREADS =
      Pattern.compile(
          "(loop|detector|crash-hint|ucast|jgroups|capture|addresses|forwarding|balance|check|command|VM Thread).*");

  private record Wait(long fromNanos, long toNanos, long nanos) {}

  private final List<Speaker> speakers;
  private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
  private final Map<Path, Long> waitedNanos = new HashMap<>();
  private final Ticker ticker;
  private List<List<Path>> threads = List.of();
  private long[] stolenNanos = KernelCounts.stolenNanos();
  private long lastNanos = System.nanoTime();

  LatenessMeter(Namespace namespace, List<Speaker> speakers) {
    this.speakers = speakers;
    this.ticker = new Ticker(namespace, "lateness", INTERVAL, this::measure);
  }

  Lateness read(Stopwatch clock) {
    return new Lateness(
        waits.stream()
            .map(
                it ->
                    new Lateness.Delay(
                        clock.at(it.fromNanos), clock.at(it.toNanos), it.nanos / 1e9))
            .toList());
  }

  @Override
  public void close() {
    ticker.close();
  }

  private void measure(long run) {
    if (run % RUNS_PER_LISTING == 0) {
      threads = speakers.stream().map(it -> SchedStat.threads(it.processId(), THREADS)).toList();
    }
    long now = System.nanoTime();
    long elapsed = now - lastNanos;
    long worst = Math.max(elapsed - INTERVAL.toNanos(), stolenSinceLastRun());
    for (List<Path> ofSpeaker : threads) {
      var waited = ofSpeaker.stream().mapToLong(this::waitedSinceLastRun).summaryStatistics();
      // The threads hand work to one another, so their waits add up.
      worst = Math.max(worst, Math.max(waited.getMax(), Math.min(waited.getSum(), elapsed)));
    }
    if (worst > NOISE_NANOS) {
      // The kernel counts a wait when it ends, so it may have begun before the last run.
      waits.add(new Wait(lastNanos - worst, now, worst));
    }
    lastNanos = now;
  }

  private long waitedSinceLastRun(Path thread) {
    long total = SchedStat.of(thread).map(SchedStat::waitedNanos).orElse(0L);
    Long before = waitedNanos.put(thread, total);
    return before == null ? 0 : Math.max(0, total - before);
  }

  private long stolenSinceLastRun() {
    long[] before = stolenNanos;
    stolenNanos = KernelCounts.stolenNanos();
    return IntStream.range(0, Math.min(before.length, stolenNanos.length))
        .mapToLong(core -> stolenNanos[core] - before[core])
        .max()
        .orElse(0);
  }
}
