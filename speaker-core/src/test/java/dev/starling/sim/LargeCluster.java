package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A cluster with Kubernetes' defaults and a unique IP. It checks after every event that at most one
 * node answers for that IP, and nothing else, so that it stays fast with many nodes.
 */
final class LargeCluster {
  private static final long MS = 1_000_000;

  final Cluster cluster;
  final SplittableRandom random;
  final int size;

  /** For how long no node has answered for the unique IP since the last reset. */
  long unansweredNanos;

  private long checkedNanos;
  private boolean answered = true;

  LargeCluster(int size, long seed) {
    this.size = size;
    random = new SplittableRandom(seed);
    cluster = new Cluster(size, random.nextLong(), this::check);
    cluster.timeline.eventsMax = 4_000L * size * size;
    cluster.timing = SimNode.Timing.watchedBy(16);
    cluster.fewerObservers = true;
    cluster.consecutiveViews = true;
    checkedNanos = cluster.nowNanos();
  }

  /** Runs {@code history}; a failure tells the whole story. */
  void play(Consumer<LargeCluster> history) {
    try {
      history.accept(this);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(e + " at " + origin(e) + "\n" + cluster.story(), e);
    }
  }

  private static List<StackTraceElement> origin(Throwable thrown) {
    return Arrays.stream(thrown.getStackTrace()).limit(4).toList();
  }

  void start() {
    cluster.startTogether();
    cluster.runMillis(1_000);
    unansweredNanos = 0;
  }

  private void check() {
    long now = cluster.nowNanos();
    List<SimNode> answering = answering();
    unansweredNanos += answered ? 0 : now - checkedNanos;
    checkedNanos = now;
    answered = !answering.isEmpty();
    List<SimNode> owners = cluster.handovers.withoutExcused(cluster.uniqueIp, answering);
    if (owners.size() > 1) {
      throw new AssertionError(
          "two answer for the unique IP: " + answering.stream().map(node -> node.name).toList());
    }
    if (cluster.graceNanos > 0) {
      checkHolders(owners, now);
    }
  }

  /* A holder answers with the absent node's MAC address, and so does that node's next speaker. */
  private void checkHolders(List<SimNode> owners, long now) {
    Set<String> macs = new TreeSet<>();
    for (SimNode node : cluster.nodes) {
      MacAddress held = node.proxied.get(cluster.uniqueIp);
      if (held != null && node.isAwake(now) && node.hasLease(now)) {
        macs.add(held.toString());
      } else if (owners.contains(node)) {
        macs.add(cluster.segment.macOf(node.index));
      }
    }
    if (macs.size() > 1) {
      throw new AssertionError("two answer for the unique IP: " + macs);
    }
  }

  /** Returns the nodes that answer for the unique IP in the name of an absent node. */
  List<SimNode> holders() {
    long now = cluster.nowNanos();
    return cluster.nodes.stream()
        .filter(node -> node.proxied.containsKey(cluster.uniqueIp))
        .filter(node -> node.isAwake(now) && node.hasLease(now))
        .toList();
  }

  /** Starts a planned restart, which keeps the node's IPs. */
  void restart(SimNode node) {
    cluster.say("restart " + node.name);
    cluster.whenAwake(node, () -> cluster.step(node, new Event.RestartRequested()));
  }

  List<SimNode> answering() {
    long now = cluster.nowNanos();
    List<SimNode> answering = new ArrayList<>();
    for (SimNode node : cluster.nodes) {
      if (!node.published().isEmpty() && node.answers(cluster.uniqueIp, now)) {
        answering.add(node);
      }
    }
    return answering;
  }

  long unansweredMillis() {
    return unansweredNanos / MS;
  }

  SimNode owner() {
    List<SimNode> answering = answering();
    assertThat(answering).as("nodes that answer for the unique IP").hasSize(1);
    return answering.getFirst();
  }

  /** Returns the indexes of the observers of {@code node} in its own view. */
  Set<Integer> observersOf(SimNode node) {
    Set<Integer> indexes = new TreeSet<>();
    if (node.view != null) {
      var rings = new Observers(cluster.timing.detector().observers()).of(node.view.members());
      for (MemberId observer : Objects.requireNonNull(rings.get(node.id))) {
        indexes.add(Objects.requireNonNull(cluster.node(observer)).index);
      }
    }
    return indexes;
  }

  /** Returns {@code node}, its observers, and random others up to {@code members} in all. */
  Set<Integer> island(SimNode node, int members) {
    Set<Integer> island = observersOf(node);
    island.add(node.index);
    while (island.size() < members) {
      island.add(random.nextInt(size));
    }
    return island;
  }

  /** Applies {@code fault} to each pair of a node on the island and one outside. */
  void across(Set<Integer> island, BiConsumer<Integer, Integer> fault) {
    for (int inside : island) {
      for (int outside = 0; outside < size; outside++) {
        if (!island.contains(outside)) {
          fault.accept(inside, outside);
        }
      }
    }
  }

  void cutOff(Set<Integer> island) {
    cluster.say("cut off " + island.stream().map(SimNode::nameOf).toList());
    across(island, cluster.faults::breakPath);
  }

  /** Ends a process without a sign from its kernel. */
  void cutPower(int index) {
    cluster.faults.cut(index);
    cluster.kill(index);
  }

  /** Replaces the process on a node. */
  void replace(int index) {
    cluster.terminate(index);
    cluster.runMillis(300);
    cluster.kill(index);
    cluster.start(index);
  }
}
