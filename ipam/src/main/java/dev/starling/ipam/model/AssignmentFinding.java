package dev.starling.ipam.model;

/**
 * Why a Service does not have the IPs that it should.
 *
 * @param pending whether the Service has no IP
 * @param text a sentence for the user, without the Service's own name
 */
public record AssignmentFinding(ServiceKey service, Cause cause, boolean pending, String text) {

  /** The kinds of findings. */
  public enum Cause {
    /** No pool that the Service may use has an address for it. */
    NO_ADDRESS("noAddress"),
    /** The requested IP or pool is malformed, unknown, or not for this Service. */
    INVALID_REQUEST("invalidRequest"),
    /** Another Service has the requested IP, and the two cannot share it. */
    CONFLICT("conflict"),
    /** A Service that prefers dual stack has one family only. */
    FAMILY_MISSING("familyMissing"),
    /** The rules do not allow the Service's IP, but the allocator does not take it away. */
    KEPT("kept"),
    /** The Service is deleted, and waits for the finalizer of a cloud controller. */
    DELETION_BLOCKED("deletionBlocked"),
    /** Another allocator manages the Service. */
    FOREIGN("foreign"),
    /** Another writer keeps undoing the assignment. */
    CONTESTED("contested"),
    /** A pool has an address of {@code spec.externalIPs}, but the Service does not get it. */
    EXTERNAL_IP("externalIP"),
    /** No pool has an address of {@code spec.externalIPs}. Something else may deliver it. */
    EXTERNAL_IP_OUTSIDE_POOLS("externalIPOutsidePools"),
    /** The API server refuses or does not answer. */
    REQUEST_FAILED("requestFailed");

    private final String word;

    Cause(String word) {
      this.word = word;
    }

    /** Returns the word for the status and for metrics. */
    public String word() {
      return word;
    }
  }
}
