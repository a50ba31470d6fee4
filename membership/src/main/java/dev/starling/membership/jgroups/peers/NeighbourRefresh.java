package dev.starling.membership.jgroups.peers;

import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jgroups.View;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the peers whose neighbour entries need a refresh: absent hosts in turn while this speaker
 * has no quorum, and all returning members after a merge. The kernel may otherwise delay messages
 * to them for up to a second, including those that decide ownership.
 */
public final class NeighbourRefresh {
  /** About this many speakers of a cluster send a neighbour request in the same round. */
  private static final int SEEKERS = 10;

  /** The number of returning members that one round refreshes. The others wait for later rounds. */
  private static final int AT_ONCE = 50;

  private final ExpectedHosts hosts;
  private final Membership.Seeker seeker;
  private final RoundRobin turns = new RoundRobin();
  private final AtomicInteger rounds = new AtomicInteger();
  private final Queue<ExpectedHosts.Host> returning = new ConcurrentLinkedQueue<>();

  public NeighbourRefresh(ExpectedHosts hosts, Membership.Seeker seeker) {
    this.hosts = hosts;
    this.seeker = seeker;
  }

  /** The {@link MemberId#node} of each member of {@code view}. */
  public static Set<Long> nodes(View view) {
    return JGroupsAddresses.members(view.getMembers().stream()).stream()
        .map(MemberId::node)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Queues the new members of {@code now} for a refresh, unless {@code before} had a quorum. */
  public void viewChanged(@Nullable View before, View now) {
    returning.clear();
    Set<Long> known = before == null ? Set.of() : nodes(before);
    if (hasQuorum(known)) {
      return;
    }
    Set<Long> present = nodes(now);
    hosts.list().stream()
        .filter(host -> present.contains(host.node()) && !known.contains(host.node()))
        .forEach(returning::add);
  }

  /** Refreshes the next batch of returning members. */
  public void round() {
    for (int i = 0; i < AT_ONCE; i++) {
      ExpectedHosts.Host host = returning.poll();
      if (host == null) {
        return;
      }
      seek(host);
    }
  }

  /** Whether returning members still wait for a {@link #round}. */
  public boolean isUnderWay() {
    return !returning.isEmpty();
  }

  /**
   * Refreshes one of {@code absent}, if the view has no quorum and this round is this speaker's
   * turn.
   *
   * @param present the nodes in the view
   * @return the refreshed host, if any
   */
  public List<ExpectedHosts.Host> roundForAbsent(
      Set<Long> present, List<ExpectedHosts.Host> absent) {
    if (hasQuorum(present) || !isOwnTurn(absent.size())) {
      return List.of();
    }
    List<ExpectedHosts.Host> found = turns.next(absent, 1);
    found.forEach(this::seek);
    return found;
  }

  private void seek(ExpectedHosts.Host host) {
    seeker.seek(host.address().getIpAddress());
  }

  private boolean hasQuorum(Set<Long> present) {
    return 2 * present.size() > hosts.list().size() + 1;
  }

  /**
   * Whether this speaker sends an ARP or NDP request in this round. The more hosts are absent, the
   * more rounds it skips, so that all speakers together send about 200 requests a second.
   */
  private boolean isOwnTurn(int absent) {
    return rounds.getAndIncrement() % Math.ceilDiv(Math.max(1, absent), SEEKERS) == 0;
  }
}
