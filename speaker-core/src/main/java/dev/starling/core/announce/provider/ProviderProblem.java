package dev.starling.core.announce.provider;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemKind;

/** The problem codes of the IPs that a provider routes. The comments are the rows of the manual. */
public enum ProviderProblem implements ProblemKind {
  // Table: links
  /**
   * The owner's [`routeCommand`](../guides/provider.md) has yet to succeed. With the second code,
   * no node serves the IP meanwhile.
   */
  PROVIDER_PENDING(Topic.SPEAKER, Severity.WARNING, Blame.EITHER),
  PROVIDER_UNROUTED(Topic.SPEAKER, Severity.FAILURE, Blame.EITHER),
  /** The node cannot start its `routeCommand`. */
  ROUTE_COMMAND_UNUSABLE(Topic.SPEAKER, Severity.FAILURE, Blame.EITHER);

  private final Topic topic;
  private final Severity severity;
  private final Blame blame;

  ProviderProblem(Topic topic, Severity severity, Blame blame) {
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

  /**
   * Whether a problem says that the provider has yet to route an IP; also for the code of a newer
   * speaker.
   */
  public static boolean isUnconfirmedRoute(Problem problem) {
    return problem.cause().startsWith("provider_");
  }
}
