package dev.starling.kube.deadnode;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.hosts.HostProbeResult.Way;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Finds out whether another node's host is alive, without the help of its speaker. Thread-safe.
 *
 * <p>n3's speaker has fallen silent. It may have crashed or be restarting, and then n3's Pods serve
 * as before. Or n3 has lost power, and its Pods are gone. Missing heartbeats cannot tell the two
 * apart, so without this probe each restart of a speaker would take traffic from healthy Pods. The
 * avoidance of dead Pods and the marks both use it.
 *
 * <p>It asks the host's kernel once in each round of 0.1 s: by ARP or neighbour solicitation where
 * the host is on a captured link, and by TCP to the kubelet's port. It stops at the first answer,
 * and a refused connection is one. The result also says which ways were really tried, because a
 * request that could not be sent proves no silence. {@code DeadNodeProberTest} has the cases.
 */
public final class DeadNodeProber {
  /** A kubelet on another port is no obstacle, because a refusal is an answer too. */
  public static final int KUBELET_PORT = 10_250;

  private static final int ROUNDS = 3;
  private static final int REPLIES_MAX = 8;
  private static final int POLLS = 10;
  private static final long POLL_MILLIS = 10;
  private static final long CONFIRM_MILLIS = 50;

  private final Predicate<InetAddress> solicit;
  private final int port;
  private final Set<Awaited> awaited = ConcurrentHashMap.newKeySet();

  private record Awaited(List<ServiceIp> addresses, BlockingQueue<ServiceIp> replies) {}

  private enum Connection {
    PENDING,
    ANSWERED,
    FAILED
  }

  /** {@code solicit} sends one ARP request or solicitation, and returns whether it has. */
  public DeadNodeProber(Predicate<InetAddress> solicit, int port) {
    this.solicit = solicit;
    this.port = port;
  }

  /** Takes a reply, on a capture's thread. */
  public void neighbourAnswered(ServiceIp neighbour) {
    for (Awaited each : awaited) {
      if (each.addresses().contains(neighbour)) {
        var _ = each.replies().offer(neighbour);
      }
    }
  }

  public HostProbeResult probe(List<ServiceIp> addresses) throws InterruptedException {
    return probe(addresses, ROUNDS);
  }

  public HostProbeResult probe(List<ServiceIp> addresses, int rounds) throws InterruptedException {
    var waiting = new Awaited(addresses, new ArrayBlockingQueue<>(REPLIES_MAX));
    List<SocketChannel> channels = new ArrayList<>();
    awaited.add(waiting);
    try {
      return probe(waiting, channels, rounds);
    } finally {
      awaited.remove(waiting);
      channels.forEach(DeadNodeProber::close);
    }
  }

  private HostProbeResult probe(Awaited waiting, List<SocketChannel> channels, int rounds)
      throws InterruptedException {
    Set<Way> tried = EnumSet.allOf(Way.class);
    for (int round = 0; round < rounds; round++) {
      if (waiting.addresses().stream().filter(ip -> solicit.test(ip.address())).count() == 0) {
        tried.remove(Way.NEIGHBOUR);
      }
      for (int poll = 0; poll < POLLS; poll++) {
        ServiceIp reply = waiting.replies().poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (reply != null && askAgain(reply, waiting)) {
          return new HostProbeResult(tried, Way.NEIGHBOUR);
        }
        // TCP follows a poll later, so that a neighbour's kubelet logs no aborted handshake.
        Set<Connection> states = EnumSet.noneOf(Connection.class);
        if (poll == 0) {
          waiting.addresses().forEach(ip -> states.add(connect(ip, channels)));
        }
        channels.forEach(channel -> states.add(state(channel)));
        if (states.contains(Connection.ANSWERED)) {
          return new HostProbeResult(tried, Way.TCP);
        }
        // An ICMP error may come from the host's firewall, so it is no silence.
        if (states.contains(Connection.FAILED)) {
          tried.remove(Way.TCP);
        }
      }
    }
    return new HostProbeResult(tried, null);
  }

  /**
   * Asks again, and returns whether the host answers. The first reply may be a switch's, to a
   * broadcast of the kernel or of another part of this speaker, and only the host answers each
   * unicast.
   */
  private boolean askAgain(ServiceIp ip, Awaited waiting) throws InterruptedException {
    waiting.replies().clear();
    return solicit.test(ip.address())
        && waiting.replies().poll(CONFIRM_MILLIS, TimeUnit.MILLISECONDS) != null;
  }

  private Connection connect(ServiceIp ip, List<SocketChannel> channels) {
    try {
      SocketChannel channel = SocketChannel.open();
      channels.add(channel);
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
      return channel.connect(new InetSocketAddress(ip.address(), port))
          ? Connection.ANSWERED
          : Connection.PENDING;
    } catch (ConnectException _) {
      return Connection.ANSWERED;
    } catch (IOException | UnsupportedAddressTypeException _) {
      return Connection.FAILED;
    }
  }

  private static Connection state(SocketChannel channel) {
    try {
      return channel.isConnected() || (channel.isConnectionPending() && channel.finishConnect())
          ? Connection.ANSWERED
          : Connection.PENDING;
    } catch (ConnectException _) {
      return Connection.ANSWERED;
    } catch (IOException _) {
      return Connection.FAILED;
    }
  }

  private static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException _) {
      // The descriptor is released anyway.
    }
  }
}
