package dev.starling.arpndp.link;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.netlink.NetlinkSocket;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The network of the calling thread's namespace, through rtnetlink. It writes nothing to {@code
 * /proc/sys}, which is read-only in a Pod and in the systemd unit. For one thread.
 */
public final class Netlink implements HostNetwork {
  private static final Path SYSCTLS = Path.of("/proc/sys/net");
  private static final int DUMP_ATTEMPTS = 3;
  private static final int DATAGRAMS_MAX = 4_096;
  private static final InetAddress PROBE = InetAddress.ofLiteral("192.0.2.1");

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(64 * 1024);

  @Override
  public List<Device> devices() throws IOException {
    return dump(NetlinkRequests.links()).devices;
  }

  @Override
  public List<Address> addresses() throws IOException {
    return allAddresses().stream().filter(it -> !it.ip().equals(Placeholders.ADDRESS)).toList();
  }

  List<Address> allAddresses() throws IOException {
    return dump(NetlinkRequests.addresses()).addresses;
  }

  @Override
  public Set<Integer> vrfs() throws IOException {
    return dump(NetlinkRequests.links()).routing.cards.values().stream()
        .filter(HostRouting.Card::isVrf)
        .map(HostRouting.Card::index)
        .collect(Collectors.toSet());
  }

  /** Netlink does not report the values of {@code all}. */
  @Override
  public Arp arpOfAll() throws IOException {
    return new Arp(sysctl("ipv4/conf/all/arp_ignore"), sysctl("ipv4/conf/all/arp_announce"));
  }

  @Override
  public boolean hasIpv6() {
    try {
      return sysctl("ipv6/conf/lo/disable_ipv6") == 0;
    } catch (IOException e) {
      // If /proc/sys/net is hidden, assume IPv6; adding an address will fail if it is off.
      return !Files.isDirectory(SYSCTLS);
    }
  }

  private static int sysctl(String name) throws IOException {
    Path file = SYSCTLS.resolve(name);
    // Use a buffered read: a sysctl reports size 0, and returns EOF after the first read.
    try (var reader = Files.newBufferedReader(file)) {
      return Integer.parseInt(String.valueOf(reader.readLine()));
    } catch (IOException | NumberFormatException e) {
      throw new IOException("cannot read " + file, e);
    }
  }

  @Override
  public boolean isLocal(InetAddress ip) throws IOException {
    // An unreachable address is an error, and not local.
    return exchange(NetlinkRequests.route(ip)).localRoute;
  }

  /**
   * Returns the index of the link by which a packet would leave, or 0 if there is no route.
   *
   * @param source a local address of the same family, for routing rules; null for any
   */
  public int egress(InetAddress destination, @Nullable InetAddress source) throws IOException {
    return exchange(NetlinkRequests.route(destination, source)).egress;
  }

  /** Tries to add an address to the invalid link 0; the kernel checks the capability first. */
  @Override
  public boolean mayChange() throws IOException {
    return exchange(
                NetlinkRequests.add(
                    new ManagedAddress(
                        PROBE, /* prefixLength= */ 32, /* device= */ 0, /* preferred= */ false),
                    /* seconds= */ 1,
                    /* replace= */ false))
            .errno()
        != NetlinkException.EPERM;
  }

  /** Lets the kernel route an IPv4 packet from {@code lo}, whatever link its source belongs to. */
  public void forwardFromLoopback() throws IOException {
    raise(LOOPBACK, Sysctl.ACCEPT_LOCAL);
    if (Math.max(sysctl("ipv4/conf/all/rp_filter"), sysctl("ipv4/conf/lo/rp_filter")) == 1) {
      raise(LOOPBACK, Sysctl.RP_FILTER);
    }
  }

  @Override
  public void setArp(int device, Arp arp) throws IOException {
    if (arp.ignore() == Sysctl.ARP_IGNORE.wanted) {
      raise(device, Sysctl.ARP_IGNORE);
    }
    if (arp.announce() == Sysctl.ARP_ANNOUNCE.wanted) {
      raise(device, Sysctl.ARP_ANNOUNCE);
    }
  }

  private void raise(int device, Sysctl sysctl) throws IOException {
    new LinkSettings(this).raise(device, sysctl);
  }

  @Override
  public void add(ManagedAddress address, int seconds) throws IOException {
    promoteSecondaries(address);
    change(NetlinkRequests.add(address, seconds, /* replace= */ false), NetlinkException.EEXIST);
  }

  @Override
  public void renew(ManagedAddress address, int seconds) throws IOException {
    change(NetlinkRequests.add(address, seconds, /* replace= */ true), 0);
  }

  @Override
  public void remove(ManagedAddress address) throws IOException {
    // A network manager may have reset the sysctl since the address was added.
    promoteSecondaries(address);
    change(NetlinkRequests.remove(address), NetlinkException.EADDRNOTAVAIL);
  }

  /* Without this, removing a primary address deletes its secondaries, even the host's own. */
  private void promoteSecondaries(ManagedAddress address) throws IOException {
    if (address.device() != LOOPBACK && address.ip() instanceof Inet4Address) {
      raise(address.device(), Sysctl.PROMOTE_SECONDARIES);
    }
  }

  NetlinkReply dump(NetlinkRequestWriter request) throws IOException {
    NetlinkReply reply = change(request, 0);
    for (int attempt = 1; attempt < DUMP_ATTEMPTS && reply.isInterrupted(); attempt++) {
      reply = change(request, 0);
    }
    return reply;
  }

  NetlinkReply change(NetlinkRequestWriter request, int harmlessErrno) throws IOException {
    NetlinkReply reply = exchange(request);
    if (reply.errno() != 0 && reply.errno() != harmlessErrno) {
      throw NetlinkSocket.failure(reply.errno());
    }
    return reply;
  }

  /**
   * Sends a request and reads the reply, which the kernel produces synchronously. Each request uses
   * a new socket, so that it cannot read the remainder of an earlier reply.
   */
  NetlinkReply exchange(NetlinkRequestWriter request) throws IOException {
    return exchange(request, /* filtered= */ false);
  }

  /** With {@code filtered}, the kernel dumps only entries that match the request's header. */
  NetlinkReply exchange(NetlinkRequestWriter request, boolean filtered) throws IOException {
    NetlinkReply reply = new NetlinkReply(buffer);
    try (NetlinkSocket socket = NetlinkSocket.route()) {
      if (filtered) {
        socket.filterDumps();
      }
      socket.send(request);
      for (int datagrams = 0; !reply.isComplete(); datagrams++) {
        int length = socket.receive(buffer);
        if (length < 0 || length > buffer.capacity() || datagrams == DATAGRAMS_MAX) {
          throw new NetlinkException("incomplete netlink reply");
        }
        reply.read(length);
      }
    }
    return reply;
  }
}
