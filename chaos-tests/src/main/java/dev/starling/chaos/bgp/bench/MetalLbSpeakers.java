package dev.starling.chaos.bgp.bench;

import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.bgp.Speakers;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.netns.Priority;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * MetalLB's speakers on the nodes of a lab. The label that excludes a node from load balancers
 * stands for a drain, and an endpoint that is not ready for a failed check.
 */
final class MetalLbSpeakers implements Speakers {
  private static final long QUIET_NANOS = 1_000_000_000L;
  private static final Duration QUIET_LIMIT = Duration.ofMinutes(2);

  private final BgpLab lab;
  private final MetalLbCluster cluster;
  private final Map<String, Process> processes = new HashMap<>();
  private final Queue<Long> reconciled = new ConcurrentLinkedQueue<>();
  private volatile long lastLineNanos = System.nanoTime();
  private volatile String lastLine = "";

  MetalLbSpeakers(BgpLab lab) {
    this.lab = lab;
    cluster = new MetalLbCluster(lab);
    lab.addAddress(BgpLab.IPV4);
  }

  @Override
  public void start(String node) {
    List<String> words = new ArrayList<>(Priority.newSession());
    words.addAll(lab.network().node(node).command(cluster.speakerCommand(node)));
    try {
      Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
      processes.put(node, process);
      Thread.ofPlatform().name("metallb-" + node).daemon().start(() -> readLog(process));
    } catch (IOException e) {
      throw new LabException("cannot start MetalLB's speaker on " + node, e);
    }
  }

  @Override
  public long signal(String node, int signal) {
    long nanos = System.nanoTime();
    Posix.signal(Objects.requireNonNull(processes.get(node)).pid(), signal);
    return nanos;
  }

  @Override
  public long drain(String node, boolean drain) {
    long nanos = System.nanoTime();
    cluster.exclude(node, drain);
    return nanos;
  }

  @Override
  public long setHealthy(String node, boolean healthy) {
    long nanos = System.nanoTime();
    cluster.setReady(node, healthy);
    return nanos;
  }

  @Override
  public void awaitCalm() {
    Patience.await(
        "a second without a line in MetalLB's logs",
        QUIET_LIMIT,
        () -> System.nanoTime() - lastLineNanos > QUIET_NANOS,
        () -> lastLine);
    if (!processes.values().stream().allMatch(Process::isAlive)) {
      throw new LabException("a speaker of MetalLB has ended: " + lastLine);
    }
  }

  /** Returns the moment when a speaker began to process the advertisement of {@code ips}. */
  long announce(List<String> ips) {
    if (cluster.serve(ips)) {
      awaitCalm();
    }
    reconciled.clear();
    cluster.advertise(true);
    Patience.await("MetalLB's reload", BgpLab.LIMIT, () -> !reconciled.isEmpty(), () -> lastLine);
    return reconciled.remove();
  }

  void withdraw() {
    cluster.advertise(false);
  }

  /** The log's own times have no fraction of a second, so each line is timed when it arrives. */
  private void readLog(Process process) {
    Posix.hurry();
    try (BufferedReader log = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        long nanos = System.nanoTime();
        lastLineNanos = nanos;
        lastLine = line;
        if (line.contains("ConfigReconciler") && line.contains("start reconcile")) {
          reconciled.add(nanos);
        }
      }
    } catch (IOException e) {
      lastLine = e.toString();
    }
  }
}
