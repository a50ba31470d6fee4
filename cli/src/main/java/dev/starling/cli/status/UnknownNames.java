package dev.starling.cli.status;

import dev.starling.cli.feature.CommandFeatures;
import dev.starling.membership.ShellWords;
import dev.starling.settings.config.Nearest;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.node.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Finds a name in a {@link StatusFilter} that the speaker does not know. */
public final class UnknownNames {
  private static final int LISTED_MAX = 8;

  private UnknownNames() {}

  /**
   * Returns one line on the unknown name, or an empty text.
   *
   * @param status not filtered
   * @param expected the cluster's nodes; asked only for a node that is no member
   */
  public static String find(
      StatusFilter filter, NodeStatus status, Supplier<List<ClusterStatus.Node>> expected) {
    String node = node(filter.node(), status, expected);
    String mistake = node.isEmpty() ? service(filter, status) : node;
    return Table.shown(mistake);
  }

  private static String node(
      String name, NodeStatus status, Supplier<List<ClusterStatus.Node>> expected) {
    SortedSet<String> known = new TreeSet<>(List.of(status.node()));
    status.members().forEach(it -> known.add(it.node()));
    if (name.isEmpty() || known.contains(name)) {
      return "";
    }
    expected.get().forEach(it -> known.add(it.name()));
    return known.contains(name)
        ? ""
        : "--node: " + speaker(status) + " knows no node '" + name + "'" + names(name, known);
  }

  private static String service(StatusFilter filter, NodeStatus status) {
    String name = filter.service();
    List<String> rows = new ArrayList<>();
    status.ips().forEach(it -> rows.add(it.service()));
    status.applications().checks().forEach(it -> rows.add(it.service()));
    status.applications().commands().forEach(it -> rows.add(it.service()));
    CommandFeatures.outputs().forEach(it -> rows.addAll(it.services(status)));
    status.routes().forEach(it -> rows.add(it.service()));
    if (name.isEmpty() || rows.stream().anyMatch(filter::isOfService)) {
      return "";
    }
    SortedSet<String> known = new TreeSet<>();
    rows.forEach(row -> known.addAll(List.of(row.split(" ", -1))));
    known.remove("");
    // A Kubernetes Service that no node may announce has no row, but 'why' knows it.
    return "--service: %s has no IP of a service '%s'%s; see 'starling why %s'"
        .formatted(speaker(status), name, names(name, known), ShellWords.word(name));
  }

  private static String speaker(NodeStatus status) {
    return status.node() + (status.isStarting() ? " is still starting and" : "");
  }

  /** A clause with the names like {@code typed}, or else all names. Empty if there are none. */
  public static String names(String typed, SortedSet<String> known) {
    List<String> near =
        known.stream().filter(it -> Nearest.to(last(typed), List.of(last(it))) != null).toList();
    List<String> all = near.isEmpty() ? List.copyOf(known) : near;
    if (all.isEmpty()) {
      return "";
    }
    int shown = Math.min(all.size(), LISTED_MAX);
    return (near.isEmpty() ? "; known names: " : "; similar names: ")
        + String.join(", ", all.subList(0, shown))
        + (shown < all.size() ? " and " + (all.size() - shown) + " more" : "");
  }

  private static String last(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }
}
