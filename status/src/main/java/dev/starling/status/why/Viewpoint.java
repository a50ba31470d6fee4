package dev.starling.status.why;

import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus.MemberStatus;
import dev.starling.status.node.NodeStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The speaker that was asked, and how much of the cluster it sees.
 *
 * @param nodes the members and the expected nodes
 * @param starting whether it may still lack its view or its plan
 */
public record Viewpoint(
    String self, List<String> members, Set<String> nodes, boolean starting, boolean quorum) {
  public static Viewpoint of(NodeStatus status) {
    List<MemberStatus> all = status.members();
    List<String> members = all.stream().map(MemberStatus::node).distinct().toList();
    Set<String> nodes = new HashSet<>(members);
    nodes.add(status.node());
    if (!status.ips().isEmpty()) {
      // Every election lists the missing nodes as excluded.
      nodes.addAll(status.ips().getFirst().excluded().keySet());
    }
    // The state DRAINING hides SETTLING.
    boolean starting =
        status.view() == null
            || status.state().is(SpeakerState.SETTLING)
            || all.stream().anyMatch(it -> it.self() && !it.settled());
    return new Viewpoint(status.node(), members, nodes, starting, status.majority());
  }
}
