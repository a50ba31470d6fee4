package dev.starling.membership.jgroups.peers;

import dev.starling.membership.MemberId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.MergeView;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.GmsImpl.Request;
import org.jgroups.util.ByteArray;
import org.jgroups.util.Digest;
import org.jgroups.util.MutableDigest;
import org.jgroups.util.Tuple;
import org.jspecify.annotations.Nullable;

/**
 * JGroups' membership protocol, in which any member passes a view on to one that the coordinator
 * does not reach.
 *
 * <p>After each view change a member sends the view's id to a few others. If two ids differ, the
 * member with the newer view sends that view in full. Both messages are JGroups' own, and an older
 * speaker ignores an id that is ahead of its own.
 *
 * <p>A starved coordinator admits joiners in batches.
 */
public final class RelayingGms extends GMS {
  private static final int ROUNDS = 4;
  private static final int MEMBERS_PER_ROUND = 2;

  private final LongSupplier retransmitMillis;
  private final BooleanSupplier starved;
  private final JoinBatches batches = new JoinBatches();
  private final Set<Address> heldJoiners = new LinkedHashSet<>();

  /** {@code starved} returns whether this speaker is short of CPU time. */
  public RelayingGms(LongSupplier retransmitMillis, BooleanSupplier starved) {
    this.starved = starved;
    this.retransmitMillis = retransmitMillis;
    setId(ClassConfigurator.getProtocolId(GMS.class));
  }

  @Override
  public void installView(View next, Digest digest) {
    ViewId before = getViewId();
    super.installView(next, digest);
    batches.viewInstalled(NeighbourRefresh.nodes(next), System.nanoTime());
    if (!next.getViewId().equals(before) && next.size() > 2) {
      schedule(next, 0);
    }
  }

  /**
   * Schedules the next offer of this view to the peers. The delay starts at two retransmission
   * times, so that the coordinator can retransmit first, and doubles with each round.
   */
  private void schedule(View installed, int round) {
    long millis = retransmitMillis.getAsLong() << (round + 1);
    var _ = timer.schedule(() -> offer(installed, round), millis, TimeUnit.MILLISECONDS);
  }

  private void offer(View installed, int round) {
    List<Address> ring = installed.getMembers().subList(1, installed.size());
    int self = ring.indexOf(local_addr);
    if (self < 0 || !installed.getViewId().equals(getViewId())) {
      return;
    }
    int others = ring.size() - 1;
    for (int i = 0; i < Math.min(others, MEMBERS_PER_ROUND); i++) {
      int distance = 1 + (round * MEMBERS_PER_ROUND + i) % others;
      sendId(ring.get((self + distance) % ring.size()), installed);
    }
    if (round + 1 < ROUNDS) {
      schedule(installed, round + 1);
    }
  }

  private void sendId(Address to, View current) {
    down_prot.down(
        message(to, GmsHeader.GET_CURRENT_VIEW, marshal(current.getViewId()))
            .setFlag(Message.Flag.NO_RELIABILITY));
  }

  private Message message(Address to, byte type, ByteArray body) {
    return new BytesMessage(to, body)
        .putHeader(id, new GmsHeader(type))
        .setFlag(Message.Flag.OOB)
        .setFlag(Message.TransientFlag.DONT_BLOCK);
  }

  @Override
  protected Object handle(GmsHeader header, Message message) {
    if (header.getType() == GmsHeader.GET_CURRENT_VIEW && message.getLength() > 0) {
      compare(
          message.getSrc(),
          readViewId(message.getArray(), message.getOffset(), message.getLength()));
      return true;
    }
    if (header.getType() == GmsHeader.MERGE_REQ && view == null) {
      // JGroups would fail on the missing view. The merge leader goes on without this speaker.
      return true;
    }
    if (header.getType() == GmsHeader.JOIN_REQ && holdBack(header.getMember())) {
      return true;
    }
    boolean isReply =
        header.getType() == GmsHeader.VIEW
            && message.getDest() != null
            && message.isFlagSet(Message.Flag.OOB);
    if (isReply && !continuesOwnView(message)) {
      return true;
    }
    return super.handle(header, message);
  }

  /** Returns whether {@code joiner} must wait for its batch, and if so schedules it. */
  private boolean holdBack(Address joiner) {
    MemberId member = JGroupsAddresses.member(joiner).orElse(null);
    long millis =
        member == null || !starved.getAsBoolean()
            ? 0
            : batches.waitMillis(member.node(), System.nanoTime());
    synchronized (heldJoiners) {
      if (millis == 0 && heldJoiners.isEmpty()) {
        return false;
      }
      if (heldJoiners.isEmpty() || millis == 0) {
        var _ = timer.schedule(this::admit, millis, TimeUnit.MILLISECONDS);
      }
      // A joiner that does not fit repeats its request.
      if (heldJoiners.size() < ExpectedHosts.PEERS_MAX) {
        heldJoiners.add(joiner);
      }
      return true;
    }
  }

  private void admit() {
    List<Request> requests;
    synchronized (heldJoiners) {
      requests = heldJoiners.stream().map(joiner -> new Request(Request.JOIN, joiner)).toList();
      heldJoiners.clear();
    }
    if (!requests.isEmpty()) {
      view_handler.add(requests);
    }
  }

  private void compare(Address member, @Nullable ViewId theirs) {
    View current = view;
    if (theirs == null || current == null) {
      return;
    }
    int order = current.getViewId().compareToIDs(theirs);
    boolean known = current.containsMember(member);
    // The leader of a merge may fail after it has sent the view to only one side.
    if (order < 0 && (known || getMergeId() != null)) {
      sendId(member, current);
    } else if (order > 0 && known) {
      // The digest gives the member the sequence number at which a newcomer's multicasts begin.
      var digest = new MutableDigest(current.getMembersRaw()).set(getDigest());
      if (digest.allSet()) {
        down_prot.down(message(member, GmsHeader.VIEW, marshal(current, digest)));
      }
    }
  }

  /**
   * Whether the view in {@code reply} follows from our own, and so may be installed. A member whose
   * view has diverged must return by a merge instead, which makes it settle again.
   */
  private boolean continuesOwnView(Message reply) {
    View current = view;
    Tuple<View, Digest> read =
        readViewAndDigest(reply.getArray(), reply.getOffset(), reply.getLength());
    if (current == null || read == null || read.val1() == null) {
      return false;
    }
    View next = read.val1();
    if (read.val2() == null) {
      // JGroups itself asks the coordinator for a view whose delta does not apply.
      return reply.getSrc().equals(next.getCreator()) && !(next instanceof MergeView);
    }
    return next instanceof MergeView merge
        ? merge.getSubgroups().contains(current) && next.containsMember(reply.getSrc())
        : current.containsMembers(reply.getSrc(), next.getCreator());
  }
}
