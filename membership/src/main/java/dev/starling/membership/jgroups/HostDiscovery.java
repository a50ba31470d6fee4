package dev.starling.membership.jgroups;

import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import dev.starling.membership.jgroups.peers.JoinBatches;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.util.ByteArray;
import org.jgroups.util.NameCache;
import org.jgroups.util.Responses;
import org.jspecify.annotations.Nullable;

/** Finds the group by sending requests to every expected host and every known member. */
final class HostDiscovery extends Discovery {
  /**
   * Requests within the join timeout. One lost datagram must not leave this speaker alone, and a
   * peer that is still joining at the first request may be the coordinator a moment later.
   */
  private static final int REQUESTS = 5;

  /** The gap between requests after the first five. It spares the coordinator in a mass start. */
  private static final long LATER_GAP_NANOS = 350_000_000;

  /** The deadline of a join: time for four lost requests, and more in a larger cluster. */
  private static final long JOIN_NANOS = 2_000_000_000L;

  private static final long JOIN_NANOS_PER_HOST = 80_000_000;
  private static final long JOIN_NANOS_MAX = 10_000_000_000L;

  /** With its last attempt, a join must end within the speaker's progress deadline of 45 s. */
  private static final long STARVED_JOIN_NANOS_MAX = 30_000_000_000L;

  private final ExpectedHosts hosts;
  private @Nullable Responses joinResponses;
  private volatile long joinBeganNanos;
  private int requestsSent;
  private volatile long timeoutNanos;
  private long lastRequestNanos;

  HostDiscovery(ExpectedHosts hosts) {
    this.hosts = hosts;
    setId(WireIds.DISCOVERY);
    num_discovery_runs = REQUESTS;
  }

  /**
   * Sets the time of one attempt to join. A long one makes the requests rarer, and the deadline
   * later.
   */
  void joinTimeout(long millis) {
    timeoutNanos = millis * 1_000_000;
  }

  /** Tells JGroups that the list of hosts may change, and that each gets requests directly. */
  @Override
  public boolean isDynamic() {
    return true;
  }

  /**
   * Ends a join at its deadline, by discarding all discovery responses. JGroups' membership
   * protocol (GMS) keeps them over all attempts, and would wait for any host among them, dead or
   * not. Without responses it forms a group of one, which merges later.
   */
  @Override
  public Object down(Event event) {
    if (event.getType() != Event.FIND_INITIAL_MBRS) {
      return super.down(event);
    }
    Responses first = joinResponses;
    if (first == null) {
      joinBeganNanos = System.nanoTime();
      Responses fresh = (Responses) super.down(event);
      joinResponses = fresh;
      return fresh;
    }
    long limitNanos =
        Math.min(JOIN_NANOS_MAX, JOIN_NANOS + JOIN_NANOS_PER_HOST * hosts.list().size());
    for (PingData response : first) {
      if (response.isCoord()) {
        limitNanos += 1_000_000 * JoinBatches.gapMillis(hosts.list().size());
        break;
      }
    }
    limitNanos = Math.min(limitNanos + 6 * extraNanos(), STARVED_JOIN_NANOS_MAX);
    if (System.nanoTime() - joinBeganNanos < limitNanos) {
      return super.down(event);
    }
    first.clear();
    return new Responses(true).done();
  }

  @Override
  public void findMembers(@Nullable List<Address> members, boolean initial, Responses responses) {
    if (initial && (responses.isDone() || !takeTurn(System.nanoTime()))) {
      return;
    }
    PhysicalAddress self = physical(local_addr);
    PingData about =
        new PingData(local_addr, is_server, NameCache.get(local_addr), self).coord(is_coord);
    if (members != null && members.size() <= max_members_in_discovery_request) {
      about.mbrs(members);
    }
    if (initial) {
      endIfComplete(responses);
    }
    ByteArray request = marshal(about);
    PingHeader header =
        new PingHeader(PingHeader.GET_MBRS_REQ).clusterName(cluster_name).initialDiscovery(initial);
    for (PhysicalAddress target : targets(self)) {
      down_prot.down(
          new BytesMessage(target)
              .setArray(request)
              .putHeader(id, header)
              .setFlag(Message.Flag.OOB, Message.Flag.DONT_BUNDLE)
              .setFlag(Message.TransientFlag.DONT_LOOPBACK));
    }
  }

  private long extraNanos() {
    return Math.max(0, timeoutNanos - JOIN_NANOS);
  }

  private synchronized boolean takeTurn(long nowNanos) {
    // A joiner that waits for its batch has the answers already.
    long waitedNanos = Math.max(0, nowNanos - joinBeganNanos - JOIN_NANOS);
    if (requestsSent == REQUESTS
        && nowNanos - lastRequestNanos < LATER_GAP_NANOS + (extraNanos() + waitedNanos) / 3) {
      return false;
    }
    requestsSent = Math.min(requestsSent + 1, REQUESTS);
    lastRequestNanos = nowNanos;
    return true;
  }

  /**
   * Forgets the scheduled discovery requests without cancelling them. At the end of one join
   * attempt, JGroups would cancel those of the next.
   */
  @Override
  protected void clearRequestFutures() {
    synchronized (discovery_req_futures) {
      discovery_req_futures.clear();
    }
  }

  /** Ends the wait as soon as every expected host has responded. */
  @Override
  protected void addResponse(PingData response, boolean overwrite) {
    super.addResponse(response, overwrite);
    synchronized (ping_responses) {
      for (Responses responses : ping_responses.values()) {
        endIfComplete(responses);
      }
    }
  }

  private void endIfComplete(Responses responses) {
    Set<Long> responded = new HashSet<>();
    for (PingData response : responses) {
      JGroupsAddresses.member(response.getAddress())
          .ifPresent(member -> responded.add(member.node()));
    }
    if (hosts.list().stream().allMatch(host -> responded.contains(host.node()))) {
      responses.done();
    }
  }

  private Set<PhysicalAddress> targets(@Nullable PhysicalAddress self) {
    Set<PhysicalAddress> targets = new LinkedHashSet<>();
    hosts.list().forEach(host -> targets.add(host.address()));
    View current = view;
    if (current != null) {
      for (Address member : current.getMembers()) {
        PhysicalAddress address = physical(member);
        if (address != null) {
          targets.add(address);
        }
      }
    }
    targets.remove(self);
    return targets;
  }

  private @Nullable PhysicalAddress physical(Address member) {
    return (PhysicalAddress) down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, member));
  }
}
