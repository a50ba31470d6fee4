package dev.starling.arpndp.link;

import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.Octets;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Joins the solicited-node groups of all service IPs of a link, owned or not, so that a takeover
 * need not wait for an MLD report. Promiscuous mode would not do, because a switch with MLD
 * snooping (RFC 4541) delivers solicitations only to members.
 *
 * <p>Addresses with the same last 24 bits share a group. Several sockets may be needed, because
 * net.core.optmem_max limits the groups of each. A recreated interface joins again. A join takes
 * 0.1 ms or more, so latency-critical threads must not call this class.
 */
public final class SolicitedNodeGroups implements AutoCloseable {
  /** The maximum number of groups that a link joins. */
  public static final int LIMIT = 100_000;

  private static final int SOCKET_LIMIT = 512;

  private final Map<Long, MulticastSocket> joined = new TreeMap<>();
  private final List<MulticastSocket> sockets = new ArrayList<>();
  private int index;

  /**
   * The outcome of {@link #update}.
   *
   * @param joined groups that the link is a member of now
   * @param missing groups that could not be joined; another call tries again
   * @param fault the first error message, or null
   */
  public record Result(int joined, int missing, @Nullable String fault) {}

  /**
   * Joins the groups of {@code ips} on {@code link} and leaves all others. Call it with every
   * change of either; a link that cannot be opened keeps the groups it has.
   */
  public synchronized Result update(LinkInfo link, Collection<Inet6Address> ips) {
    SortedSet<Long> wanted = new TreeSet<>();
    for (Inet6Address ip : ips) {
      wanted.add(Octets.i64(ip.getAddress(), 8) & IpAddresses.SUFFIX_MASK);
    }
    if (link.index() != index) {
      close();
      index = link.index();
    }
    if (!link.present()) {
      return new Result(0, wanted.size(), null);
    }
    String fault = null;
    int missing = 0;
    try {
      NetworkInterface device = NetworkInterface.getByName(link.name());
      if (device == null) {
        // Java does not see an interface without any address; one cannot join there anyway.
        return new Result(joined.size(), wanted.size(), link.name() + " has no IP address");
      }
      leaveAllBut(wanted, device);
      for (long suffix : wanted) {
        if (joined.containsKey(suffix)) {
          continue;
        }
        String refusal = joined.size() < LIMIT ? join(suffix, device) : "too many groups";
        if (refusal != null) {
          missing++;
          fault = fault == null ? refusal : fault;
        }
      }
    } catch (IOException e) {
      return new Result(joined.size(), wanted.size() - joined.size(), e.toString());
    }
    return new Result(joined.size(), missing, fault);
  }

  /** Leaves all groups. */
  @Override
  public synchronized void close() {
    sockets.forEach(MulticastSocket::close);
    sockets.clear();
    joined.clear();
  }

  private void leaveAllBut(SortedSet<Long> wanted, NetworkInterface device) {
    joined
        .entrySet()
        .removeIf(
            entry -> {
              if (wanted.contains(entry.getKey())) {
                return false;
              }
              try {
                entry.getValue().leaveGroup(group(entry.getKey()), device);
              } catch (IOException e) {
                // The interface is gone, and with it the membership.
                return true;
              }
              return true;
            });
  }

  private @Nullable String join(long suffix, NetworkInterface device) throws IOException {
    String refusal = null;
    boolean fresh = sockets.isEmpty();
    while (sockets.size() < SOCKET_LIMIT) {
      if (fresh) {
        sockets.add(new MulticastSocket(null));
      }
      MulticastSocket socket = sockets.getLast();
      try {
        socket.joinGroup(group(suffix), device);
        joined.put(suffix, socket);
        return null;
      } catch (IOException e) {
        refusal = e.getMessage();
      } catch (IllegalArgumentException | UnsupportedOperationException e) {
        // The JDK tests for IPv6 only once, and without it creates only IPv4 sockets.
        refusal = "the host had no IPv6 when this process started";
      }
      if (fresh) {
        sockets.removeLast().close();
        return refusal;
      }
      fresh = true;
    }
    return refusal == null ? "too many sockets" : refusal;
  }

  private static InetSocketAddress group(long suffix) {
    InetAddress group =
        IpAddresses.ipv6(IpAddresses.SOLICITED_NODE_HIGH, IpAddresses.SOLICITED_NODE_LOW | suffix);
    return new InetSocketAddress(group, 0);
  }
}
