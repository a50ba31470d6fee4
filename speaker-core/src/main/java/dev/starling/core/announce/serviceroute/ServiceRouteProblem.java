package dev.starling.core.announce.serviceroute;

import dev.starling.core.step.problems.ProblemKind;

/**
 * The problem codes of the kernel {@code routes} of services. The comments are the rows of the
 * manual.
 */
public enum ServiceRouteProblem implements ProblemKind {
  // Table: routes
  /** The kernel refuses a route, or the host lacks its interface or address. */
  ROUTE_FAILED(Topic.SPEAKER, Severity.FAILURE, Blame.EITHER),
  /** Some IPv4 routes would outlive a killed speaker. Install iproute2. */
  ROUTE_UNGUARDED(Topic.SPEAKER, Severity.FAILURE, Blame.EITHER);

  private final Topic topic;
  private final Severity severity;
  private final Blame blame;

  ServiceRouteProblem(Topic topic, Severity severity, Blame blame) {
    this.topic = topic;
    this.severity = severity;
    this.blame = blame;
  }

  @Override
  public Topic topic() {
    return topic;
  }

  @Override
  public Severity severity() {
    return severity;
  }

  @Override
  public Blame blame() {
    return blame;
  }
}
