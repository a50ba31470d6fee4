package dev.starling.speaker.connections.reset;

import dev.starling.membership.Problem;
import dev.starling.speaker.core.reset.Replication;
import dev.starling.speaker.status.node.ConnectionsStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the thread has last published.
 *
 * @param counts null before the thread starts
 * @param failure why the last listing failed, or empty
 */
public record ResetStatus(ConnectionsStatus.@Nullable Reset counts, String failure) {
  static final ResetStatus NONE = new ResetStatus(null, "");

  public List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    if (counts != null && counts.overflow() > 0) {
      problems.add(
          new Problem(
              "connections_list_full",
              "",
              "some clients of a dead node would not be woken: this node lists at most "
                  + Replication.LISTED_MAX
                  + " connections of its own, and "
                  + Replication.REPLICATED_MAX
                  + " of its peers",
              "set connections.reset only on the services that need it"));
    }
    if (!failure.isEmpty()) {
      problems.add(
          new Problem(
              "connections_not_listed",
              "",
              "this node cannot list its connections, so its clients would not be woken: "
                  + failure,
              "load the kernel module nf_conntrack_netlink, and run 'starling doctor'"));
    }
    return problems;
  }
}
