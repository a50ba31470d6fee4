package dev.starling.cli.kubectl;

import dev.starling.cli.drain.Turn;
import dev.starling.status.control.ControlRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The flags of a {@link Turn} on Kubernetes, as annotations of the Nodes.
 *
 * <p>A drain gives its flag a new value each time that it raises it. A flag that has kept its value
 * for the turn's lease is left from a command that was killed, and does not count. So the clocks of
 * the operators' machines need not agree.
 */
final class AnnotationFlags implements Turn.Flags {
  private static final String KEY = "starling.dev/drain-turn";
  private static final String ROW =
      "{.metadata.name} {.metadata.annotations." + KEY.replace(".", "\\.") + "}{\"\\n\"}";

  private record Seen(String value, long sinceNanos) {}

  private final Function<List<String>, String> kubectl;
  private final String node;
  private final List<String> nodes;
  private final LongSupplier clock;
  private final Map<String, Seen> flags = new HashMap<>();
  private boolean raised;

  /** {@code nodes} includes {@code node}. */
  AnnotationFlags(
      Function<List<String>, String> kubectl, String node, List<String> nodes, LongSupplier clock) {
    this.kubectl = kubectl;
    this.node = node;
    this.nodes = nodes;
    this.clock = clock;
  }

  @Override
  public List<String> raise() {
    annotate(KEY + "=" + UUID.randomUUID());
    raised = true;
    if (nodes.size() == 1) {
      return List.of();
    }
    // Naming the Nodes needs only the permission to get them, and not to list them.
    List<String> get = new ArrayList<>(List.of("get", "nodes", "--ignore-not-found"));
    get.add("--output=jsonpath={range .items[*]}" + ROW + "{end}");
    get.addAll(nodes);
    return kubectl
        .apply(get)
        .lines()
        .map(line -> line.strip().split(" ", 2))
        .filter(row -> row.length == 2 && !row[0].equals(node) && isRaised(row[0], row[1]))
        .map(row -> row[0])
        .toList();
  }

  private boolean isRaised(String rival, String value) {
    long nowNanos = clock.getAsLong();
    Seen seen = flags.get(rival);
    if (seen == null || !seen.value.equals(value)) {
      seen = new Seen(value, nowNanos);
      flags.put(rival, seen);
    }
    return nowNanos - seen.sinceNanos < ControlRequest.TURN_LEASE.toNanos();
  }

  @Override
  public void lower() {
    if (raised) {
      annotate(KEY + "-");
      raised = false;
    }
  }

  private void annotate(String change) {
    var _ = kubectl.apply(List.of("annotate", "node", node, change, "--overwrite"));
  }
}
