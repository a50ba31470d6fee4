package dev.starling.speaker.report.assignment;

import dev.starling.election.Subnet;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.Role;
import dev.starling.ipam.model.Finding;
import dev.starling.ipam.model.Usage;
import dev.starling.membership.Problem;
import dev.starling.speaker.config.KubernetesSection;
import dev.starling.speaker.config.SpeakerSettings;
import dev.starling.speaker.config.assign.AssignReview;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code assignment} of the status.
 *
 * @param leader the node whose allocator leads; empty if that is not known
 * @param subnets returns those in which this node has an address
 */
public record AssignmentReport(
    AllocatorStatus status, String leader, SpeakerSettings config, Supplier<List<Subnet>> subnets) {
  private static final int FINDINGS_MAX = 200;
  private static final Usage UNCOUNTED = new Usage(0, 0, 0, 0);

  /** Returns null for a speaker that does not assign. */
  public static @Nullable AssignmentReport of(
      @Nullable AllocatorStatus status,
      String leader,
      SpeakerSettings config,
      Supplier<List<Subnet>> subnets) {
    return status == null ? null : new AssignmentReport(status, leader, config, subnets);
  }

  /** Returns the word for a role in the status and the metrics. */
  public static String word(Role role) {
    return switch (role) {
      case NONE -> "none";
      case STANDBY -> "standby";
      case LEADER -> "leader";
    };
  }

  /** Returns the JSON fields. */
  public Map<String, Object> fields() {
    KubernetesSection kubernetes = Objects.requireNonNull(config.kubernetes());
    List<Finding> findings = status.findings();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("role", word(status.role()));
    fields.put("waitingFor", status.waitingFor());
    fields.put("leader", leader);
    fields.put("namespace", kubernetes.namespace());
    fields.put("podSelector", kubernetes.podSelector());
    fields.put("assignments", status.assigned());
    fields.put("withdrawals", status.withdrawn());
    fields.put("failedRequests", status.failed());
    fields.put("pools", poolNames().stream().map(this::pool).toList());
    fields.put("pendingCount", findings.stream().filter(Finding::pending).count());
    fields.put("findingCount", findings.size());
    fields.put(
        "findings",
        findings.stream()
            .sorted(Comparator.comparingInt(AssignmentReport::urgency))
            .limit(FINDINGS_MAX)
            .map(AssignmentReport::finding)
            .toList());
    return fields;
  }

  /** Returns the likely mistakes in the settings, since few users run {@code check} on a Pod. */
  public List<Problem> warnings() {
    return Stream.concat(
            AssignReview.warnings(config).stream(),
            AssignReview.outsideSubnets(config, subnets.get()).stream())
        .map(each -> new Problem("assign_settings", "", each.problem(), each.remedy()))
        .toList();
  }

  /** Returns the usage of the first pools; empty unless this speaker's allocator leads. */
  public List<Map<String, Object>> pools(int limit) {
    return status.role() == Role.LEADER
        ? poolNames().stream().limit(limit).map(this::pool).toList()
        : List.of();
  }

  private List<String> poolNames() {
    return Stream.concat(status.poolFaults().keySet().stream(), status.pools().keySet().stream())
        .distinct()
        .toList();
  }

  private Map<String, Object> pool(String name) {
    Usage usage = status.pools().getOrDefault(name, UNCOUNTED);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", name);
    fields.put("assignedIPv4", usage.assignedIpv4());
    fields.put("availableIPv4", usage.availableIpv4());
    fields.put("assignedIPv6", usage.assignedIpv6());
    fields.put("availableIPv6", usage.availableIpv6());
    fields.put("fault", status.poolFaults().getOrDefault(name, ""));
    return fields;
  }

  /* The Services of another allocator must not push a pending one off the list. */
  private static int urgency(Finding finding) {
    if (finding.cause() == Finding.Cause.FOREIGN) {
      return 2;
    }
    return finding.pending() ? 0 : 1;
  }

  private static Map<String, Object> finding(Finding finding) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("service", finding.service().toString());
    fields.put("cause", finding.cause().word());
    fields.put("pending", finding.pending());
    fields.put("message", finding.text());
    return fields;
  }
}
