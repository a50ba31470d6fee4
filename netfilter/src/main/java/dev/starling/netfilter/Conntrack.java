package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkRefusedException;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The host's TCP connections: those that the kernel tracks, and the sockets that it does not. It
 * needs NET_ADMIN, and a rule that turns tracking on. For one thread; the socket opens at the first
 * use.
 */
public final class Conntrack implements AutoCloseable {
  private static final int CT_NEW = 0x100;
  private static final int CT_GET = 0x101;
  private static final int CT_DELETE = 0x102;
  private static final int CTA_TUPLE_ORIG = 1;
  private static final int CTA_TUPLE_REPLY = 2;
  private static final int CTA_STATUS = 3;
  private static final int CTA_PROTOINFO = 4;
  private static final int CTA_TIMEOUT = 7;
  private static final int CTA_MARK = 8;
  private static final int CTA_ID = 12;
  private static final int CTA_MARK_MASK = 21;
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
  private static final int CTA_PROTOINFO_TCP_FLAGS_ORIGINAL = 4;
  private static final int CTA_PROTOINFO_TCP_FLAGS_REPLY = 5;
  private static final int CTA_FILTER_ORIG_FLAGS = 1;
  private static final int FILTER_IP_DST = 0x2;
  private static final int FILTER_PROTO_NUM = 0x8;
  private static final int IPS_SEEN_REPLY = 0x2;
  private static final int IPS_ASSURED = 0x4;
  private static final int IPS_CONFIRMED = 0x8;
  private static final int IPS_DST_NAT = 0x20;
  private static final byte TCP_ESTABLISHED = 3;
  private static final byte BE_LIBERAL = 0x8;
  private static final byte TCP = 6;

  /** The kernel's default for an established connection. */
  private static final int ADOPTED_SECONDS = 5 * 24 * 3_600;

  /** The bits that are inverted in the mark of an entry that is about to be deleted. */
  private static final int DOOMED = 0x7fed_0000;

  private static final int CHANGES_MAX = 65_536;
  private static final int ROUNDS_MAX = 16;
  private static final int CHANGES_PER_TURN = 256;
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

    boolean isClosed() {
      return this == TIME_WAIT || this == CLOSE;
    }

