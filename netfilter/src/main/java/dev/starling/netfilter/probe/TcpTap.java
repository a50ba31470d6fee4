package dev.starling.netfilter.probe;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.arpndp.wire.Ethernet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Sends and captures {@link TcpFrame}s on all links. It sees each packet of the host, so keep it
 * open only for a test. It needs NET_RAW.
 */
public final class TcpTap implements AutoCloseable {
  /** The bits that the sequence numbers of one round of probes share. */
  public static final int ROUND_BITS = 0xffff_f000;

  private static final short AF_PACKET = 17;
  private static final int SOCK_RAW = 3;
  private static final int ETH_P_ALL = 3;
  private static final int SO_RCVBUF = 8;
  private static final int READS_MAX = 4_096;
  private static final int LOAD_HALF = 0x28;
  private static final int SET_INDEX = 0x01;
  private static final int LOAD_INDEXED_WORD = 0x40;
  private static final int LOAD_INDEXED_HALF = 0x48;
  private static final int LOAD_INDEXED_BYTE = 0x50;
  private static final int AND = 0x54;
  private static final int IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;

  private final byte[] frame = new byte[TcpFrame.BYTES_MAX];
  private final RawSocket socket = new RawSocket(AF_PACKET, SOCK_RAW, 0);

  /**
   * The offsets in {@code test} are those of IPv4, and the index register adds what IPv6 needs. The
   * line after the test drops the frame, and the next one accepts it.
   */
  private TcpTap(List<int[]> test) throws IOException {
    List<int[]> program = new ArrayList<>();
    program.add(new int[] {SET_INDEX, 0, 0, 0});
    program.add(new int[] {LOAD_HALF, 0, 0, Ethernet.HEADER - 2});
    program.add(new int[] {IF_EQUAL, 0, 1, Ethernet.IPV6});
    program.add(new int[] {SET_INDEX, 0, 0, PathPacket.IPV6_BYTES - PathPacket.IPV4_BYTES});
    program.addAll(test);
    program.add(new int[] {RETURN, 0, 0, 0});
    program.add(new int[] {RETURN, 0, 0, frame.length});
    try {
      socket.prefer(RawSocket.SOL_SOCKET, SO_RCVBUF, 4 << 20);
      socket.filter(RawSocket.program(program.toArray(int[][]::new)));
      // Only this protocol sees a packet before an eBPF program can take it.
      socket.bind(address(ETH_P_ALL, 0));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Captures the probes of a round, but not their RSTs, whose sequence numbers are odd. */
  public static TcpTap ofProbes(int round) throws IOException {
    return matching(4, ROUND_BITS | 1, round);
  }

  /** Captures the replies to the probes of a round. */
  public static TcpTap ofReplies(int round) throws IOException {
    return matching(8, ROUND_BITS, round);
  }

  private static TcpTap matching(int offset, int mask, int value) throws IOException {
    return new TcpTap(
        List.of(
            load(LOAD_INDEXED_WORD, offset),
            new int[] {AND, 0, 0, mask},
            new int[] {IF_EQUAL, 1, 0, value}));
  }

  /** Captures the SYNs and SYN-ACKs of these ports, of which there are at most 100. */
  public static TcpTap ofHandshakes(Set<Integer> ports) throws IOException {
    List<int[]> test = new ArrayList<>();
    test.add(load(LOAD_INDEXED_BYTE, 13));
    test.add(new int[] {AND, 0, 0, TcpFrame.SYN});
    int left = 2 * (ports.size() + 1);
    test.add(new int[] {IF_EQUAL, 0, left, TcpFrame.SYN});
    for (int offset : List.of(0, 2)) {
      test.add(load(LOAD_INDEXED_HALF, offset));
      left--;
      for (int port : ports) {
        test.add(new int[] {IF_EQUAL, left--, 0, port});
      }
    }
    return new TcpTap(test);
  }

  private static int[] load(int instruction, int offsetInTcp) {
    return new int[] {instruction, 0, 0, Ethernet.HEADER + PathPacket.IPV4_BYTES + offsetInTcp};
  }

  private static byte[] address(int protocol, int link) {
    return RawSocket.struct(20)
        .putShort(AF_PACKET)
        .put((byte) (protocol >> 8))
        .put((byte) protocol)
        .putInt(link)
        .array();
  }

  /** Sends a frame, with a token unless that is 0. */
  public void send(TcpFrame segment, long token, int link) throws IOException {
    socket.send(
        segment.encode(token),
        address(segment.to().ip().isIpv6() ? Ethernet.IPV6 : TcpFrame.IPV4, link));
  }

  /** Returns the frames that wait. One that crosses a bond or a bridge appears twice. */
  public List<TcpFrame> read() {
    List<TcpFrame> frames = new ArrayList<>();
    int length = 0;
    for (int reads = 0; reads < READS_MAX && length >= 0; reads++) {
      length = socket.receive(frame);
      TcpFrame parsed = TcpFrame.parse(frame, length);
      if (parsed != null) {
        frames.add(parsed);
      }
    }
    return frames;
  }

  @Override
  public void close() {
    socket.close();
  }
}
