package dev.starling.cli.status;

import dev.starling.core.connections.pathtest.PathStatus;
import java.util.Comparator;
import java.util.List;

/** The tests of the forwarding paths, with those that have not passed first. */
final class PathTable {
  private PathTable() {}

  static Table of(List<PathStatus.Path> paths, boolean all) {
    Table table = new Table("PATH TO", "LINK", "FAMILY", "TEST");
    int shown = all ? paths.size() : Math.min(paths.size(), IpSummary.ROWS_MAX);
    paths.stream()
        .sorted(Comparator.comparing(PathStatus.Path::hasPassed))
        .limit(shown)
        .forEach(it -> table.row(it.peer(), it.link(), it.family(), test(it)));
    if (shown < paths.size()) {
      table.row("and " + (paths.size() - shown) + " more", "", "", "see --all");
    }
    return table;
  }

  private static String test(PathStatus.Path path) {
    String result = path.result().equals(PathStatus.UNTESTED) ? "not tested" : path.result();
    return path.reason().isEmpty() ? result : result + ": " + path.reason();
  }
}
