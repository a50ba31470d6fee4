package dev.starling.netfilter.wake;

import static dev.starling.arpndp.netlink.NetlinkReplyReader.BODY;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.netlink.NetlinkSocket;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Asks the kernel's routes and neighbours where a packet would go. For one thread. */
public final class NextHops implements AutoCloseable {
  private static final int RTM_NEWROUTE = 24;
  private static final int RTM_DELROUTE = 25;
  private static final int RTM_GETROUTE = 26;
  private static final int RTM_NEWNEIGH = 28;
  private static final int RTM_GETNEIGH = 30;
  private static final int DESTINATION = 1;
  private static final int SOURCE = 2;
  private static final int NDA_LLADDR = 2;
  private static final int RTA_OIF = 4;
  private static final int RTA_GATEWAY = 5;
  private static final int RTA_PRIORITY = 6;
  private static final int RTA_VIA = 18;
  private static final int RTA_EXPIRES = 23;
  private static final byte RT_TABLE_MAIN = (byte) 254;
  private static final byte RTN_LOCAL = 2;
  private static final byte RTN_THROW = 9;
  private static final byte NTF_USE = 1;
  private static final int NUD_INCOMPLETE = 0x01;
  private static final int NUD_STALE = 0x04;

  /** NUD_REACHABLE, NUD_NOARP and NUD_PERMANENT. */
  private static final int NUD_CONNECTED = 0xc2;

  /** The size of the struct of a route, and of a neighbour. */
  private static final int ENTRY_BYTES = 12;

  /** The index of a link, and a hardware address on it. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record NextHop(int link, byte[] address) {}

  /** A route. Its {@code gateway} may be of the other IP version, and is null on the link. */
  record Route(boolean local, int link, @Nullable ServiceIp gateway) {
    static Route of(NetlinkReplyReader in) throws IOException {
      int via = in.findAfter(ENTRY_BYTES, RTA_VIA);
      int gateway = via == NetlinkReplyReader.ABSENT ? in.findAfter(ENTRY_BYTES, RTA_GATEWAY) : via;
      // In RTA_VIA, the family precedes the address.
      int offset = via == NetlinkReplyReader.ABSENT ? 0 : 2;
      int width = in.length(gateway) - offset == 4 ? 4 : 16;
      return new Route(
          in.u8(BODY, 7) == RTN_LOCAL,
          in.hostIntOr(in.findAfter(ENTRY_BYTES, RTA_OIF), 0),
          gateway == NetlinkReplyReader.ABSENT
              ? null
              : ServiceIp.ofBytes(in.bytes(gateway, offset, width)));
    }
  }

  /** A neighbour, whose hardware {@code address} is null until it is resolved. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Neighbour(byte @Nullable [] address, int state) {
    static Neighbour of(NetlinkReplyReader in) throws IOException {
      int address = in.findAfter(ENTRY_BYTES, NDA_LLADDR);
      return new Neighbour(
          address == NetlinkReplyReader.ABSENT ? null : in.bytes(address), in.hostShort(BODY, 8));
    }
  }

  private final NetlinkChannel kernel = NetlinkChannel.small(NetlinkSocket::route);

  /** Whether this host takes the packets for {@code ip} itself. */
  boolean isLocal(ServiceIp ip) throws IOException {
    Route route = route(null, ip);
    return route != null && route.local();
  }

  /**
   * Returns the next hop, or null while the kernel resolves its hardware address.
   *
   * @throws IOException if no route leads to another host
   */
  @Nullable NextHop find(ServiceIp from, ServiceIp to) throws IOException {
    Route route = route(from, to);
    // IPv4 has no route from an address that the host lacks.
    route = route == null ? route(null, to) : route;
    if (route == null || route.local()) {
      throw new IOException("the firewall refuses the packet, and no link leads to " + to);
    }
    return resolve(route.link(), Objects.requireNonNullElse(route.gateway(), to));
  }

  /**
   * Returns whether the kernel knows a neighbour's hardware address. If in doubt, it begins to ask.
   */
  public boolean tryResolve(int link, ServiceIp neighbour) throws IOException {
    return resolve(link, neighbour) != null;
  }

  /** Whether a neighbour has answered so recently that the kernel would not ask for it. */
  public boolean isConfirmed(int link, ServiceIp neighbour) throws IOException {
    return lookUp(link, neighbour).stream().anyMatch(it -> (it.state() & NUD_CONNECTED) != 0);
  }

  /** Returns the MAC address to which the kernel would send a neighbour's packets, or null. */
  public @Nullable MacAddress macOf(int link, ServiceIp neighbour) throws IOException {
    List<Neighbour> found = lookUp(link, neighbour);
    byte[] address = found.isEmpty() ? null : found.getFirst().address();
    return address == null || address.length != MacAddress.LENGTH
        ? null
        : MacAddress.read(address, 0);
  }

