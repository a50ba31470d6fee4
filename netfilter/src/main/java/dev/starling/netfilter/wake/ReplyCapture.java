package dev.starling.netfilter.wake;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Captures clients' replies to tickles on all links, before any firewall or NAT. */
public final class ReplyCapture implements AutoCloseable {
  private static final short AF_PACKET = 17;
  private static final int SOCK_DGRAM = 2;
  private static final byte ETH_P_ALL = 3;
  private static final int SOL_PACKET = 263;
  private static final int PACKET_STATISTICS = 6;
  private static final int PACKET_IGNORE_OUTGOING = 23;
  private static final int BUFFER_BYTES = 8 << 20;
  private static final int READS_MAX = 1_024;

  private final RawSocket socket;
  private final byte[] packet = new byte[ReplyFilter.HEADER_BYTES_MAX];

  /** Starts to capture. Some segments of other flows pass the filter too. */
  public ReplyCapture(Set<ServiceIp> ips, Stream<byte[]> flows) throws IOException {
    // Without a protocol the socket receives nothing until it is bound.
    socket = new RawSocket(AF_PACKET, SOCK_DGRAM, 0);
    try {
      socket.growReceiveBuffer(BUFFER_BYTES);
      socket.prefer(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1);
      socket.filter(ReplyFilter.of(ips, flows.mapToInt(Segments::clientPort)));
      socket.bind(RawSocket.struct(20).putShort(AF_PACKET).put(3, ETH_P_ALL).array());
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Returns the oldest segments that wait. */
  public List<Segments.Received> read() {
    List<Segments.Received> segments = new ArrayList<>();
    for (int reads = 0, length = 0; reads < READS_MAX && length >= 0; reads++) {
      length = socket.receive(packet);
      Segments.Received segment = Segments.parse(packet, length);
      if (segment != null) {
        segments.add(segment);
      }
    }
    return segments;
  }

  /** Whether the kernel may have dropped a segment since the last call. */
  public boolean hasOverflowed() {
    try {
      return socket.option(SOL_PACKET, PACKET_STATISTICS, 2)[1] != 0;
    } catch (IOException _) {
      return true;
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
