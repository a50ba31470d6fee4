package dev.starling.core.step.problems.gateway;

import dev.starling.core.step.problems.ProblemKind;

/** The problem codes of a service's {@code gateway}. The comments are the rows of the manual. */
public enum GatewayProblem implements ProblemKind {
  // Table: routes
  /** A [`gateway`](../guides/second-network.md) cannot carry the replies. */
  GATEWAY_UNREACHABLE(Topic.ADDRESSES, Severity.FAILURE, Blame.EITHER),
  /** The speaker cannot write the rules for a `gateway`. */
  GATEWAY_RULES_REFUSED(Topic.ADDRESSES, Severity.FAILURE, Blame.EITHER);

  private final Topic topic;
  private final Severity severity;
  private final Blame blame;

  GatewayProblem(Topic topic, Severity severity, Blame blame) {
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
