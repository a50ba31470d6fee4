package dev.starling.membership.jgroups;

/**
 * The timers of the group's protocols, which follow the round-trip time
 * (docs/explanation/design-detection.md).
 *
 * @param delayMillis how long most answers wait in queues at present; 0 while they come in time
 */
record Pace(long delayMillis) {
  /** While no answer is late. */
  static final Pace USUAL = new Pace(0);

  /** Between two looks for what the reliable protocols have to send again. */
  long retransmitMillis() {
    return Math.clamp(2 * delayMillis, 50, 1_000);
  }

  /** Between two rounds of hellos. Until one gets through, both sides of a healed split answer. */
  long helloMillis() {
    return Math.clamp(delayMillis / 2, 50, 200);
  }

  /**
   * How long a merge waits. It leaves out whoever has not answered in half of that; one that fails
   * holds up the next view for twice as long. Less than twice the usual, so that a slow member and
   * a prompt one do not give up on each other.
   */
  long mergeMillis() {
    return Math.min(600 + 4 * delayMillis, 1_100);
  }
}
