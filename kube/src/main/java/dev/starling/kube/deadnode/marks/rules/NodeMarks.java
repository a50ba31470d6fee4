package dev.starling.kube.deadnode.marks.rules;

import java.util.List;

/**
 * The marks of one node, as the speaker that follows them shares them with the other members.
 *
 * @param pauseMillis how much longer the node is left alone
 */
public record NodeMarks(String node, int pauseMillis, List<PodRef> pods) {
  public NodeMarks {
    pods = List.copyOf(pods);
  }
}
