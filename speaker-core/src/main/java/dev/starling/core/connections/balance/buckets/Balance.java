package dev.starling.core.connections.balance.buckets;

import dev.starling.core.connections.requests.ActiveActive;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.KeptIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code balance} of one IP: which ports' flows are divided among which nodes, and with
 * what weights. The plan's source makes it from the settings file or from Kubernetes Services, and
 * the core builds the kernel's tables from it. Only the owner serves an IP whose {@link
 * ConnectionRule} lacks it.
 *
 * @param groups one for each service of the IP; no two have the same port
 * @param shared whether Kubernetes Services share the IP. Its election then favours the nodes that
 *     can serve all of them, so the weights alone say which nodes serve each one
 */
public record Balance(List<Group> groups, boolean shared) implements ActiveActive {
  /** The most nodes that get new flows of one IP. */
  public static final int NODES_MAX = 16;

  public static final int WEIGHT_MAX = 1_000;

  /** The drain time of a balanced service without {@code connections.drain}. */
  public static final Duration DRAIN = Duration.ofMinutes(5);

  /** The setting of an IP that only candidates of its election serve. */
  public Balance(List<Group> groups) {
    this(groups, /* shared= */ false);
  }

  /** Returns the rule's setting, or null if its IP is not balanced. */
  public static @Nullable Balance of(ConnectionRule rule) {
    return rule.activeActive() instanceof Balance balance ? balance : null;
  }

  /** Returns the setting of an IP, which must be balanced. */
  public static Balance of(KeptIp ip) {
    return Objects.requireNonNull(of(ip.rule()));
  }

  /** All ports, with equal weights. */
  public static Balance even(String service) {
    return new Balance(
        List.of(
            new Group(service, List.of(), /* byClient= */ false, /* otherWeight= */ 1, Map.of())));
  }

  /** Whether any group gives the node a weight. */
  public boolean includes(String node) {
    for (Group group : groups) {
      if (group.weightOf(node) > 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns at most {@link #NODES_MAX} of the {@code able} nodes, which come best first. The groups
   * take turns, so that each keeps some of its own nodes.
   */
  public Set<String> choose(List<String> able) {
    List<Iterator<String>> queues = new ArrayList<>();
    for (Group group : groups) {
      queues.add(able.stream().filter(node -> group.weightOf(node) > 0).iterator());
    }
    Set<String> chosen = new LinkedHashSet<>();
    while (queues.stream().anyMatch(Iterator::hasNext)) {
      for (Iterator<String> queue : queues) {
        if (queue.hasNext() && chosen.add(queue.next()) && chosen.size() == NODES_MAX) {
          return chosen;
        }
      }
    }
    return chosen;
  }

  /**
   * Ports whose flows share a set of nodes.
   *
   * @param ports empty for all TCP and UDP ports
   * @param byClient whether the hash leaves out the client's port
   * @param otherWeight the weight of a node that {@code weights} lacks
   */
  public record Group(
      String service,
      List<Port> ports,
      boolean byClient,
      int otherWeight,
      Map<String, Integer> weights) {
    public int weightOf(String node) {
      return weights.getOrDefault(node, otherWeight);
    }
  }

  /** A TCP or UDP port. */
  public record Port(boolean udp, int number) {
    /** Returns a text such as {@code tcp/443}. */
    public String text() {
      return (udp ? "udp/" : "tcp/") + number;
    }
  }
}
