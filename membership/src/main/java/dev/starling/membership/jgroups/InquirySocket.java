package dev.starling.membership.jgroups;

import dev.starling.membership.diagnose.Diagnoser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A socket on a second port, open only while a peer gets inquiries. A firewall that blocks the
 * cluster port usually passes the replies to this one, which shows the direction of the block. The
 * socket never blocks, and its datagrams to dead hosts do not fill the cluster socket's buffer.
 */
final class InquirySocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InquirySocket.class);

  /** The most datagrams read in a round: more than all its replies, each sent under four keys. */
  private static final int READS_MAX = 256;

  private static final int DATAGRAM_BYTES = 1024;

  private final InetAddress bind;
  private final Gate gate;
  private final ByteBuffer buffer = ByteBuffer.allocate(DATAGRAM_BYTES);
  private @Nullable DatagramChannel channel;

  InquirySocket(InetAddress bind, Gate gate) {
    this.bind = bind;
    this.gate = gate;
  }

  /** Passes the waiting replies to the gate. */
  void receive() {
    DatagramChannel open = channel;
    try {
      for (int i = 0; open != null && i < READS_MAX; i++) {
        if (!(open.receive(buffer.clear()) instanceof InetSocketAddress source)) {
          return;
        }
        gate.openReply(address(source), local(open), buffer.array(), buffer.position());
      }
    } catch (IOException e) {
      LOG.debug("replies to inquiries were not read", e);
      close();
    }
  }

  /** Sends the inquiries and notices of {@code round}; closes the socket if there are none. */
  void send(Diagnoser.Round round, byte[] notice) {
    if (round.inquiries().isEmpty()) {
      close();
      return;
    }
    try {
      DatagramChannel open = open();
      IpAddress local = local(open);
      round
          .inquiries()
          .forEach(
              (peer, inquiry) -> {
                byte[] data = inquiry.encode();
                send(open, peer, gate.seal(local, address(peer), data, 0, data.length));
              });
      round.notices().forEach(peer -> send(open, peer, List.of(notice)));
    } catch (IOException e) {
      LOG.debug("cannot open the socket for inquiries", e);
      close();
    }
  }

  private static void send(DatagramChannel open, InetSocketAddress peer, List<byte[]> datagrams) {
    try {
      for (byte[] datagram : datagrams) {
        open.send(ByteBuffer.wrap(datagram), peer);
      }
    } catch (IOException e) {
      LOG.debug("cannot send an inquiry to {}", peer, e);
    }
  }

  private DatagramChannel open() throws IOException {
    DatagramChannel open = channel;
    if (open == null) {
      open = DatagramChannel.open();
      channel = open;
      open.bind(new InetSocketAddress(bind, 0)).configureBlocking(false);
    }
    return open;
  }

  private IpAddress local(DatagramChannel open) throws IOException {
    return new IpAddress(bind, ((InetSocketAddress) open.getLocalAddress()).getPort());
  }

  private static IpAddress address(InetSocketAddress address) {
    return new IpAddress(address.getAddress(), address.getPort());
  }

  @Override
  public void close() {
    DatagramChannel open = channel;
    channel = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      LOG.debug("the socket for inquiries did not close", e);
    }
  }
}
