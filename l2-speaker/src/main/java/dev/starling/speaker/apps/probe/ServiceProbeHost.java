package dev.starling.speaker.apps.probe;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.arpndp.link.Netlink;
import dev.starling.arpndp.link.NetlinkRouting;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.health.serviceprobe.Observation.Listening;
import dev.starling.core.health.serviceprobe.RoundResult.ProxyHealth;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.TcpSockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads what the probes need to know of this host. Thread-safe. */
final class ServiceProbeHost {
  /** A listing grows with the addresses and Pods, so it is repeated only after a fault. */
  private static final long LIST_MILLIS = 10_000;

  private static final int PROXY_PORT = 10_256;
  private static final int PROXY_MILLIS = 300;

  /** An own address on an Ethernet link. */
  record Station(int link, MacAddress mac, LinkAddress address) {}

  private final InetAddress bind;
  private final boolean kubernetes;
  private final Netlink netlink = new Netlink();
  private final TcpSockets sockets = TcpSockets.shortLived();
  private List<Station> stations = List.of();
  private long listNanos = System.nanoTime();
  private volatile boolean doubted = true;

  ServiceProbeHost(InetAddress bind, boolean kubernetes) {
    this.bind = bind;
    this.kubernetes = kubernetes;
  }

  boolean isOnKubernetes() {
    return kubernetes;
  }

  /** Has the links listed again soon, because they may have changed. */
  void doubt() {
    doubted = true;
  }

  /** Returns where an IP's clients arrive: on its subnet, or else on the link of the speakers. */
  @Nullable Station stationFor(ServiceIp ip) throws IOException {
    Station near = beside(ip, ip);
    List<Station> all = stations();
    return near != null
        ? near
        : all.stream()
            .filter(
                it ->
                    it.link == all.getFirst().link
                        && it.address.ip().isIpv6() == ip.isIpv6()
                        && !it.address.ip().equals(ip))
            .findFirst()
            .orElse(null);
  }

  /** Returns the own address in a neighbour's subnet, other than the {@code service} IP. */
  @Nullable Station beside(ServiceIp neighbour, ServiceIp service) throws IOException {
    for (Station each : stations()) {
      ServiceIp own = each.address.ip();
      if (each.address.subnet().contains(neighbour)
          && !own.equals(neighbour)
          && !own.equals(service)) {
        return each;
      }
    }
    return null;
  }

  /** The bind address comes first, and then the most lasting ones. */
  private synchronized List<Station> stations() throws IOException {
    if (doubted && Instants.hasCome(listNanos, System.nanoTime())) {
      doubted = false;
      listNanos = Instants.after(System.nanoTime(), LIST_MILLIS);
      Map<Integer, HostRouting.Card> cards = new NetlinkRouting().cards();
      List<HostNetwork.Address> addresses = new ArrayList<>(netlink.addresses());
      addresses.removeIf(
          it ->
              it.managed()
                  || it.ip().isLinkLocalAddress()
                  || it.prefixLength() >= Byte.SIZE * it.ip().getAddress().length);
      addresses.sort(
          Comparator.comparing((HostNetwork.Address it) -> !it.ip().equals(bind))
              .thenComparingLong(it -> -it.validSeconds()));
      stations = new ArrayList<>();
      for (HostNetwork.Address each : addresses) {
        HostRouting.Card card = cards.get(each.device());
        if (card != null && card.mac() != null && card.mac().isUnicast()) {
          stations.add(
              new Station(
                  card.index(),
                  card.mac(),
                  new LinkAddress(new ServiceIp(each.ip()), each.prefixLength())));
        }
      }
    }
    return stations;
  }

  /** Describes a port. Its sockets matter only in a comparison, or where the host lacks the IP. */
  synchronized ServiceProbeMessage.Entry describe(ServicePort port, Station at, boolean compared)
      throws IOException {
    boolean hasIp = kubernetes || netlink.isLocal(port.ip().address());
    Listening listening = kubernetes || (hasIp && !compared) ? Listening.UNKNOWN : listening(port);
    return new ServiceProbeMessage.Entry(port, at.mac, at.address.ip(), hasIp, listening, 0, 0);
  }

  /** Whether the port has servers, and all listen on loopback. */
  synchronized boolean isPrivate(ServicePort port) throws IOException {
    List<TcpSockets.Listener> servers = sockets.listeners(port.port());
    return !servers.isEmpty()
        && servers.stream().allMatch(it -> it.address().address().isLoopbackAddress());
  }

  private Listening listening(ServicePort port) throws IOException {
    Listening best = Listening.NOT_AT_ALL;
    for (TcpSockets.Listener each : sockets.listeners(port.port())) {
      ServiceIp address = each.address();
      boolean wildcard =
          address.address().isAnyLocalAddress() && (address.isIpv6() || !port.ip().isIpv6());
      Listening way = wildcard ? Listening.ON_ALL_ADDRESSES : Listening.ON_THE_IP;
      if (!wildcard && !address.equals(port.ip())) {
        way = Listening.ON_OTHER_ADDRESSES;
      } else if (each.full()) {
        way = Listening.BUSY;
      }
      best = way.compareTo(best) > 0 ? way : best;
    }
    return best;
  }

  /**
   * Unlike {@code /healthz}, this path ignores that an autoscaler wants to delete the node. k3s
   * serves it only on loopback.
   */
  ProxyHealth proxyHealth() {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), PROXY_PORT), PROXY_MILLIS);
      socket.setSoTimeout(PROXY_MILLIS);
      socket
          .getOutputStream()
          .write("GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String status =
          new String(
              socket.getInputStream().readNBytes("HTTP/1.0 200".length()),
              StandardCharsets.US_ASCII);
      if (status.endsWith(" 200")) {
        return ProxyHealth.HEALTHY;
      }
      return status.endsWith(" 503") ? ProxyHealth.UNHEALTHY : ProxyHealth.UNKNOWN;
    } catch (IOException _) {
      return ProxyHealth.UNKNOWN;
    }
  }
}
