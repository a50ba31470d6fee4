package dev.starling.core.health.serviceprobe;

/**
 * Weighs the condition NetworkUnavailable against the service probes. Calico sets it whenever its
 * Pod is replaced, while the kernel goes on forwarding. A node that passes keeps what it serves.
 */
final class NetworkHint {
  private boolean present;
  private boolean refuted;

  /** Takes the condition, and returns whether it is new. The caller then begins the trials. */
  boolean take(boolean now) {
    boolean begins = now && !present;
    present = now;
    refuted |= begins;
    return begins;
  }

  /** Whether the condition is set, although this node passes at some port and fails at none. */
  boolean isRefuted() {
    return present && refuted;
  }

  /** Takes the latest verdicts of the probes. */
  void weigh(Rounds rounds) {
    PortVerdicts verdicts = rounds.verdicts;
    // A new condition or one lost SYN begins a trial, whose verdict decides.
    boolean passes =
        !verdicts.passed.isEmpty()
            || (refuted && rounds.ports().stream().anyMatch(verdicts::isUndecided));
    refuted = passes && verdicts.failed.isEmpty();
  }
}
