package dev.starling.membership.jgroups;

import dev.starling.membership.jgroups.peers.SerialQueue;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.GMS.GmsHeader;
import org.jgroups.util.MaxOneThreadPerSender;

/**
 * Uses the receiving thread for the messages whose handling never blocks: the detector's signals,
 * hellos, discovery and acknowledgements. A busy pool then cannot delay them. They also create no
 * pool thread, which is slow on a starved node because the receiver waits until the new thread has
 * run.
 *
 * <p>The speakers' own messages come in bursts from all members, so they share one pool thread. The
 * membership protocol's requests may block, and get a thread each. Messages of a speaker with a
 * wrong name are dropped.
 */
final class InlineSignals extends MaxOneThreadPerSender {
  /** Several messages of each member. The sender retransmits one that does not fit. */
  private static final int WAITING_MAX = 2_048;

  private static final short VIEWS = ClassConfigurator.getProtocolId(GMS.class);
  private static final short FRAGMENTS = ClassConfigurator.getProtocolId(FRAG4.class);

  private final Predicate<Address> misnamed;
  private final SerialQueue<Message> waiting =
      new SerialQueue<>(WAITING_MAX, task -> tp.getThreadPool().execute(task), this::deliver);

  InlineSignals(Predicate<Address> misnamed) {
    this.misnamed = misnamed;
  }

  @Override
  public boolean process(Message message, boolean outOfBand) {
    Address source = message.getSrc();
    if (source != null && misnamed.test(source)) {
      return true;
    }
    if (neverBlocks(message)) {
      deliver(message);
      return true;
    }
    boolean shares = outOfBand && !mayAwaitPeers(message);
    return shares ? waiting.offer(message) : super.process(message, outOfBand);
  }

  private void deliver(Message message) {
    tp.passMessageUp(
        message,
        /* perform_cluster_name_matching= */ true,
        message.getDest() == null,
        /* discard_own_mcast= */ true);
  }

  private static boolean mayAwaitPeers(Message message) {
    GmsHeader header = message.getHeader(VIEWS);
    return header == null
        ? message.getHeader(FRAGMENTS) != null
        : header.getType() != GmsHeader.VIEW_ACK && header.getType() != GmsHeader.GET_CURRENT_VIEW;
  }

  /** Whether handling {@code message} cannot block. Reliable data can: it may install a view. */
  private static boolean neverBlocks(Message message) {
    return message.getHeader(WireIds.DETECTOR) != null
        || message.getHeader(WireIds.HELLO) != null
        || message.getHeader(WireIds.DISCOVERY) != null
        || Retransmission.isControl(message);
  }
}
