package dev.starling.chaos.bgp;

import dev.starling.chaos.bgp.router.Flows;
import dev.starling.chaos.bgp.router.Traffic;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Causes a fault while the client's flows run, and repairs it.
 *
 * @param ips service IPs that every node announces
 * @param intervalMillis the time between two datagrams of a flow
 */
public record FaultRun(BgpLab lab, Speakers speakers, List<String> ips, int intervalMillis) {
  /** The number of flows to each IP. */
  public static final int FLOWS = 32;

  /** Longer than a managed address outlives its route, so that an early removal shows as loss. */
  private static final int AFTERMATH_MILLIS = 700;

  /**
   * What the router and the client saw of one IP.
   *
   * @param removedMillis from the fault until the router's kernel had dropped the node
   */
  public record Outcome(String ip, double removedMillis, Traffic traffic) {}

  /** Returns an outcome for each IP, when all nodes are in use again. */
  public List<Outcome> run(BgpFault fault, String node) {
    lab.awaitRoutes(ips, lab.nodes());
    List<Flows> flows =
        ips.stream()
            .map(ip -> new Flows(lab.client().namespace(), ip, FLOWS, intervalMillis))
            .toList();
    List<Outcome> outcomes = new ArrayList<>();
    try {
      flows.forEach(each -> each.awaitServedBy(Set.copyOf(lab.nodes()), BgpLab.LIMIT));
      long struck = fault.strike(lab, speakers, node);
      List<Double> removed = ips.stream().map(ip -> awaitRemoval(ip, node, struck)).toList();
      Patience.pause(AFTERMATH_MILLIS);
      for (int i = 0; i < ips.size(); i++) {
        outcomes.add(new Outcome(ips.get(i), removed.get(i), flows.get(i).since(struck)));
      }
    } finally {
      flows.forEach(Flows::close);
    }
    fault.repair(lab, speakers, node);
    lab.awaitRoutes(ips, lab.nodes());
    return outcomes;
  }

  private double awaitRemoval(String ip, String node, long struck) {
    String hop = BgpLab.nextHop(ip, node);
    return Millis.between(struck, lab.router().table().awaitRemoval(ip, hop, struck, BgpLab.LIMIT));
  }
}
