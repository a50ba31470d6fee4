package dev.starling.core.cluster;

import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Decides which side of a merge keeps its IPs, and which must settle again.
 *
 * <p>Suppose that n3 was cut off from n1 and n2, and both sides have served. After the merge each
 * IP must have one owner again. If both sides stopped to learn about each other, all clients would
 * wait; if neither did, both would answer. So the largest group goes on, and n3 gives way. Each
 * member finds the same group, because the merged view lists them. See {@code MemberTableTest}.
 *
 * @param before the members of this speaker's last view
 * @param merged the view that joins the groups
 */
record Merge(List<MemberId> before, View merged) {
  /**
   * Returns the largest group. A tie goes to the lower coordinator, as in {@link MergeHoldDown}.
   */
  List<MemberId> stayingGroup() {
    return merged.subgroups().stream()
        .filter(group -> !group.isEmpty())
        .min(
            Comparator.comparingInt((List<MemberId> group) -> -group.size())
                .thenComparing(List::getFirst))
        .orElse(List.of());
  }

  /**
   * Whether the new view lacks at least half of the old one's members, and has no quorum. Those
   * members may go on without this speaker, and take its IPs.
   *
   * @param expected the hashes of the expected nodes
   */
  boolean leavesOwnGroupBehind(Set<Long> expected) {
    long retained = before.stream().filter(merged.members()::contains).count();
    long present = merged.members().stream().filter(it -> expected.contains(it.node())).count();
    return 2 * retained <= before.size() && 2 * present <= expected.size();
  }
}
