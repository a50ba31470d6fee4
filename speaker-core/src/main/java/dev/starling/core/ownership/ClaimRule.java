package dev.starling.core.ownership;

import dev.starling.core.Silence;
import dev.starling.election.ServiceIp;
import org.jspecify.annotations.Nullable;

/**
 * A condition that the winner of an IP must meet before it becomes the owner. A rule changes no
 * state. The election runs again when a rule differs from the last one; a rule that reads mutable
 * state needs a revision counter instead. {@link ClaimRules} lists all rules.
 */
public interface ClaimRule {
  ClaimRule NONE = _ -> null;

  /** Returns why the winner may not own the IP yet, or null. The status shows this reason. */
  @Nullable Silence objection(Proposal proposal);

  /** Whether this node probes the segment for an IP while this rule still delays the claim. */
  default boolean allowsProbes() {
    return false;
  }

  /** Returns a node that wins the IP whatever its rank, if it is a candidate; usually null. */
  default @Nullable String incumbent(ServiceIp ip) {
    return null;
  }

  /** Whether an objection also forbids answers for a restarting owner's unique IP. */
  default boolean bindsProxies() {
    return false;
  }
}