    /** A half-closed connection can still carry data. */
    boolean isOpen() {
      return compareTo(SYN_RECV) >= 0 && compareTo(CLOSE_WAIT) <= 0;
    }
  }

  /** A connection as its client sees it, before any NAT on this host. */
  public record Connection(
      ServiceIp client, int clientPort, ServiceIp service, int servicePort, State state) {}

  interface Visitor {
    boolean visit(Connection connection, NetlinkReplyReader entry) throws IOException;
  }

  /**
   * Names an entry in a request. A later entry with the same ports often has the same ID, which is
   * a hash of them and of its place in memory.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Key(boolean ipv6, int direction, byte[] tuple, int zone, int id) {
    static Key of(Connection connection, NetlinkReplyReader entry) throws IOException {
      return of(connection, entry, CTA_TUPLE_ORIG);
    }

    static Key of(Connection connection, NetlinkReplyReader entry, int direction)
        throws IOException {
      return new Key(
          connection.service.isIpv6(),
          direction,
          entry.bytes(entry.find(direction)),
          entry.number(entry.find(CTA_ZONE)),
          entry.number(entry.find(CTA_ID)));
    }

    NetlinkRequestWriter request(int type) {
      NetlinkRequestWriter out =
          new NetlinkRequestWriter().message(type, 0, NetlinkRequestWriter.family(ipv6));
      out.bytes(direction, tuple).u32(CTA_ID, id);
      return zone == 0 ? out : out.u16(CTA_ZONE, zone);
    }
  }

  private final NetlinkChannel netlink = NetlinkChannel.netfilter();
  private final TcpSockets sockets = new TcpSockets();

  /**
   * Passes on each open connection to one of {@code ips}, until the visitor returns false. The
   * kernel walks its whole table, and may repeat an entry.
   *
   * @return whether the list was complete
   */
  public boolean forEachOpen(Set<ServiceIp> ips, Predicate<Connection> visitor) throws IOException {
    return forEachOpen(ips, Set.of(), visitor);
  }

  /**
   * The same, but a connection to one of the host's own addresses {@code local} needs a socket or a
   * translation. Conntrack remembers a connection for days if it has not seen its end.
   */
  public boolean forEachOpen(
      Set<ServiceIp> ips, Set<ServiceIp> local, Predicate<Connection> visitor) throws IOException {
    var seen = new SeenFlows();
    Set<ServiceIp> bySocket = local.isEmpty() || sockets.isAvailable() ? local : Set.of();
    Visitor tracked =
        (connection, entry) -> {
          // An adopted entry that no packet has assured may have outlived its socket.
          int proof = connection.state == State.ESTABLISHED ? IPS_ASSURED : IPS_SEEN_REPLY;
          if ((entry.number(entry.find(CTA_STATUS)) & proof) == 0) {
            return true;
          }
          if (connection.state == State.ESTABLISHED
              && bySocket.contains(connection.service)
              && !isTranslated(connection, entry)) {
            return true;
          }
          // After a redirect, the socket has the addresses of the reply.
          seen.add(entry, entry.find(CTA_TUPLE_REPLY), connection.service.isIpv6());
          return visitor.test(connection);
        };
    return dump(ips, State::isOpen, tracked)
        && sockets.forEach(ips, it -> seen.contains(it) || visitServer(it, ips, visitor));
  }

  private static boolean isTranslated(Connection it, NetlinkReplyReader entry) throws IOException {
    Connection reply =
        connection(entry, entry.find(CTA_TUPLE_REPLY), it.service.isIpv6(), it.state);
    // The source of a reply stands in the place of the client.
    return !reply.client.equals(it.service)
        || reply.clientPort != it.servicePort
        || !reply.service.equals(it.client)
        || reply.servicePort != it.clientPort;
  }

  /** Like {@link #forEachOpen}, but only for the connections that a socket of this host serves. */
  public boolean forEachSocket(Set<ServiceIp> ips, Predicate<Connection> visitor)
      throws IOException {
    return sockets.forEach(ips, it -> visitServer(it, ips, visitor));
  }

  private static boolean visitServer(
      TcpSockets.Socket socket, Set<ServiceIp> ips, Predicate<Connection> visitor) {
    return !serves(socket, ips) || visitor.test(ofSocket(socket, ips));
  }

  /** If both ends have the same address, the server is taken to have the lower port. */
  private static boolean serves(TcpSockets.Socket it, Set<ServiceIp> ips) {
    return ips.contains(it.local())
        && (!it.local().equals(it.remote()) || it.localPort() < it.remotePort());
  }

  private static Connection ofSocket(TcpSockets.Socket it, Set<ServiceIp> ips) {
    State state = State.ESTABLISHED;
    return serves(it, ips)
        ? new Connection(it.remote(), it.remotePort(), it.local(), it.localPort(), state)
        : new Connection(it.local(), it.localPort(), it.remote(), it.remotePort(), state);
  }

  /**
   * Makes sure that conntrack recognises the packets of this host's connections to {@code ips}. It
   * adds the entries that are missing, as for a connection that has been idle since before tracking
   * began.
   */
  public void adopt(Set<ServiceIp> ips) throws IOException {
    var seen = new SeenFlows();
    List<Key> strict = new ArrayList<>();
    boolean loose = ConntrackSettings.isLoose();
    dump(
        ips,
        State::isOpen,
        (connection, entry) -> {
          if ((entry.number(entry.find(CTA_STATUS)) & IPS_SEEN_REPLY) != 0) {
            seen.add(entry, entry.find(CTA_TUPLE_ORIG), connection.service.isIpv6());
          }
          if (!loose && strict.size() < CHANGES_MAX && !isLiberal(entry)) {
            strict.add(Key.of(connection, entry));
          }
          return true;
        });
    // Under a notrack rule the entries stay unused, and must not fill the table.
    long room = Math.min(CHANGES_MAX, ConntrackSettings.spareEntries());
    List<Connection> missing = new ArrayList<>();
    sockets.forEach(
        ips, it -> missing.size() < room && (seen.contains(it) || missing.add(ofSocket(it, ips))));
    forEach(missing, this::establish);
    // Without tcp_loose the rules cannot tell a late segment from an unknown connection's.
    change(strict, key -> liberal(tcpInfo(key.request(CT_NEW))));
  }

  private static boolean isLiberal(NetlinkReplyReader entry) throws IOException {
    int tcp = entry.find(entry.find(CTA_PROTOINFO), CTA_PROTOINFO_TCP);
    return (entry.number(entry.find(tcp, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL)) >> 8 & BE_LIBERAL) != 0;
  }

  /** A client's bare ACK leaves an entry without a reply, whose packets still count as unknown. */
  private void establish(Connection it) throws IOException {
    // The kernel refuses this status for an assured entry, which needs no change.
    if (netlink.attempt(established(it, NetlinkRequestWriter.EXCLUSIVE), _ -> true) != 0
        && netlink.attempt(replied(it, 0), _ -> true) != NetlinkException.EBUSY) {
      netlink.ifPresent(established(it, 0), _ -> true);
    }
  }

  private static NetlinkRequestWriter established(Connection it, int flags) {
    NetlinkRequestWriter out =
        replied(it, NetlinkRequestWriter.CREATE | flags).u32(CTA_TIMEOUT, ADOPTED_SECONDS);
    return liberal(tcpInfo(out).bytes(CTA_PROTOINFO_TCP_STATE, TCP_ESTABLISHED));
  }

  private static NetlinkRequestWriter replied(Connection it, int flags) {
    NetlinkRequestWriter out =
        new NetlinkRequestWriter()
            .message(CT_NEW, flags, NetlinkRequestWriter.family(it.service.isIpv6()));
    tuple(out.nest(CTA_TUPLE_ORIG), it.client, it.clientPort, it.service, it.servicePort).end();
    tuple(out.nest(CTA_TUPLE_REPLY), it.service, it.servicePort, it.client, it.clientPort).end();
    return out.u32(CTA_STATUS, IPS_CONFIRMED | IPS_SEEN_REPLY);
  }

  private static NetlinkRequestWriter tuple(
      NetlinkRequestWriter out, ServiceIp from, int fromPort, ServiceIp to, int port) {
    out.nest(CTA_TUPLE_IP);
    out.bytes(from.isIpv6() ? CTA_IP_V6_SRC : CTA_IP_V4_SRC, from.address().getAddress());
    out.bytes(to.isIpv6() ? CTA_IP_V6_DST : CTA_IP_V4_DST, to.address().getAddress()).end();
    out.nest(CTA_TUPLE_PROTO).bytes(CTA_PROTO_NUM, TCP);
    return out.u16(CTA_PROTO_SRC_PORT, fromPort).u16(CTA_PROTO_DST_PORT, port).end();
  }

  private static NetlinkRequestWriter tcpInfo(NetlinkRequestWriter out) {
    return out.nest(CTA_PROTOINFO).nest(CTA_PROTOINFO_TCP);
  }

  /** Completes a {@link #tcpInfo}: conntrack then leaves the check of the window to the socket. */
  private static NetlinkRequestWriter liberal(NetlinkRequestWriter out) {
    out.bytes(CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, BE_LIBERAL, BE_LIBERAL);
    return out.bytes(CTA_PROTOINFO_TCP_FLAGS_REPLY, BE_LIBERAL, BE_LIBERAL).end().end();
  }

  /**
   * Deletes the entries of closed connections, which would capture a client's reused port. A new
   * connection may replace an entry at any time. So each entry is marked and read again, and then
   * the kernel deletes those with the mark, which a new one lacks.
   */
  public void deleteClosed(Set<ServiceIp> ips) throws IOException {
    List<Key> closed = new ArrayList<>();
    dump(
        ips,
        State::isClosed,
        (connection, entry) ->
            closed.add(Key.of(connection, entry)) && closed.size() < CHANGES_MAX);
    Set<Integer> marks = new HashSet<>();
    forEach(closed, key -> doom(key, marks));
    for (int mark : marks) {
      netlink.send(
          new NetlinkRequestWriter()
              .message(CT_DELETE, 0, 0)
              .u32(CTA_MARK, mark)
              .u32(CTA_MARK_MASK, -1));
    }
  }

  private void doom(Key key, Set<Integer> marks) throws IOException {
    // With an empty mask, the kernel inverts the bits.
    NetlinkRequestWriter invert = key.request(CT_NEW).u32(CTA_MARK, DOOMED).u32(CTA_MARK_MASK, 0);
    boolean[] spared = {false};
    NetlinkReplyReader.Reader judge =
        entry -> {
          int mark = entry.number(entry.find(CTA_MARK));
          if (Integer.bitCount(mark ^ DOOMED) < Integer.bitCount(mark)) {
            // Each further mark costs a walk of the whole table.
            spared[0] =
                !stateOf(entry).isClosed()
                    || !(marks.contains(mark) || (marks.size() < ROUNDS_MAX && marks.add(mark)));
          }
          return true;
        };
    if (netlink.ifPresent(invert, _ -> true)
        && netlink.ifPresent(key.request(CT_GET), judge)
        && spared[0]) {
      netlink.ifPresent(invert, _ -> true);
    }
  }

  /**
   * Deletes the entries of unanswered SYNs without a DNAT, so that the next SYN meets the rules
   * again.
   */
  public void deleteUntranslated(Set<ServiceIp> ips) throws IOException {
    List<Key> keys = new ArrayList<>();
    dump(
        ips,
        State.SYN_SENT::equals,
        (connection, entry) -> {
          if ((entry.number(entry.find(CTA_STATUS)) & IPS_DST_NAT) == 0) {
            // The reply's tuple cannot fit a later entry with a DNAT.
            keys.add(Key.of(connection, entry, CTA_TUPLE_REPLY));
          }
          return keys.size() < CHANGES_MAX;
        });
    change(keys, key -> key.request(CT_DELETE));
  }

  /**
   * Deletes the entries that a DNAT leads to one of the {@code endpoints}, so that their next
   * packet gets a new DNAT. Of the open TCP connections it deletes, and returns, those that {@code
   * ends} accepts.
   */
  public List<Connection> deleteLeadingTo(Set<ServiceIp> endpoints, Predicate<Connection> ends)
      throws IOException {
    List<Connection> ended = new ArrayList<>();
    Predicate<Connection> noting =
        it -> ends.test(it) && (ended.size() >= CHANGES_MAX || ended.add(it));
    for (int round = 0, count = CHANGES_MAX; count >= CHANGES_MAX && round < ROUNDS_MAX; round++) {
      List<Key> keys = leadingTo(endpoints, noting);
      change(keys, key -> key.request(CT_DELETE));
      count = keys.size();
    }
    return ended;
  }

  private List<Key> leadingTo(Set<ServiceIp> endpoints, Predicate<Connection> ends)
      throws IOException {
    int[] suffixes = suffixes(endpoints);
    List<Key> keys = new ArrayList<>();
    for (boolean ipv6 : endpoints.stream().map(ServiceIp::isIpv6).distinct().toList()) {
      NetlinkReplyReader.Reader reader =
          entry -> {
            int reply = entry.find(entry.find(CTA_TUPLE_REPLY), CTA_TUPLE_IP);
            int endpoint = entry.find(reply, ipv6 ? CTA_IP_V6_SRC : CTA_IP_V4_SRC);
            if (Arrays.binarySearch(suffixes, entry.number(endpoint)) < 0
                || (entry.number(entry.find(CTA_STATUS)) & IPS_DST_NAT) == 0
                // A new SYN replaces such an entry, which keeps its masqueraded port reserved.
                || stateOf(entry) == State.TIME_WAIT
                || !endpoints.contains(ServiceIp.ofBytes(entry.address(endpoint)))) {
              return true;
            }
            Connection flow = connection(entry, entry.find(CTA_TUPLE_ORIG), ipv6, stateOf(entry));
            int ports = entry.find(entry.find(CTA_TUPLE_ORIG), CTA_TUPLE_PROTO);
            int protocol = entry.number(entry.find(ports, CTA_PROTO_NUM));
            if (flow.state.isOpen() ? ends.test(flow) : protocol == TCP || protocol == Rule.UDP) {
              // The reply names the endpoint, so the key cannot fit a flow that was drawn again.
              keys.add(Key.of(flow, entry, CTA_TUPLE_REPLY));
            }
            return keys.size() < CHANGES_MAX;
          };
      netlink.exchange(
          new NetlinkRequestWriter()
              .message(CT_GET, NetlinkRequestWriter.DUMP, NetlinkRequestWriter.family(ipv6)),
          reader);
    }
    return keys;
  }

  /** Returns {@link State#NONE} for a state that is not known, and for another protocol. */
  private static State stateOf(NetlinkReplyReader entry) throws IOException {
    int tcp = entry.find(entry.find(CTA_PROTOINFO), CTA_PROTOINFO_TCP);
    int state = entry.number(entry.find(tcp, CTA_PROTOINFO_TCP_STATE)) & 0xff;
    return state < STATES.size() ? STATES.get(state) : State.NONE;
  }

  private <T> void change(List<T> entries, Function<T, NetlinkRequestWriter> request)
      throws IOException {
    forEach(entries, each -> netlink.ifPresent(request.apply(each), _ -> true));
  }

  private interface Change<T> {
    void apply(T entry) throws IOException;
  }

  /** Passes over the entries that have come or gone since they were listed. */
  @SuppressWarnings("ThreadPriorityCheck")
  private static <T> void forEach(List<T> entries, Change<T> change) throws IOException {
    int changed = 0;
    for (T each : entries) {
      if (++changed % CHANGES_PER_TURN == 0) {
        // With real-time priority, this loop would keep the heartbeats off its core.
        Thread.yield();
      }
      try {
        change.apply(each);
      } catch (NetlinkRefusedException e) {
        if (e.errno != NetlinkException.EEXIST && e.errno != NetlinkException.EBUSY) {
          throw e;
        }
      }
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
  private static NetlinkRequestWriter request(boolean ipv6, Set<ServiceIp> ips) {
    NetlinkRequestWriter out =
        new NetlinkRequestWriter()
            .message(CT_GET, NetlinkRequestWriter.DUMP, NetlinkRequestWriter.family(ipv6));
    out.nest(CTA_TUPLE_ORIG).nest(CTA_TUPLE_PROTO).bytes(CTA_PROTO_NUM, TCP).end();
    int flags = FILTER_PROTO_NUM;
    if (!ipv6 && ips.size() == 1) {
      flags |= FILTER_IP_DST;
      out.nest(CTA_TUPLE_IP)
          .bytes(CTA_IP_V4_DST, ips.iterator().next().address().getAddress())
          .end();
    }
    return out.end()
        .nest(CTA_FILTER)
        .bytes(CTA_FILTER_ORIG_FLAGS, NetlinkRequestWriter.hostOrder(flags))
        .end();
  }

  static NetlinkReplyReader.Reader reader(
      boolean ipv6, Set<ServiceIp> ips, Predicate<State> states, Visitor visitor) {
    int[] suffixes = suffixes(ips);
    return entry -> {
      int tuple = entry.find(CTA_TUPLE_ORIG);
      int addresses = entry.find(tuple, CTA_TUPLE_IP);
      int service = entry.find(addresses, ipv6 ? CTA_IP_V6_DST : CTA_IP_V4_DST);
      if (Arrays.binarySearch(suffixes, entry.number(service)) < 0) {
        return true;
      }
      State state = stateOf(entry);
      if (!states.test(state)) {
        return true;
      }
      Connection connection = connection(entry, tuple, ipv6, state);
      return !ips.contains(connection.service)
          || connection.client.isIpv6() != ipv6
          || visitor.visit(connection, entry);
    };
  }

  static Connection connection(NetlinkReplyReader entry, int tuple, boolean ipv6, State state)
      throws IOException {
    int addresses = entry.find(tuple, CTA_TUPLE_IP);
    int ports = entry.find(tuple, CTA_TUPLE_PROTO);
    return new Connection(
        ServiceIp.ofBytes(
            entry.address(entry.find(addresses, ipv6 ? CTA_IP_V6_SRC : CTA_IP_V4_SRC))),
        entry.number(entry.find(ports, CTA_PROTO_SRC_PORT)) & 0xffff,
        ServiceIp.ofBytes(
            entry.address(entry.find(addresses, ipv6 ? CTA_IP_V6_DST : CTA_IP_V4_DST))),
        entry.number(entry.find(ports, CTA_PROTO_DST_PORT)) & 0xffff,
        state);
  }

  /** Returns each IP's last four bytes, sorted. They reject an entry without an allocation. */
  static int[] suffixes(Set<ServiceIp> ips) {
    return ips.stream()
        .mapToInt(ip -> ByteBuffer.wrap(ip.address().getAddress()).getInt(ip.isIpv6() ? 12 : 0))
        .sorted()
        .toArray();
  }

  @Override
  public void close() {
    netlink.close();
    sockets.close();
  }
}
