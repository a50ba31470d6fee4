package dev.starling.membership.jgroups;

import dev.starling.membership.jgroups.peers.Addresses;
import dev.starling.membership.jgroups.peers.Hosts;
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

/** Finds the group by asking every expected host, and every member whose address is known. */
final class HostDiscovery extends Discovery {
  /**
   * Questions within the join timeout: one lost datagram must not make a lonely group, and who was
   * still joining when asked first may lead the group a moment later.
   */
  private static final int QUESTIONS = 5;

  /** Between further ones: where many start at once, all of them ask the same busy leader. */
  private static final long LATER_GAP_NANOS = 350_000_000;

  /** How long a join may take: four lost requests, and more where many join at once. */
  private static final long JOIN_NANOS = 2_000_000_000L;

  private static final long JOIN_NANOS_PER_HOST = 80_000_000;
  private static final long JOIN_NANOS_MAX = 10_000_000_000L;

  private final Hosts hosts;
  private @Nullable Responses joinAnswers;
  private long joinBeganNanos;
  private int asked;
  private long askedNanos;

  HostDiscovery(Hosts hosts) {
    this.hosts = hosts;
    setId(WireIds.DISCOVERY);
    num_discovery_runs = QUESTIONS;
  }

  /** True: hosts come and go, and each hears a joiner's question itself. */
  @Override
  public boolean isDynamic() {
    return true;
  }

  /**
   * Ends a join at its deadline. GMS adds all answers to those of its first attempt and waits for
   * any host among them, dead or not. Without answers it forms a group of one, which merges later.
   */
  @Override
  public Object down(Event event) {
    if (event.getType() != Event.FIND_INITIAL_MBRS) {
      return super.down(event);
    }
    Responses first = joinAnswers;
    if (first == null) {
      joinBeganNanos = System.nanoTime();
      Responses fresh = (Responses) super.down(event);
      joinAnswers = fresh;
      return fresh;
    }
    long limitNanos =
        Math.min(JOIN_NANOS_MAX, JOIN_NANOS + JOIN_NANOS_PER_HOST * hosts.list().size());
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
    ByteArray question = marshal(about);
    PingHeader header =
        new PingHeader(PingHeader.GET_MBRS_REQ).clusterName(cluster_name).initialDiscovery(initial);
    for (PhysicalAddress target : targets(self)) {
      down_prot.down(
          new BytesMessage(target)
              .setArray(question)
              .putHeader(id, header)
              .setFlag(Message.Flag.OOB, Message.Flag.DONT_BUNDLE)
              .setFlag(Message.TransientFlag.DONT_LOOPBACK));
    }
  }

  private synchronized boolean takeTurn(long nowNanos) {
    if (asked == QUESTIONS && nowNanos - askedNanos < LATER_GAP_NANOS) {
      return false;
    }
    asked = Math.min(asked + 1, QUESTIONS);
    askedNanos = nowNanos;
    return true;
  }

  /** Cancels none: JGroups would cancel the questions of a new attempt for the end of the last. */
  @Override
  protected void clearRequestFutures() {
    synchronized (discovery_req_futures) {
      discovery_req_futures.clear();
    }
  }

  /** There is no use in waiting for more answers than there are hosts. */
  @Override
  protected void addResponse(PingData answer, boolean overwrite) {
    super.addResponse(answer, overwrite);
    synchronized (ping_responses) {
      for (Responses responses : ping_responses.values()) {
        endIfComplete(responses);
      }
    }
  }

  private void endIfComplete(Responses responses) {
    Set<Long> answered = new HashSet<>();
    for (PingData answer : responses) {
      Addresses.member(answer.getAddress()).ifPresent(member -> answered.add(member.node()));
    }
    if (hosts.list().stream().allMatch(host -> answered.contains(host.node()))) {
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
