package dev.starling.core.step.problems.marks;

import dev.starling.core.step.problems.ProblemKind;

/**
 * The problem codes of the marks on a dead node's Pods. The comments are the rows of the manual.
 */
public enum MarkProblem implements ProblemKind {
  // Table: dead-nodes
  /** Let the speakers patch `pods/status`. */
  DEAD_NODE_RIGHT_MISSING(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  DEAD_NODE_MARK_REFUSED(Topic.SPEAKER, Severity.FAILURE, Blame.EITHER),
  /** Open the kubelet's port between the nodes. */
  DEAD_NODE_PROBE_UNANSWERED(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /** Marked Pods were alive, so marks pause for five minutes. */
  DEAD_NODE_MARKS_PAUSED(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /** Set the annotation to `true` or `false`. */
  DEAD_NODE_ANNOTATION_INVALID(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /** Restart the speaker, and report the bug. */
  DEAD_NODE_MARKING_ENDED(Topic.SPEAKER, Severity.FAILURE, Blame.EITHER);

  private final Topic topic;
  private final Severity severity;
  private final Blame blame;

  MarkProblem(Topic topic, Severity severity, Blame blame) {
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
