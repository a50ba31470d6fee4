package dev.starling.status.why;

import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.status.node.NodeStatus;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A member is asked about one IP. This is what a {@link WhyFeature} takes its facts from.
 *
 * @param elected the IP in the member's status; null if it has no election
 * @param outcome null if the reasons for the ranking are not known
 * @param receives whether the IP's traffic enters at this member, as its owner or by a route
 * @param whole whether the answer stays in this speaker; otherwise it must fit into one message
 * @param ipCount how many IPs the answer covers
 */
public record IpQuestion(
    ServiceIp ip,
    NodeStatus node,
    NodeStatus.@Nullable Ip elected,
    OwnerTable.@Nullable Outcome outcome,
    boolean receives,
    boolean whole,
    int ipCount) {
  private static final int TEXT_MAX = 300;

  /** Returns the member's first problem of the given kind that affects the IP. */
  public Optional<Problem> problem(Predicate<Problem> kind) {
    return node.problems().stream()
        .filter(it -> kind.test(it) && it.ips().contains(ip.text()))
        .findFirst();
  }

  /** Shortens a text, so that an answer fits into one message to a peer. */
  public static String cut(String text) {
    return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
  }
}
