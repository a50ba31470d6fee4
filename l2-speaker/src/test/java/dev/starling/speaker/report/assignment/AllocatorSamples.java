package dev.starling.speaker.report.assignment;

import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.AssignmentFinding.Cause;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.model.Usage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** States of an allocator, for tests. */
public final class AllocatorSamples {
  private AllocatorSamples() {}

  /** A leader with a full pool, a faulty pool, a pending Service and a kept IP. */
  public static AllocatorStatus troubled() {
    return new AllocatorStatus(
        AllocatorRole.LEADER,
        "",
        false,
        new TreeMap<>(
            Map.of(
                "dual", new Usage(3, 2, 7, Long.MAX_VALUE - 2),
                "lan", new Usage(21, 0, 0, 0),
                "typo", new Usage(0, 0, 0, 0))),
        new TreeMap<>(Map.of("typo", "it has no addresses")),
        List.of(
            finding("db", Cause.KEPT, false, "The Service keeps [192.0.2.9]"),
            finding("web", Cause.NO_ADDRESS, true, "Pool lan has no free IPv4 address")),
        24,
        1,
        2);
  }

  /** A leader without pools. */
  public static AllocatorStatus leader(List<AssignmentFinding> findings) {
    return new AllocatorStatus(
        AllocatorRole.LEADER, "", false, new TreeMap<>(), new TreeMap<>(), findings, 0, 0, 0);
  }

  public static AllocatorStatus idle(AllocatorRole role, String waitingFor) {
    return idle(role, waitingFor, false);
  }

  static AllocatorStatus idle(AllocatorRole role, String waitingFor, boolean metallbRuns) {
    return new AllocatorStatus(
        role, waitingFor, metallbRuns, new TreeMap<>(), new TreeMap<>(), List.of(), 0, 0, 0);
  }

  public static AssignmentFinding finding(String name, Cause cause, boolean pending, String text) {
    return new AssignmentFinding(new ServiceKey("shop", name), cause, pending, text);
  }
}
