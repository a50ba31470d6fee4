package dev.starling.chaos.history.judge;

/**
 * A harm is excused from {@code from} until {@code seconds} after {@code until}. The measured
 * lateness prolongs those seconds.
 */
record Allowance(Excuse excuse, double from, double until, double seconds) {
  /** A request that is under way when a fault begins fails too. */
  private static final double REQUEST_SECONDS = 0.02;

  /** The speakers have that long to react to an event. */
  static Allowance after(Excuse excuse, double event, double seconds) {
    return new Allowance(excuse, event, event, seconds);
  }

  /** The harm may last as long as the fault, and then while the speakers recover. */
  static Allowance during(Excuse excuse, Episode fault, double recoverySeconds) {
    return new Allowance(excuse, fault.from(), fault.to(), recoverySeconds);
  }

  boolean covers(double at, Lateness lateness) {
    return lateness.deadline(at, REQUEST_SECONDS) >= from
        && at <= lateness.deadline(until, seconds);
  }
}
