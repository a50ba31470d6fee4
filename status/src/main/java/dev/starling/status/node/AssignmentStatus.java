package dev.starling.status.node;

import dev.starling.core.json.JsonField;
import java.util.List;

/**
 * The allocator. Only the leader has pools and findings.
 *
 * @param role leader, standby or none
 * @param waitingFor why the allocator does not act; empty if it does
 * @param leader the node whose allocator leads; empty if that is not known
 * @param findings the pending Services first
 */
public record AssignmentStatus(
    String role,
    String waitingFor,
    String leader,
    String namespace,
    String podSelector,
    long assignments,
    long withdrawals,
    long failedRequests,
    List<Pool> pools,
    long pendingCount,
    int findingCount,
    @JsonField.Limit(200) List<Finding> findings) {

  public boolean leads() {
    return role.equals("leader");
  }

  /** The usage of a pool; {@code fault} is empty if the pool gives out IPs. */
  public record Pool(
      String name,
      long assignedIPv4,
      long availableIPv4,
      long assignedIPv6,
      long availableIPv6,
      String fault) {}

  /** Why a Service lacks an IP that it should have. A {@code pending} one has none. */
  public record Finding(String service, String cause, boolean pending, String message) {}
}
