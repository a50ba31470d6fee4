package dev.starling.status.balance;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How one speaker divides the new flows of a balanced IP. The division is in force on the node that
 * receives the IP's packets: the owner, or a node with a route.
 *
 * @param groups one for each service of the IP
 * @param leftOut the first members that have a weight in the settings, and get no new flow
 * @param alone why the owner serves alone; null while the IP is balanced
 */
public record BalancedIp(
    String ip, List<Group> groups, List<LeftOut> leftOut, @Nullable Alone alone) {

  /**
   * The ports of one service, and the nodes that get their flows.
   *
   * @param ports such as {@code tcp/443}; empty for all TCP and UDP ports
   * @param hash flow or client
   * @param shares empty if the speaker divides no flows, and cannot tell which node gets them
   */
  public record Group(String service, List<String> ports, String hash, List<Share> shares) {
    /** Returns the node's part of the new flows, from 0 to 1. */
    public double shareOf(String node) {
      return shares.stream().filter(it -> it.node().equals(node)).mapToDouble(Share::share).sum();
    }

    /** Returns a text such as {@code n1 75%, n2 25%}. */
    public String text() {
      return Share.text(shares);
    }
  }

  /** A node's weight, and its part of the new flows from 0 to 1. */
  public record Share(String node, int weight, double share) {
    /** Four digits show the smallest share, a weight of 1 beside 15 of 1,000. */
    private static final double PRECISION = 10_000;

    /** Returns the shares of the nodes that have a positive weight, by name. */
    public static List<Share> of(Map<String, Integer> weights) {
      double sum = weights.values().stream().mapToLong(it -> Math.max(0, it)).sum();
      return weights.entrySet().stream()
          .filter(it -> it.getValue() > 0)
          .sorted(Map.Entry.comparingByKey())
          .map(it -> new Share(it.getKey(), it.getValue(), rounded(it.getValue() / sum)))
          .toList();
    }

    private static double rounded(double share) {
      return Math.round(share * PRECISION) / PRECISION;
    }

    /** Returns a text such as {@code n1 75%, n2 25%}. */
    public static String text(List<Share> shares) {
      return shares.isEmpty()
          ? "not divided"
          : shares.stream()
              .map(it -> it.node() + " " + it.percent())
              .collect(Collectors.joining(", "));
    }

    /** Returns a text such as {@code 25%}. */
    public String percent() {
      long percent = Math.round(100 * share);
      return percent == 0 ? "<1%" : percent + "%";
    }
  }

  /** A member that gets no new flow, with the reason as a code and as a sentence. */
  public record LeftOut(String node, String code, String message) {}

  /** Why the owner serves alone, as a code and as a sentence. */
  public record Alone(String code, String message) {}

  /** Returns the nodes that have a share in any group. */
  public SortedSet<String> nodes() {
    SortedSet<String> nodes = new TreeSet<>();
    groups.forEach(group -> group.shares().forEach(it -> nodes.add(it.node())));
    return nodes;
  }

  /** Whether the node has a share in any group. */
  public boolean isServedBy(String node) {
    return groups.stream().flatMap(it -> it.shares().stream()).anyMatch(it -> it.node.equals(node));
  }

  /** Returns the names of the services, separated by spaces. */
  public String services() {
    return groups.stream().map(Group::service).distinct().collect(Collectors.joining(" "));
  }

  /** Whether the owner serves alone, or a node is left out. */
  public boolean isReduced() {
    return alone != null || !leftOut.isEmpty();
  }
}
