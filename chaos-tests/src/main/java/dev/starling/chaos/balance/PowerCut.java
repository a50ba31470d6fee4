package dev.starling.chaos.balance;

import static dev.starling.chaos.balance.BalanceLab.PLAN;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.observe.StreamClient.Fate;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Shows each node's share of the connections, before and after a power cut of the owner. */
final class PowerCut {
  static final int CONNECTIONS = 400;

  /** Outlasts the failover, and the 2 s for which a silent node stays in the ring. */
  private static final int WATCH_MILLIS = 4_000;

  /**
   * What the client saw.
   *
   * @param before the connections that each node accepted before the cut
   * @param survivors the fates of the connections to the nodes that kept their power
   * @param after the new connections that each node accepted afterwards
   */
  record Outcome(
      SortedMap<String, Integer> before, List<Fate> survivors, SortedMap<String, Integer> after) {
    long broken() {
      return survivors.stream().filter(Fate::broken).count();
    }

    /** Without a connection to another node, the cut has shown nothing. */
    boolean passed() {
      return !survivors.isEmpty() && broken() == 0;
    }
  }

  private final BalanceLab lab;
  private final PrintStream out;

  PowerCut(BalanceLab lab, PrintStream out) {
    this.lab = lab;
    this.out = out;
  }

  Outcome run() {
    String owner = PLAN.firstOwner();
    SortedMap<String, Integer> before;
    List<Fate> fates;
    try (StreamClient open = connect()) {
      before = counts(open);
      out.printf(
          "%nThe client opens %s connections to %s.%n",
          CONNECTIONS, String.join(" and ", PLAN.serviceIps()));
      show(before, owner);
      Patience.pause(2L * StreamClient.ECHOED.intervalMillis());
      out.printf(
          "%nEach connection exchanges a byte every %s ms. The owner, %s, loses its power.%n",
          StreamClient.ECHOED.intervalMillis(), owner);
      lab.cutPower(owner);
      Patience.pause(WATCH_MILLIS);
      fates = open.finish();
    }
    List<Fate> survivors = fates.stream().filter(each -> !each.node().equals(owner)).toList();
    showFates(owner, fates.stream().filter(each -> each.node().equals(owner)).toList());
    showFates("the other nodes", survivors);
    out.printf(
        "  their longest pause: %s ms%n",
        survivors.stream().mapToLong(Fate::pauseMillis).max().orElse(0));
    lab.awaitShares(
        PLAN.nextOwner(), PLAN.nodes().stream().filter(it -> !it.equals(owner)).toList());
    try (StreamClient open = connect()) {
      out.printf("%nThe client opens %s new connections.%n", CONNECTIONS);
      show(counts(open), PLAN.nextOwner());
      return new Outcome(before, survivors, counts(open));
    }
  }

  private StreamClient connect() {
    return StreamClient.echoed(
        lab.network().client(), PLAN.serviceIps(), BalanceLab.PORT, CONNECTIONS / 2);
  }

  private static SortedMap<String, Integer> counts(StreamClient open) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    open.fates().forEach(each -> counts.merge(each.node(), 1, Integer::sum));
    return counts;
  }

  private void showFates(String nodes, List<Fate> fates) {
    out.printf(
        "  connections to %s: %s of %s broke%n",
        nodes, fates.stream().filter(Fate::broken).count(), fates.size());
  }

  private void show(SortedMap<String, Integer> counts, String owner) {
    SortedMap<String, Double> shares = lab.shares(owner, PLAN.ipv4());
    out.println("  node        connections   share in the owner's status");
    for (String node : PLAN.nodes()) {
      int count = counts.getOrDefault(node, 0);
      out.printf(
          Locale.ROOT,
          "  %-10s  %3d  (%2.0f %%)   %2.0f %%%n",
          node.equals(owner) ? node + " (owner)" : node,
          count,
          100.0 * count / CONNECTIONS,
          100 * shares.getOrDefault(node, 0.0));
    }
  }
}
