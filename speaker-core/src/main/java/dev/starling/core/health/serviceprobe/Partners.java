package dev.starling.core.health.serviceprobe;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member that probes this node: by default the next by name, so each has one to probe.
 */
final class Partners {
  private static final long REMOTE_MILLIS = 60_000;

  private final String node;
  private final MemberTable members;
  private final Map<MemberId, Long> remoteUntilNanos = new HashMap<>();
  private List<MemberId> ring = List.of();
  private long revision = -1;

  /** The last member that has probed this node. */
  private @Nullable MemberId near;

  private int misses;

  Partners(String node, MemberTable members) {
    this.node = node;
    this.members = members;
  }

  /** Returns the settled members that can probe this node. */
  List<MemberId> all(long nowNanos) {
    if (remoteUntilNanos.values().removeIf(it -> Instants.hasCome(it, nowNanos))
        || revision != members.revision()) {
      revision = members.revision();
      ring =
          members.others().stream()
              .filter(
                  it -> members.descriptionOf(it).settled() && !remoteUntilNanos.containsKey(it))
              .filter(it -> !members.nameOf(it).equals(node) && !members.votesOnly(it))
              .sorted(
                  Comparator.comparing((MemberId it) -> members.nameOf(it).compareTo(node) < 0)
                      .thenComparing(members::nameOf))
              .toList();
    }
    return ring;
  }

  /**
   * Prefers a member that {@code serves}; any other can still show that this node passes. There
   * must be one.
   */
  MemberId choose(Predicate<String> serves, int attempt) {
    List<MemberId> best = ring.stream().filter(it -> serves.test(members.nameOf(it))).toList();
    List<MemberId> from = best.isEmpty() ? ring : best;
    return from.get(Math.floorMod(misses + attempt, from.size()));
  }

  /**
   * Takes the result of a round with ports, and returns whether the member is passed over from now
   * on.
   */
  boolean report(ServiceProbeRound round, RoundResult result, long nowNanos) {
    MemberId member = round.partner();
    if (!result.ports().isEmpty()) {
      near = member;
    } else if (result.remote() && !member.equals(near) && ring.size() > 1) {
      remoteUntilNanos.put(member, Instants.after(nowNanos, REMOTE_MILLIS));
      revision = -1;
      return true;
    } else if (!round.kind().compares()) {
      // A trial counts its own attempts.
      misses++;
    }
    return false;
  }

  boolean any(Predicate<String> test) {
    return ring.stream().map(members::nameOf).anyMatch(test);
  }
}
