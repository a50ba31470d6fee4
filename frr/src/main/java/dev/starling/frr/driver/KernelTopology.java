package dev.starling.frr.driver;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.commands.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the kernel for addresses and routes. It sends nothing. */
public final class KernelTopology implements Topology {
  private static final int MULTIHOP_BFD_PORT = 4784;

  /** A node with a full routing table must not hold up the driver. */
  private static final int ROUTES_MAX = 10_000;

  @Override
  public @Nullable ServiceIp towards(ServiceIp peer) {
    try (DatagramChannel channel = DatagramChannel.open()) {
      channel.connect(new InetSocketAddress(peer.address(), MULTIHOP_BFD_PORT));
      return new ServiceIp(((InetSocketAddress) channel.getLocalAddress()).getAddress());
    } catch (IOException | UnsupportedAddressTypeException e) {
      return null;
    }
  }

  @Override
  public boolean isBehindGateway(ServiceIp peer) {
    ServiceIp source = towards(peer);
    if (source == null
        || addressesBeside(source)
            .anyMatch(each -> new Subnet(ip(each), each.getNetworkPrefixLength()).contains(peer))) {
      return false;
    }
    // A point-to-point or DHCPv6 address has no subnet, so only a route shows what is on the link.
    Path table = Path.of("/proc/thread-self/net", peer.isIpv6() ? "ipv6_route" : "route");
    try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
      return lines.limit(ROUTES_MAX).noneMatch(line -> isDirect(line.split("\\s+", -1), peer));
    } catch (IOException | UncheckedIOException e) {
      return true;
    }
  }

  /** Whether a row of the table is a route to the peer on a link, other than the default route. */
  private static boolean isDirect(String[] row, ServiceIp peer) {
    byte[] address = peer.address().getAddress();
    if (peer.isIpv6()) {
      int length = Integer.parseInt(row[1], 16);
      int differing = new BigInteger(row[0], 16).xor(new BigInteger(1, address)).bitLength();
      return row[4].matches("0+")
          && !row[9].equals("lo")
          && length > 0
          && differing <= 128 - length;
    }
    if (!row[2].equals("00000000") || row[0].equals("*")) {
      return false;
    }
    int mask = Integer.parseUnsignedInt(row[7], 16);
    int bits = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder()).getInt();
    return mask != 0 && (bits & mask) == Integer.parseUnsignedInt(row[1], 16);
  }

  /** Leaves out addresses without a subnet, and secondary ones: they may be service IPs. */
  @Override
  public List<ServiceIp> ipv4Beside(ServiceIp local) {
    return addressesBeside(local)
        .filter(each -> each.getNetworkPrefixLength() < Integer.SIZE)
        .map(KernelTopology::ip)
        .filter(ip -> !ip.isIpv6() && !ip.address().isLoopbackAddress() && ip.equals(towards(ip)))
        .sorted()
        .toList();
  }

  private static Stream<InterfaceAddress> addressesBeside(ServiceIp local) {
    try {
      NetworkInterface link = NetworkInterface.getByInetAddress(local.address());
      return link == null ? Stream.of() : link.getInterfaceAddresses().stream();
    } catch (IOException e) {
      return Stream.of();
    }
  }

  private static ServiceIp ip(InterfaceAddress address) {
    return new ServiceIp(address.getAddress());
  }
}
