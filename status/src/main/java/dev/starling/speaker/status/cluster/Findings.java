package dev.starling.speaker.status.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Collects the findings of a verdict. It merges equal ones, and leaves out mere consequences. */
final class Findings {
  static final String CRITICAL = "critical";
  static final String WARNING = "warning";

  private static final int NODES_MAX = 20;
  private static final int NAMED_MAX = 3;

  /** For each consequence, the causes that explain it on the same node. It has no cycle. */
  private static final Map<String, List<String>> EXPLAINED_BY =
      Map.ofEntries(
          Map.entry("node_isolated", List.of("bind_link_down")),
          Map.entry("node_stalled", List.of("bind_link_down", "cpu_starved")),
          Map.entry("node_settling", List.of("cannot_bind", "speaker_stuck")),
          Map.entry("node_yielding", List.of("speaker_stuck")),
          Map.entry("link_down", List.of("bind_link_down", "interface_missing")),
          Map.entry("link_silent", List.of("node_isolated")),
          Map.entry("witness_silent", List.of("node_isolated")),
          Map.entry("address_other_link", List.of("address_lost", "interface_missing")),
          Map.entry("owner_off_segment", List.of("address_other_link")),
          Map.entry(
              "dead_pods_not_avoided",
              List.of("connections_no_net_admin", "connections_no_nf_tables")),
          Map.entry("plan_stale", List.of("api_server")),
          Map.entry("frr_k8s_unreachable", List.of("api_server")),
          Map.entry("key_secret_unreadable", List.of("api_server")),
          Map.entry("settings_differ", List.of("settings_refused")),
          Map.entry("routes_differ", List.of("settings_refused", "settings_differ")),
          Map.entry("placement_differs", List.of("settings_refused", "settings_differ")),
          Map.entry("balance_node_idle", List.of("settings_refused", "settings_differ")),
          Map.entry(
              "connections_drain_differs",
              List.of(
                  "settings_refused",
                  "settings_differ",
                  "balance_older_speaker",
                  "balance_node_idle")),
          Map.entry(
              "connections_path_failed",
              List.of("connections_output_filtered", "connections_rules_refused")),
          Map.entry("connections_output_filtered", List.of("connections_qdisc_fq")),
          Map.entry(
              "connections_peer_unable",
              List.of(
                  "balance_older_speaker",
                  "balance_node_idle",
                  "connections_no_net_admin",
                  "connections_no_nf_tables",
                  "connections_no_conntrack",
                  "connections_no_dup",
                  "connections_ebpf",
                  "connections_rules_refused")));

  private record Key(String level, String cause, String message, String remedy) {}

  /** The message may name the nodes, which are final only when all causes are known. */
  private record Entry(
      String level,
      String cause,
      List<String> nodes,
      Function<List<String>, String> message,
      String remedy,
      boolean joint) {}

  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Set<String>> nodesByCause = new HashMap<>();

  /** Adds a finding that each of the {@code nodes} has; none if no node is at fault. */
  void add(String level, String cause, List<String> nodes, String message, String remedy) {
    add(new Entry(level, cause, nodes, _ -> message, remedy, /* joint= */ false));
  }

  /** Adds a warning whose message has the nodes as its subject, unless there are none. */
  void addAbout(String cause, List<String> nodes, String one, String many, String remedy) {
    if (!nodes.isEmpty()) {
      Function<List<String>, String> message =
          left -> listed(left, left.size()) + " " + (left.size() == 1 ? one : many);
      add(new Entry(WARNING, cause, nodes, message, remedy, /* joint= */ false));
    }
  }

  /**
   * Adds a warning that one of the {@code nodes} has caused. A cause on any of them explains it.
   */
  void addJoint(String cause, List<String> nodes, String message, String remedy) {
    add(new Entry(WARNING, cause, nodes, _ -> message, remedy, /* joint= */ true));
  }

  private void add(Entry entry) {
    entries.add(entry);
    nodesByCause.computeIfAbsent(entry.cause(), _ -> new HashSet<>()).addAll(entry.nodes());
  }

  /** Returns all findings, in the order in which they were added. */
  List<Verdict.Finding> list() {
    Map<Key, Set<String>> merged = new LinkedHashMap<>();
    for (Entry each : entries) {
      List<String> left = each.nodes().stream().filter(it -> !isExplained(each, it)).toList();
      if (left.size() == each.nodes().size() || (!left.isEmpty() && !each.joint())) {
        var key = new Key(each.level(), each.cause(), each.message().apply(left), each.remedy());
        merged.computeIfAbsent(key, _ -> new LinkedHashSet<>()).addAll(left);
      }
    }
    List<Verdict.Finding> list = new ArrayList<>();
    merged.forEach(
        (key, nodes) ->
            list.add(
                new Verdict.Finding(
                    key.level(),
                    key.cause(),
                    nodes.stream().limit(NODES_MAX).toList(),
                    nodes.size(),
                    key.message(),
                    key.remedy())));
    return list;
  }

  private boolean isExplained(Entry entry, String node) {
    return EXPLAINED_BY.getOrDefault(entry.cause(), List.of()).stream()
        .anyMatch(cause -> nodesByCause.getOrDefault(cause, Set.of()).contains(node));
  }

  /** Names the first of {@code count} items, and counts the rest. */
  static String listed(List<String> items, int count) {
    List<String> named = items.subList(0, Math.min(items.size(), NAMED_MAX));
    if (count > named.size()) {
      return String.join(", ", named) + " and " + (count - named.size()) + " more";
    }
    return count == 1
        ? named.getFirst()
        : String.join(", ", named.subList(0, count - 1)) + " and " + named.getLast();
  }
}
