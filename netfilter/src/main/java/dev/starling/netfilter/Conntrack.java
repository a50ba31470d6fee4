package dev.starling.netfilter;

import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The TCP connections that the kernel tracks. It needs NET_ADMIN, and a rule that turns tracking
 * on. For one thread; the socket opens at the first use.
 */
public final class Conntrack implements AutoCloseable {
  private static final int CT_GET = 0x101;
  private static final int CT_DELETE = 0x102;
  private static final int CTA_TUPLE_ORIG = 1;
  private static final int CTA_STATUS = 3;
  private static final int CTA_PROTOINFO = 4;
  private static final int CTA_ID = 12;
  private static final int CTA_ZONE = 18;
  private static final int CTA_FILTER = 25;
  private static final int CTA_TUPLE_IP = 1;
  private static final int CTA_TUPLE_PROTO = 2;
  private static final int CTA_IP_V4_SRC = 1;
  private static final int CTA_IP_V4_DST = 2;
  private static final int CTA_IP_V6_SRC = 3;
  private static final int CTA_IP_V6_DST = 4;
  private static final int CTA_PROTO_NUM = 1;
  private static final int CTA_PROTO_SRC_PORT = 2;
  private static final int CTA_PROTO_DST_PORT = 3;
  private static final int CTA_PROTOINFO_TCP = 1;
  private static final int CTA_PROTOINFO_TCP_STATE = 1;
  private static final int CTA_FILTER_ORIG_FLAGS = 1;
  private static final int FILTER_IP_DST = 0x2;
  private static final int FILTER_PROTO_NUM = 0x8;
  private static final int IPS_SEEN_REPLY = 0x2;
  private static final byte TCP = 6;
  private static final int DELETIONS_MAX = 65_536;
  private static final int DELETIONS_PER_TURN = 256;
  private static final List<State> STATES = List.of(State.values());

  /** The states of conntrack, in the kernel's order. */
  public enum State {
    NONE,
    SYN_SENT,
    SYN_RECV,
    ESTABLISHED,
    FIN_WAIT,
    CLOSE_WAIT,
    LAST_ACK,
    TIME_WAIT,
    CLOSE;

    /** A half-closed connection can still carry data. */
    boolean isOpen() {
      return compareTo(SYN_RECV) >= 0 && compareTo(CLOSE_WAIT) <= 0;
    }
  }

  /** A connection as its client sees it, before any NAT on this host. */
  public record Connection(
      ServiceIp client, int clientPort, ServiceIp service, int servicePort, State state) {}

  interface Visitor {
    boolean visit(Connection connection, Reply entry) throws IOException;
  }

  private final Nfnetlink netlink = new Nfnetlink();

  /**
   * Passes on each open connection to one of {@code ips}, until the visitor returns false. The
   * kernel walks its whole table, and may repeat an entry.
   *
   * @return whether the list was complete
   */
  public boolean forEachOpen(Set<ServiceIp> ips, Predicate<Connection> visitor) throws IOException {
    return dump(
        ips,
        State::isOpen,
        (connection, entry) ->
            (entry.number(entry.find(CTA_STATUS)) & IPS_SEEN_REPLY) == 0
                || visitor.test(connection));
  }

  /** Deletes the entries of closed connections, which would capture a client's reused port. */
  @SuppressWarnings("ThreadPriorityCheck")
  public void deleteClosed(Set<ServiceIp> ips) throws IOException {
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Closed(boolean ipv6, byte[] tuple, int zone, int id) {}
    List<Closed> closed = new ArrayList<>();
    dump(
        ips,
        state -> state == State.TIME_WAIT || state == State.CLOSE,
        (connection, entry) -> {
          closed.add(
              new Closed(
                  connection.service.isIpv6(),
                  entry.bytes(entry.find(CTA_TUPLE_ORIG)),
                  entry.number(entry.find(CTA_ZONE)),
                  entry.number(entry.find(CTA_ID))));
          return closed.size() < DELETIONS_MAX;
        });
    int deleted = 0;
    for (Closed each : closed) {
      if (++deleted % DELETIONS_PER_TURN == 0) {
        // With real-time priority, this loop would keep the heartbeats off its core.
        Thread.yield();
      }
      // The ID spares a new connection with the same ports.
      Request request = new Request().message(CT_DELETE, 0, Request.family(each.ipv6));
      request.bytes(CTA_TUPLE_ORIG, each.tuple).u32(CTA_ID, each.id);
      netlink.ifPresent(each.zone == 0 ? request : request.u16(CTA_ZONE, each.zone), _ -> true);
    }
  }

  private boolean dump(Set<ServiceIp> ips, Predicate<State> states, Visitor visitor)
      throws IOException {
    for (boolean ipv6 : List.of(false, true)) {
      Set<ServiceIp> family =
          ips.stream().filter(ip -> ip.isIpv6() == ipv6).collect(Collectors.toSet());
      if (!family.isEmpty()
          && !netlink.exchange(request(ipv6, family), reader(ipv6, family, states, visitor))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Kernels before 5.8 ignore the filter. It takes one address, and some kernels invert it for
   * IPv6.
   */
  private static Request request(boolean ipv6, Set<ServiceIp> ips) {
    Request out = new Request().message(CT_GET, Request.DUMP, Request.family(ipv6));
    out.nest(CTA_TUPLE_ORIG).nest(CTA_TUPLE_PROTO).bytes(CTA_PROTO_NUM, TCP).end();
    int flags = FILTER_PROTO_NUM;
    if (!ipv6 && ips.size() == 1) {
      flags |= FILTER_IP_DST;
      out.nest(CTA_TUPLE_IP)
          .bytes(CTA_IP_V4_DST, ips.iterator().next().address().getAddress())
          .end();
    }
    return out.end().nest(CTA_FILTER).bytes(CTA_FILTER_ORIG_FLAGS, Request.hostOrder(flags)).end();
  }

  static Reply.Reader reader(
      boolean ipv6, Set<ServiceIp> ips, Predicate<State> states, Visitor visitor) {
    // The last four bytes reject a foreign entry without an allocation.
    int[] suffixes =
        ips.stream()
            .mapToInt(ip -> ByteBuffer.wrap(ip.address().getAddress()).getInt(ipv6 ? 12 : 0))
            .sorted()
            .toArray();
    return entry -> {
      int tuple = entry.find(CTA_TUPLE_ORIG);
      int addresses = entry.find(tuple, CTA_TUPLE_IP);
      int service = entry.find(addresses, ipv6 ? CTA_IP_V6_DST : CTA_IP_V4_DST);
      if (Arrays.binarySearch(suffixes, entry.number(service)) < 0) {
        return true;
      }
      int tcp = entry.find(entry.find(CTA_PROTOINFO), CTA_PROTOINFO_TCP);
      int state = entry.number(entry.find(tcp, CTA_PROTOINFO_TCP_STATE)) & 0xff;
      if (state >= STATES.size() || !states.test(STATES.get(state))) {
        return true;
      }
      int ports = entry.find(tuple, CTA_TUPLE_PROTO);
      var connection =
          new Connection(
              entry.address(entry.find(addresses, ipv6 ? CTA_IP_V6_SRC : CTA_IP_V4_SRC)),
              entry.number(entry.find(ports, CTA_PROTO_SRC_PORT)) & 0xffff,
              entry.address(service),
              entry.number(entry.find(ports, CTA_PROTO_DST_PORT)) & 0xffff,
              STATES.get(state));
      return !ips.contains(connection.service)
          || connection.client.isIpv6() != ipv6
          || visitor.visit(connection, entry);
    };
  }

  @Override
  public void close() {
    netlink.close();
  }
}
