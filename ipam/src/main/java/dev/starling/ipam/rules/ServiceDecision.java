package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.ServiceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What to do with one Service. */
public sealed interface ServiceDecision {
  /** The Service is as it should be, or is not this allocator's. */
  record Leave() implements ServiceDecision {}

  /** The cache lacks a fact that is about to arrive. */
  record Wait() implements ServiceDecision {}

  /** Nothing is written, and the user is told why. */
  record Refuse(AssignmentFinding.Cause cause, String eventReason, String text)
      implements ServiceDecision {
    static Refuse failed(AssignmentFinding.Cause cause, String why) {
      return new Refuse(cause, "AllocationFailed", "No IP is assigned: " + why);
    }
  }

  /**
   * Writes the status.
   *
   * @param ips empty to clear it
   * @param withdrawal why the Service loses an IP; null if it loses none
   */
  record Write(List<ServiceIp> ips, String pool, @Nullable Withdrawal withdrawal)
      implements ServiceDecision {}

  /**
   * Why a Service may not keep its IPs.
   *
   * @param byPools whether the pools or labels are the cause, and not a request of the Service
   * @param rival the Service that keeps an IP which the two cannot share, or null
   */
  record Withdrawal(String why, boolean byPools, @Nullable ServiceKey rival) {}
}
