package dev.starling.netfilter.wake;

import dev.starling.arpndp.link.NetlinkSocket;
import dev.starling.arpndp.link.RawSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** The TCP sockets with which this host's programs are connected to some service IPs. */
public final class LocalClients implements AutoCloseable {
  private static final int NETLINK_SOCK_DIAG = 4;
  private static final int SOCK_DIAG_BY_FAMILY = 20;
  private static final int SOCK_DESTROY = 21;
  private static final int NLM_F_DUMP = 0x300;
  private static final int ENOENT = 2;
  private static final int ESTALE = 116;
  private static final int REQUEST_BYTES = 56;
  private static final int SOCKETS_MAX = 100_000;

  /** ESTABLISHED, FIN_WAIT1, FIN_WAIT2 and CLOSE_WAIT, in which a program may still wait. */
  private static final int OPEN = 1 << 1 | 1 << 4 | 1 << 5 | 1 << 8;

  private final KernelQueries kernel = new KernelQueries(NETLINK_SOCK_DIAG);
  private final NextHops routes = new NextHops();
  private final List<KernelMessages.Socket> stranded = new ArrayList<>();

  /**
   * Passes on the flow of each socket that is connected to one of {@code ips} from another address.
   * It keeps the rest for {@link #abortStranded}.
   */
  public void list(Set<ServiceIp> ips, BiConsumer<ServiceIp, byte[]> each) throws IOException {
    Map<ServiceIp, Boolean> local = new HashMap<>();
    KernelMessages.Reader reader =
        body -> {
          KernelMessages.Socket socket = KernelMessages.socket(body);
          ServiceIp ip = socket.remote();
          if (!ips.contains(ip)) {
            return;
          }
          if (!local.containsKey(ip)) {
            boolean here = routes.isLocal(ip);
            local.put(ip, here);
            if (here && ip.isIpv6()) {
              routes.expireCachedRoutes(ip);
            }
          }
          if (!socket.local().equals(ip)) {
            each.accept(ip, Segments.flow(socket.local(), socket.localPort(), socket.remotePort()));
          } else if (Boolean.FALSE.equals(local.get(ip)) && stranded.size() < SOCKETS_MAX) {
            stranded.add(socket);
          }
        };
    // An IPv6 socket may have an IPv4 connection.
    for (int family : List.of(KernelMessages.AF_INET, KernelMessages.AF_INET6)) {
      ByteBuffer request = request((byte) family).position(REQUEST_BYTES);
      int errno = kernel.ask(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, request, reader);
      if (errno != 0) {
        throw new IOException(
            "the kernel does not list its sockets, which needs the module tcp_diag: "
                + NetlinkSocket.failure(errno).getMessage());
      }
    }
  }

  /**
   * Aborts the listed connections of this host to itself whose address it has lost, and returns the
   * number of sockets. Such a socket can neither send nor receive, so no segment could wake it.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  public int abortStranded() throws IOException {
    int aborted = 0;
    for (KernelMessages.Socket each : stranded) {
      int errno = kernel.ask(SOCK_DESTROY, 0, request(each.family()).put(each.id()), _ -> {});
      if (errno != 0 && errno != ENOENT && errno != ESTALE) {
        throw new IOException(
            "the kernel does not abort %s sockets, which needs CONFIG_INET_DIAG_DESTROY: %s"
                .formatted(stranded.size() - aborted, NetlinkSocket.failure(errno).getMessage()));
      }
      aborted += errno == 0 ? 1 : 0;
      // With real-time priority, this loop would keep the heartbeats off its core.
      Thread.yield();
    }
    stranded.clear();
    return aborted;
  }

  private static ByteBuffer request(byte family) {
    return RawSocket.struct(REQUEST_BYTES)
        .put(family)
        .put((byte) Segments.TCP)
        .putShort((short) 0)
        .putInt(OPEN);
  }

  @Override
  public void close() {
    kernel.close();
    routes.close();
  }
}
