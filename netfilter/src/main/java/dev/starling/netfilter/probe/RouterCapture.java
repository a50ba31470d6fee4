package dev.starling.netfilter.probe;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.math.BigInteger;

/** Notices whether a router sends a packet for an IP to this host. It needs NET_RAW. */
public final class RouterCapture implements AutoCloseable {
  private static final short AF_PACKET = 17;
  private static final int SOCK_RAW = 3;
  private static final int SKF_AD_PKTTYPE = -0x1000 + 4;
  private static final int SO_RCVBUF = 8;
  private static final int ETH_P_ALL = 3;
  private static final int LOAD_WORD = 0x20;
  private static final int IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;

  private final RawSocket socket = new RawSocket(AF_PACKET, SOCK_RAW, 0);

  /** A router with a virtual MAC address sends from another, so its IP address counts too. */
  public RouterCapture(int link, ServiceIp ip, ServiceIp router, MacAddress mac)
      throws IOException {
    // The last four bytes of each address are enough to tell it from its neighbours.
    int source = Ethernet.HEADER + (ip.isIpv6() ? 20 : 12);
    int destination = Ethernet.HEADER + (ip.isIpv6() ? 36 : 16);
    int[][] program = {
      {LOAD_WORD, 0, 0, SKF_AD_PKTTYPE},
      {IF_EQUAL, 0, 7, 0},
      {LOAD_WORD, 0, 0, destination},
      {IF_EQUAL, 0, 5, suffix(ip)},
      {LOAD_WORD, 0, 0, source},
      {IF_EQUAL, 2, 0, suffix(router)},
      {LOAD_WORD, 0, 0, Ethernet.SOURCE + 2},
      {IF_EQUAL, 0, 1, (int) mac.value()},
      {RETURN, 0, 0, 1},
      {RETURN, 0, 0, 0}
    };
    try {
      socket.filter(RawSocket.program(program));
      socket.prefer(RawSocket.SOL_SOCKET, SO_RCVBUF, 0);
      // Only this protocol sees a packet before an eBPF program can take it.
      socket.bind(
          RawSocket.struct(20)
              .putShort(AF_PACKET)
              .put((byte) 0)
              .put((byte) ETH_P_ALL)
              .putInt(link)
              .array());
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static int suffix(ServiceIp ip) {
    return new BigInteger(ip.address().getAddress()).intValue();
  }

  public boolean hasPacket() {
    return socket.receive(new byte[1]) >= 0;
  }

  @Override
  public void close() {
    socket.close();
  }
}