  /** Returns up to {@code limit} neighbours on a link whose replies the kernel awaits. */
  public List<ServiceIp> unresolved(int link, int limit) throws IOException {
    return List.copyOf(neighbours(link, limit, it -> it.state() == NUD_INCOMPLETE).keySet());
  }

  /** Returns up to {@code limit} neighbours on a link whose MAC addresses the kernel knows. */
  public Map<ServiceIp, MacAddress> resolved(int link, int limit) throws IOException {
    Map<ServiceIp, MacAddress> found = new LinkedHashMap<>();
    neighbours(link, limit, it -> it.address() != null && it.address().length == MacAddress.LENGTH)
        .forEach(
            (ip, it) -> found.put(ip, MacAddress.read(Objects.requireNonNull(it.address()), 0)));
    return found;
  }

  private Map<ServiceIp, Neighbour> neighbours(int link, int limit, Predicate<Neighbour> wanted)
      throws IOException {
    Map<ServiceIp, Neighbour> found = new LinkedHashMap<>();
    kernel.attempt(
        new NetlinkRequestWriter()
            .message(
                RTM_GETNEIGH, NetlinkRequestWriter.DUMP, NetlinkRequestWriter.struct(ENTRY_BYTES)),
        in -> {
          ServiceIp ip = ipOf(in);
          Neighbour each = Neighbour.of(in);
          if (ip != null
              && in.hostInt(BODY, 4) == link
              && found.size() < limit
              && wanted.test(each)) {
            found.put(ip, each);
          }
          return true;
        });
    return found;
  }

  /** Returns the IP address of a neighbour, or null if the entry has none. */
  static @Nullable ServiceIp ipOf(NetlinkReplyReader in) throws IOException {
    int ip = in.findAfter(ENTRY_BYTES, DESTINATION);
    return ip == NetlinkReplyReader.ABSENT
        ? null
        : ServiceIp.ofBytes(in.bytes(ip, 0, in.length(ip) == 4 ? 4 : 16));
  }

  private List<Neighbour> lookUp(int link, ServiceIp hop) throws IOException {
    List<Neighbour> found = new ArrayList<>();
    kernel.attempt(
        request(RTM_GETNEIGH, 0, entry(hop).putInt(4, link), hop),
        in -> found.add(Neighbour.of(in)));
    return found;
  }

  private @Nullable NextHop resolve(int link, ServiceIp hop) throws IOException {
    ByteBuffer entry = entry(hop).putInt(4, link);
    List<Neighbour> found = lookUp(link, hop);
    byte[] address = found.isEmpty() ? null : found.getFirst().address();
    if (address == null || found.getFirst().state() == NUD_STALE) {
      kernel.attempt(
          request(RTM_NEWNEIGH, NetlinkRequestWriter.CREATE, entry.put(10, NTF_USE), hop),
          _ -> true);
    }
    return address == null ? null : new NextHop(link, address);
  }

  /**
   * Makes the sockets that are connected to an IPv6 address of this host look up their route again.
   * They keep an older route to another host until the table {@code main} changes above the
   * address, so this adds and deletes a route there, which the table {@code local} hides.
   */
  void expireCachedRoutes(ServiceIp local) throws IOException {
    kernel.attempt(hiddenRoute(RTM_NEWROUTE, NetlinkRequestWriter.CREATE, local), _ -> true);
    kernel.attempt(hiddenRoute(RTM_DELROUTE, 0, local), _ -> true);
  }

  private static NetlinkRequestWriter hiddenRoute(int type, int flags, ServiceIp local) {
    ByteBuffer entry = entry(local).put((byte) 128).put(4, RT_TABLE_MAIN).put(7, RTN_THROW);
    return request(type, flags, entry, local)
        .hostInt(RTA_PRIORITY, Integer.MAX_VALUE)
        // If the speaker dies before the deletion, the route ends by itself.
        .hostInt(RTA_EXPIRES, 1);
  }

  private @Nullable Route route(@Nullable ServiceIp from, ServiceIp to) throws IOException {
    byte bits = (byte) (to.isIpv6() ? 128 : 32);
    ByteBuffer entry = entry(to).put(bits).put(from == null ? 0 : bits);
    NetlinkRequestWriter request = request(RTM_GETROUTE, 0, entry, to);
    if (from != null) {
      request.address(SOURCE, from.address());
    }
    List<Route> found = new ArrayList<>();
    kernel.attempt(request, in -> found.add(Route.of(in)));
    return found.isEmpty() ? null : found.getFirst();
  }

  private static ByteBuffer entry(ServiceIp ip) {
    return NetlinkRequestWriter.struct(ENTRY_BYTES).put(NetlinkRequestWriter.family(ip.isIpv6()));
  }

  private static NetlinkRequestWriter request(
      int type, int flags, ByteBuffer entry, ServiceIp destination) {
    return new NetlinkRequestWriter()
        .message(type, flags, entry)
        .address(DESTINATION, destination.address());
  }

  @Override
  public void close() {
    kernel.close();
  }
}
