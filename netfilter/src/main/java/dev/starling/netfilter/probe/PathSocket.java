package dev.starling.netfilter.probe;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.RawSocket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.MacAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Feeds {@link PathPacket}s into this host's prerouting hook, and watches their copies on all
 * links. It sees every packet of the host, so keep it open only for a test. It needs NET_RAW.
 */
public final class PathSocket implements AutoCloseable {
  private static final int SOCK_DGRAM = 2;
  private static final int ETH_P_ALL = 3;
  private static final int ETH_P_IP = 0x0800;
  private static final int BUFFER_BYTES = 8 << 20;
  private static final int READS_MAX = 16_384;
  private static final int IPV4_TTL = 8;
  private static final int IPV6_TTL = 7;

  private final byte[] seen = new byte[PathPacket.IPV6_BYTES + PathPacket.SEGMENT_BYTES];

  /** A bit for each copy that was seen, by the TCP segment of its probe. */
  private final Map<ByteBuffer, Integer> copies = new HashMap<>();

  private final RawSocket socket;
  private final int number;

  /** Opens a socket for the probes with this sender's token and this sequence number. */
  public PathSocket(long token, int number) throws IOException {
    this.number = number;
    // Without a protocol the socket receives nothing until it is bound.
    socket = new RawSocket(RawSocket.AF_PACKET, SOCK_DGRAM, 0);
    try {
      socket.growReceiveBuffer(BUFFER_BYTES);
      socket.filter(filter((int) (token >> 32)));
      socket.bind(RawSocket.linkAddress(ETH_P_ALL, 0, 0));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private byte[] filter(int mark) {
    return RawSocket.program(
        new int[][] {
          {0x20, 0, 0, PathPacket.IPV4_BYTES + PathPacket.SENDER_TOKEN},
          {0x15, 2, 0, mark},
          {0x20, 0, 0, PathPacket.IPV6_BYTES + PathPacket.SENDER_TOKEN},
          {0x15, 0, 1, mark},
          {0x06, 0, 0, seen.length}, // accept
          {0x06, 0, 0, 0} // drop
        });
  }

  /** Sends a probe into this host's rules, or sends it again. */
  public void send(PathPacket probe) throws IOException {
    send(probe, PathPacket.FIRST_TTL, HostNetwork.LOOPBACK, 0);
  }

  /**
   * Sends the first copy itself. The rules send it by a route, which a VRF or a link-local peer may
   * lack. This socket does not see that copy, and the third still passes this host's rules.
   */
  public void sendFirstCopy(PathPacket probe, int link, MacAddress peer) throws IOException {
    send(probe, PathPacket.FIRST_TTL - 1, link, peer.value());
  }

  private void send(PathPacket probe, int ttl, int link, long mac) throws IOException {
    byte[] packet = probe.encode(number, ttl);
    copies.putIfAbsent(segment(packet), 0);
    int protocol = probe.destination().isIpv6() ? Ethernet.IPV6 : ETH_P_IP;
    socket.send(packet, RawSocket.linkAddress(protocol, link, mac));
  }

  /** Takes in the packets that wait. */
  public void read() {
    for (int reads = 0; reads < READS_MAX && socket.receive(seen) >= 0; reads++) {
      int copy = PathPacket.FIRST_TTL - seen[isIpv6(seen) ? IPV6_TTL : IPV4_TTL];
      if (copy >= 0 && copy < Integer.SIZE) {
        copies.computeIfPresent(segment(seen), (_, before) -> before | 1 << copy);
      }
    }
  }

  /** Whether the probe's first, second or third copy was seen; 0 stands for the probe itself. */
  public boolean hasSeen(PathPacket probe, int copy) {
    return (copies.getOrDefault(segment(probe.encode(number, 0)), 0) & 1 << copy) != 0;
  }

  private static boolean isIpv6(byte[] packet) {
    return packet[0] >> 4 == 6;
  }

  private static ByteBuffer segment(byte[] packet) {
    int header = isIpv6(packet) ? PathPacket.IPV6_BYTES : PathPacket.IPV4_BYTES;
    return ByteBuffer.wrap(packet, header, PathPacket.SEGMENT_BYTES);
  }

  @Override
  public void close() {
    socket.close();
  }
}
