package dev.starling.netfilter.wake;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Asks the kernel's routes and neighbours where a packet would go. For one thread. */
final class NextHops implements AutoCloseable {
  private static final int NETLINK_ROUTE = 0;
  private static final int RTM_NEWROUTE = 24;
  private static final int RTM_DELROUTE = 25;
  private static final int RTM_GETROUTE = 26;
  private static final int RTM_NEWNEIGH = 28;
  private static final int RTM_GETNEIGH = 30;
  private static final int NLM_F_CREATE = 0x400;
  private static final int DESTINATION = 1;
  private static final int SOURCE = 2;
  private static final short RTA_PRIORITY = 6;
  private static final short RTA_EXPIRES = 23;
  private static final byte RT_TABLE_MAIN = (byte) 254;
  private static final byte RTN_THROW = 9;
  private static final byte NTF_USE = 1;
  private static final int REQUEST_BYTES = KernelMessages.ENTRY_BYTES + 2 * 20;

  /** The index of a link, and a hardware address on it. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record NextHop(int link, byte[] address) {}

  private final KernelQueries kernel = new KernelQueries(NETLINK_ROUTE);

  /** Whether this host takes the packets for {@code ip} itself. */
  boolean isLocal(ServiceIp ip) throws IOException {
    KernelMessages.Route route = route(null, ip);
    return route != null && route.local();
  }

  /**
   * Returns the next hop, or null while the kernel resolves its hardware address.
   *
   * @throws IOException if no route leads to another host
   */
  @Nullable NextHop find(ServiceIp from, ServiceIp to) throws IOException {
    KernelMessages.Route route = route(from, to);
    // IPv4 has no route from an address that the host lacks.
    route = route == null ? route(null, to) : route;
    if (route == null || route.local()) {
      throw new IOException("the firewall refuses the packet, and no link leads to " + to);
    }
    ServiceIp hop = Objects.requireNonNullElse(route.gateway(), to);
    ByteBuffer request = RawSocket.struct(REQUEST_BYTES).put(family(hop)).putInt(4, route.link());
    put(request.position(KernelMessages.ENTRY_BYTES), DESTINATION, hop);
    List<KernelMessages.Neighbour> found = new ArrayList<>();
    kernel.ask(RTM_GETNEIGH, 0, request, body -> found.add(KernelMessages.neighbour(body)));
    byte[] address = found.isEmpty() ? null : found.getFirst().address();
    if (address == null || found.getFirst().stale()) {
      kernel.ask(RTM_NEWNEIGH, NLM_F_CREATE, request.put(10, NTF_USE), _ -> {});
    }
    return address == null ? null : new NextHop(route.link(), address);
  }

  /**
   * Makes the sockets that are connected to an IPv6 address of this host look up their route again.
   * They keep an older route to another host until the table {@code main} changes above the
   * address, so this adds and deletes a route there, which the table {@code local} hides.
   */
  void expireCachedRoutes(ServiceIp local) throws IOException {
    ByteBuffer request = RawSocket.struct(REQUEST_BYTES).put(family(local)).put((byte) 128);
    request.put(4, RT_TABLE_MAIN).put(7, RTN_THROW).position(KernelMessages.ENTRY_BYTES);
    put(request, DESTINATION, local);
    request.putShort((short) 8).putShort(RTA_PRIORITY).putInt(Integer.MAX_VALUE);
    // If the speaker dies before the deletion, the route ends by itself.
    request.putShort((short) 8).putShort(RTA_EXPIRES).putInt(1);
    kernel.ask(RTM_NEWROUTE, NLM_F_CREATE, request, _ -> {});
    kernel.ask(RTM_DELROUTE, 0, request, _ -> {});
  }

  private KernelMessages.@Nullable Route route(@Nullable ServiceIp from, ServiceIp to)
      throws IOException {
    byte bits = (byte) (to.isIpv6() ? 128 : 32);
    ByteBuffer request = RawSocket.struct(REQUEST_BYTES).put(family(to)).put(bits);
    put(request.position(KernelMessages.ENTRY_BYTES), DESTINATION, to);
    if (from != null) {
      put(request.put(2, bits), SOURCE, from);
    }
    List<KernelMessages.Route> found = new ArrayList<>();
    kernel.ask(RTM_GETROUTE, 0, request, body -> found.add(KernelMessages.route(body)));
    return found.isEmpty() ? null : found.getFirst();
  }

  private static byte family(ServiceIp ip) {
    return (byte) (ip.isIpv6() ? KernelMessages.AF_INET6 : KernelMessages.AF_INET);
  }

  private static void put(ByteBuffer request, int attribute, ServiceIp ip) {
    byte[] address = ip.address().getAddress();
    request.putShort((short) (4 + address.length)).putShort((short) attribute).put(address);
  }

  @Override
  public void close() {
    kernel.close();
  }
}
