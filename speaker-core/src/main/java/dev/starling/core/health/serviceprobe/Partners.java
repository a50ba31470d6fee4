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
 * Chooses the <i>partner</i>, the member that sends the service probes to this node.
 *
 * <p>A node cannot test its own services as a client meets them, so it asks a peer to send SYNs to
 * its MAC address. Of n1, n2 and n3, n1 asks n2, n2 asks n3, and n3 asks n1: each asks the next by
 * name, so the work is spread evenly and no agreement is needed.
 *
 * <p>Suppose that n2's SYNs do not reach n1, because n2 is busy or on another subnet. If n1 went on
 * asking n2, its services would never be tested. So a round that shows nothing moves the choice on
 * by one member, and a member on another subnet is passed over for a minute. See {@code
 * PartnersTest}.
 */
final class Partners {
  private static final long PASS_OVER_MILLIS = 60_000;

  private final String node;
  private final MemberTable members;

  /** The members on other subnets, and when each gets another try. */
  private final Map<MemberId, Long> passedOverUntilNanos = new HashMap<>();

  /** The possible partners by name, beginning after this node and wrapping around. */
  private List<MemberId> ring = List.of();

  /** The revision of the member table from which the ring was built; -1 if it is out of date. */
  private long revision = -1;

  /** The last member whose SYNs have arrived. */
  private @Nullable MemberId lastReached;

  /** How many rounds have shown nothing. The choice begins that far into the ring. */
  private int misses;

  Partners(String node, MemberTable members) {
    this.node = node;
    this.members = members;
  }

  /** Follows the members and the time. The other methods read the ring as of this call. */
  void update(long nowNanos) {
    boolean expired = passedOverUntilNanos.values().removeIf(it -> Instants.hasCome(it, nowNanos));
    if (expired || revision != members.revision()) {
      revision = members.revision();
      ring =
          members.others().stream()
              .filter(this::canProbe)
              .sorted(
                  Comparator.comparing((MemberId it) -> members.nameOf(it).compareTo(node) < 0)
                      .thenComparing(members::nameOf))
              .toList();
    }
  }

  /** Another speaker on this node, as during a restart, is no client from outside. */
  private boolean canProbe(MemberId member) {
    return members.descriptionOf(member).settled()
        && !passedOverUntilNanos.containsKey(member)
        && !members.nameOf(member).equals(node)
        && !members.votesOnly(member);
  }

  /** Returns the settled members that can probe this node. */
  List<MemberId> all() {
    return ring;
  }

  /** Whether the node of any possible partner passes the test. */
  boolean any(Predicate<String> test) {
    return ring.stream().map(members::nameOf).anyMatch(test);
  }

  /**
   * Returns the partner for a round. {@link #all} must not be empty.
   *
   * @param serves tests for the nodes that serve the probed ports. They are preferred, because a
   *     failure counts by comparison with the partner; any other can only show that this node
   *     passes
   * @param attempt how often the caller has tried, so that each attempt gets another partner
   */
  MemberId choose(Predicate<String> serves, int attempt) {
    List<MemberId> best = ring.stream().filter(it -> serves.test(members.nameOf(it))).toList();
    List<MemberId> from = best.isEmpty() ? ring : best;
    return from.get(Math.floorMod(misses + attempt, from.size()));
  }

  /**
   * Whether a round has shown nothing because its partner is on another subnet, and another partner
   * is left. A partner whose SYNs have arrived last time is kept, whatever its addresses suggest.
   */
  boolean isOutOfReach(MemberId partner, RoundResult result) {
    return result.ports().isEmpty()
        && result.remote()
        && !partner.equals(lastReached)
        && ring.size() > 1;
  }

  /** Leaves the member out for a minute, from the next {@link #update} on. */
  void passOver(MemberId member, long nowNanos) {
    passedOverUntilNanos.put(member, Instants.after(nowNanos, PASS_OVER_MILLIS));
    revision = -1;
  }

  /** Takes the result of a round with ports, whose partner is not {@link #isOutOfReach}. */
  void record(ServiceProbeRound round, RoundResult result) {
    if (!result.ports().isEmpty()) {
      lastReached = round.partner();
    } else if (!round.kind().compares()) {
      // A comparison counts its own attempts, and passes them to choose().
      misses++;
    }
  }
}
