package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.detect.DetectorSettings;
import dev.starling.membership.detect.Signal;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jgroups.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What a member costs at rest with Kubernetes' defaults. One large cluster is compared with as many
 * members in clusters of five, so that both put the same load on the one JVM that runs them.
 */
@Tag("long")
@Tag("scale")
@Tag("speed")
final class CrowdCostIT {
  private static final int FEW = 5;
  private static final int MANY = Integer.getInteger("members", 80);

  /** Stretches the detector's times, because two cores cannot carry so many members otherwise. */
  private static final int SLOWER = Integer.getInteger("slower", 3);

  private static final double RATIO_MAX = 1.5;

  /** A very late heartbeat doubles a pair's datagrams for 10 s, and joins make heartbeats late. */
  private static final Duration SETTLING = Duration.ofSeconds(12);

  private static final Duration SAMPLE = Duration.ofSeconds(15);
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Map<String, LongAdder> sent = new ConcurrentHashMap<>();

  /** For one member and one second. */
  private record Cost(double datagrams, double cpuMillis) {}

  @Test
  void aMemberAmongManyCostsAboutAsMuchAsAmongFive() {
    Cost many = measure(MANY);
    Cost few = measure(FEW);

    assertThat(many.datagrams()).isLessThan(RATIO_MAX * few.datagrams());
    assertThat(many.cpuMillis()).isLessThan(RATIO_MAX * few.cpuMillis());
  }

  private Cost measure(int size) {
    var detector =
        DetectorSettings.of(Duration.ofMillis(50L * SLOWER), Duration.ofMillis(200L * SLOWER), 16);
    List<Cluster> clusters = new ArrayList<>();
    try {
      while (clusters.size() < MANY / size) {
        clusters.add(Cluster.expecting("cost" + clusters.size(), size, detector));
      }
      for (int index = 1; index <= size; index++) {
        for (Cluster cluster : clusters) {
          cluster.start(index, Cluster.KEYS).faults.afterSending(this::count);
        }
        clusters.forEach(cluster -> awaitView(cluster.speakers.getLast(), cluster));
      }
      clusters.forEach(cluster -> cluster.speakers.forEach(each -> awaitView(each, cluster)));
      List<Speaker> all = clusters.stream().flatMap(each -> each.speakers.stream()).toList();
      sample("clusters of " + size + ", after the joins", all, SETTLING);
      return sample("clusters of " + size + ", at rest", all, SAMPLE);
    } finally {
      clusters.forEach(Cluster::close);
    }
  }

  private static void awaitView(Speaker speaker, Cluster cluster) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(60))
        .until(() -> speaker.viewSize() == cluster.speakers.size());
  }

  private Cost sample(String what, List<Speaker> all, Duration duration) {
    long sealed = sealed(all);
    sent.clear();
    Map<Long, Long> before = cpuNanos();
    long startNanos = System.nanoTime();
    await().pollDelay(duration).atMost(duration.multipliedBy(2)).until(() -> true);
    double memberSeconds = all.size() * (System.nanoTime() - startNanos) / 1e9;
    long cpuNanos =
        cpuNanos().entrySet().stream()
            .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
            .sum();
    String kinds =
        new TreeMap<>(sent)
            .entrySet().stream()
                .map(
                    kind ->
                        kind.getKey()
                            + " "
                            + Math.round(10 * kind.getValue().sum() / memberSeconds) / 10.0)
                .collect(Collectors.joining(", "));
    var cost = new Cost((sealed(all) - sealed) / memberSeconds, cpuNanos / 1e6 / memberSeconds);
    System.out.printf(
        Locale.ROOT,
        "MEASURED %s: %.1f datagrams and %.2f ms of CPU a second for each member (%s)%n",
        what,
        cost.datagrams(),
        cost.cpuMillis(),
        kinds);
    return cost;
  }

  private void count(Message message) {
    String kind =
        message.getHeader(WireIds.DETECTOR) instanceof SignalHeader header
            ? header.signal().map(CrowdCostIT::kindOf).orElse("goodbye")
            : message.getHeaders().values().stream()
                .map(header -> header.getClass().getSimpleName())
                .filter(name -> !name.equals("TpHeader"))
                .sorted()
                .collect(Collectors.joining("+"));
    sent.computeIfAbsent(kind, _ -> new LongAdder()).increment();
  }

  private static String kindOf(Signal signal) {
    return signal instanceof Signal.Relay relay
        ? kindOf(relay.heartbeat())
        : signal.getClass().getSimpleName();
  }

  /** Of the Java threads; the compiler and the collector serve all members together. */
  private static Map<Long, Long> cpuNanos() {
    Map<Long, Long> byThread = new HashMap<>();
    for (long thread : THREADS.getAllThreadIds()) {
      long nanos = THREADS.getThreadCpuTime(thread);
      if (nanos >= 0) {
        byThread.put(thread, nanos);
      }
    }
    return byThread;
  }

  private static long sealed(List<Speaker> all) {
    return all.stream().mapToLong(each -> each.membership.status().counts().sealed()).sum();
  }
}
