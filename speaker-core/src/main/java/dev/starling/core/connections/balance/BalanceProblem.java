package dev.starling.core.connections.balance;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.problems.ProblemKind;
import java.util.List;

/** The problem codes of balanced IPs. The comments are the rows of the manual. */
public enum BalanceProblem implements ProblemKind {
  // Table: balance
  /** Give all nodes the same `balance`. */
  BALANCE_NODE_IDLE(Topic.CONNECTIONS, Severity.WARNING, Blame.PEER),
  /** Give the node the default route or `gateway` that the others have on the IP's link. */
  BALANCE_NO_RETURN_ROUTE(Topic.CONNECTIONS, Severity.WARNING, Blame.PEER),
  /** Load the module `nft_hash`. */
  BALANCE_RULES_REFUSED(Topic.CONNECTIONS, Severity.WARNING, Blame.EITHER),
  /** IPVS takes the flows. Use another mode of kube-proxy, or turn `balance` off. */
  BALANCE_FLOWS_TAKEN(Topic.CONNECTIONS, Severity.WARNING, Blame.EITHER),
  /** Let the node's firewall and policies admit the clients that the owner serves. */
  BALANCE_CLIENTS_FAIL(Topic.CONNECTIONS, Severity.WARNING, Blame.PEER);

  private final Topic topic;
  private final Severity severity;
  private final Blame blame;

  BalanceProblem(Topic topic, Severity severity, Blame blame) {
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

  @Override
  public List<ProblemKind> explainedBy() {
    return this == BALANCE_NODE_IDLE
        ? List.of(ProblemCode.SETTINGS_REFUSED, ProblemCode.SETTINGS_DIFFER)
        : List.of();
  }

  @Override
  public List<ProblemKind> explains() {
    return this == BALANCE_NODE_IDLE
        ? List.of(ProblemCode.CONNECTIONS_DRAIN_DIFFERS, ProblemCode.CONNECTIONS_PEER_UNABLE)
        : List.of();
  }

  /**
   * Whether a problem concerns only the shares of balanced IPs; also for the code of a newer
   * speaker.
   */
  public static boolean includes(Problem problem) {
    return problem.cause().startsWith("balance_");
  }
}
