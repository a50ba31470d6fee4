package dev.starling.chaos.bgp.router;

import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.observe.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What became of the datagrams of some flows during a span of time. */
public record Traffic(List<Flow> flows) {
  /**
   * One flow.
   *
   * @param gapMillis the longest time from sending a lost datagram to sending an answered one, or
   *     to the end of the span
   * @param nodes the nodes that answered, in order, without immediate repetitions
   */
  public record Flow(int sent, int lost, double gapMillis, List<String> nodes) {
    static Flow of(List<Probe> probes, long endNanos) {
      List<String> nodes = new ArrayList<>();
      int lost = 0;
      double gap = 0;
      int firstLost = -1;
      for (int i = 0; i < probes.size(); i++) {
        String node = probes.get(i).answer().map(Probe.Answer::node).orElse(null);
        if (node == null) {
          lost++;
          firstLost = firstLost < 0 ? i : firstLost;
          long next = i + 1 < probes.size() ? probes.get(i + 1).sentNanos() : endNanos;
          gap = Math.max(gap, Millis.between(probes.get(firstLost).sentNanos(), next));
        } else {
          firstLost = -1;
          if (nodes.isEmpty() || !nodes.getLast().equals(node)) {
            nodes.add(node);
          }
        }
      }
      return new Flow(probes.size(), lost, gap, List.copyOf(nodes));
    }
  }

  /** Returns the number of datagrams sent. */
  public int sent() {
    return flows.stream().mapToInt(Flow::sent).sum();
  }

  /** Returns the number of datagrams without an answer. */
  public int lost() {
    return flows.stream().mapToInt(Flow::lost).sum();
  }

  /** Returns the longest gap of any flow. */
  public double gapMillis() {
    return flows.stream().mapToDouble(Flow::gapMillis).max().orElse(0);
  }

  /** Returns the nodes that answered. */
  public Set<String> nodes() {
    return flows.stream()
        .flatMap(flow -> flow.nodes().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the number of flows that more than one node answered. */
  public long moved() {
    return flows.stream().filter(flow -> flow.nodes().size() > 1).count();
  }

  @Override
  public String toString() {
    return "%s of %s datagrams lost, longest gap %s ms, %s of %s flows moved, answered by %s"
        .formatted(lost(), sent(), gapMillis(), moved(), flows.size(), nodes());
  }
}
