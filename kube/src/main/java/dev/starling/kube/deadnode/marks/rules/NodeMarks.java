package dev.starling.kube.deadnode.marks.rules;

import java.util.List;

/**
 * The Pods of one node that are marked as not ready, as the speaker that follows them shares them
 * with the other members. If that speaker dies, the next leader goes on from its copy. Otherwise it
 * would not notice that a mark was false, nor know that the node should get no new one for a while.
 *
 * @param pauseMillis how much longer the node is left alone
 */
public record NodeMarks(String node, int pauseMillis, List<PodRef> pods) {
  public NodeMarks {
    pods = List.copyOf(pods);
  }
}
