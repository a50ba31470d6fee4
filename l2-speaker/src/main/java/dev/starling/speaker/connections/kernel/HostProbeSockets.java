package dev.starling.speaker.connections.kernel;

import dev.starling.arpndp.link.EchoSocket;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.NeighbourSocket;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sockets that probe hosts of one family on one card. Either may be missing. */
final class HostProbeSockets {
  private static final Logger LOG = LoggerFactory.getLogger(HostProbeSockets.class);

  private final int index;
  private @Nullable NeighbourSocket neighbours;
  private @Nullable EchoSocket echo;

  HostProbeSockets(ClientLink card, boolean ipv6, long token) {
    index = card.index();
    List<InetAddress> own =
        card.addresses().stream()
            .map(LinkAddress::ip)
            .filter(ip -> ip.isIpv6() == ipv6)
            .map(this::scoped)
            .toList();
    try {
      if (!own.isEmpty()) {
        neighbours = card.mac() == null ? null : new NeighbourSocket(index, card.mac(), own, ipv6);
        // This fails in a VRF.
        echo = new EchoSocket(own.getFirst(), token);
      }
    } catch (IOException e) {
      LOG.debug("cannot open a socket for probes: {}", e.getMessage());
    }
  }

  private InetAddress scoped(ServiceIp ip) {
    try {
      return ip.isIpv6()
          ? Inet6Address.getByAddress(null, ip.address().getAddress(), index)
          : ip.address();
    } catch (UnknownHostException e) {
      throw new IllegalStateException("16 bytes are an address", e);
    }
  }

  /** Whether silence means anything. A firewall may drop each echo request. */
  boolean canSolicit() {
    return neighbours != null;
  }

  void solicit(ServiceIp host, @Nullable MacAddress to) {
    if (neighbours != null) {
      neighbours.ask(host, to);
    }
  }

  void ping(ServiceIp host, long number) {
    if (echo != null) {
      echo.send(scoped(host), number);
    }
  }

  void read(BiConsumer<ServiceIp, MacAddress> resolved, LongConsumer echoed) {
    if (neighbours != null) {
      neighbours.read(resolved);
    }
    if (echo != null) {
      echo.read(echoed);
    }
  }

  void close() {
    if (neighbours != null) {
      neighbours.close();
    }
    if (echo != null) {
      echo.close();
    }
  }
}
