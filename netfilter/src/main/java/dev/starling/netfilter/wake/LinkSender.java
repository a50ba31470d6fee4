package dev.starling.netfilter.wake;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends IP packets straight to their next hop, so that no output chain sees them. */
final class LinkSender implements AutoCloseable {
  private static final short AF_PACKET = 17;
  private static final int SOCK_DGRAM = 2;
  private static final int IPV4 = 0x0800;
  private static final int PATHS_MAX = 4_096;

  private record Path(ServiceIp from, ServiceIp to) {}

  private final NextHops hops = new NextHops();
  private final Map<Path, byte[]> targets = new HashMap<>();
  private @Nullable RawSocket socket;

  /** Whether a packet has taken this way already. */
  boolean knows(ServiceIp from, ServiceIp to) {
    return !targets.isEmpty() && targets.containsKey(new Path(from, to));
  }

  /** Drops the packet if the kernel must resolve the next hop first; the caller repeats it. */
  void send(ServiceIp from, ServiceIp to, byte[] packet) throws IOException {
    var path = new Path(from, to);
    byte[] target = targets.get(path);
    if (target == null) {
      NextHops.NextHop hop = hops.find(from, to);
      if (hop == null) {
        return;
      }
      if (targets.size() == PATHS_MAX) {
        targets.clear();
      }
      target = target(hop, to.isIpv6() ? Ethernet.IPV6 : IPV4);
      targets.put(path, target);
    }
    // Without a protocol the socket receives nothing.
    RawSocket open = socket == null ? new RawSocket(AF_PACKET, SOCK_DGRAM, 0) : socket;
    socket = open;
    open.send(packet, target);
  }

  private static byte[] target(NextHops.NextHop hop, int type) {
    return RawSocket.struct(12 + Math.max(8, hop.address().length))
        .putShort(AF_PACKET)
        .put((byte) (type >> 8))
        .put((byte) type)
        .putInt(hop.link())
        .put(11, (byte) hop.address().length)
        .put(12, hop.address())
        .array();
  }

  @Override
  public void close() {
    hops.close();
    targets.clear();
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }
}
