package dev.starling.speaker.connections.reset;

import dev.starling.membership.Problem;
import dev.starling.speaker.core.reset.Replication;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts of connections.
 *
 * @param listed in this node's own list
 * @param replicated in the lists that this node keeps for others
 * @param overflow missing from either for want of room
 * @param woken tickled since the start
 * @param failure why the last listing failed, or empty
 */
public record ResetStatus(int listed, int replicated, int overflow, long woken, String failure) {
  static final ResetStatus NONE = new ResetStatus(0, 0, 0, 0, "");

  public List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    if (overflow > 0) {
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
