package dev.starling.kube.plan;

/**
 * Why this node is not an expected speaker. Its peers ignore it and elect owners without it, so any
 * IP that it claimed would have two owners. The {@link Planner} therefore drains it, and a speaker
 * that has not joined yet waits. {@code ClusterPlannerTest.withoutAPodOfItsOwnASpeakerDoesNotBegin}
 * shows that.
 */
public enum Absence {
  // A speaker needs its own Pod, or a wrong selector would make each one a quorum of one.
  /** No speaker Pod is bound to this node. The selector, namespace or labels may be wrong. */
  NO_POD("noOwnPod"),
  /** There are more than {@link Planner#SPEAKERS} speakers, and this node sorts after the limit. */
  TOO_MANY_SPEAKERS("tooManySpeakers");

  private final String word;

  Absence(String word) {
    this.word = word;
  }

  /** The reason for logs and metrics. */
  public String word() {
    return word;
  }
}
