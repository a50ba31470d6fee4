package dev.starling.kube.deadnode;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.hosts.HostProbeResult.Way;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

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
  private static final Duration ROUND = Duration.ofMillis(100);
  private static final int POLLS = 10;

  /** How long after the last round the thread that probes hosts may give its verdict. */
  private static final int LATE_POLLS = 20;

  private final Neighbours neighbours;
  private final int port;

  /** Has the hosts on this node's links probed by ARP or NDP. */
  @FunctionalInterface
  public interface Neighbours {
    /**
     * Returns, for each link that leads to the address, whether the host answers one of so many
     * probes, each within {@code wait}. Cancelling a result ends its probes.
     */
    List<CompletableFuture<Boolean>> ask(ServiceIp ip, Duration wait, int probes);
  }

  private enum Connection {
    PENDING,
    ANSWERED,
    FAILED
  }

  public DeadNodeProber(Neighbours neighbours, int port) {
    this.neighbours = neighbours;
    this.port = port;
  }

  public HostProbeResult probe(List<ServiceIp> addresses) throws InterruptedException {
    return probe(addresses, ROUNDS);
  }

  public HostProbeResult probe(List<ServiceIp> addresses, int rounds) throws InterruptedException {
    List<CompletableFuture<Boolean>> asked = new ArrayList<>();
    List<SocketChannel> channels = new ArrayList<>();
    try {
      addresses.forEach(ip -> asked.addAll(neighbours.ask(ip, ROUND, rounds)));
      return await(addresses, asked, channels, rounds * POLLS);
    } finally {
      asked.forEach(it -> it.cancel(false));
      channels.forEach(DeadNodeProber::close);
    }
  }

  private HostProbeResult await(
      List<ServiceIp> addresses,
      List<CompletableFuture<Boolean>> asked,
      List<SocketChannel> channels,
      int polls)
      throws InterruptedException {
    Set<Way> tried = EnumSet.of(Way.TCP);
    BooleanSupplier judged = () -> asked.stream().allMatch(CompletableFuture::isDone);
    for (int poll = 0;
        poll < polls || (poll < polls + LATE_POLLS && !judged.getAsBoolean());
        poll++) {
      Thread.sleep(ROUND.dividedBy(POLLS));
      if (hasAnswered(asked)) {
        break;
      }
      // TCP follows a poll later, so that a neighbour's kubelet logs no aborted handshake.
      Set<Connection> states = EnumSet.noneOf(Connection.class);
      if (poll < polls && poll % POLLS == 0) {
        addresses.forEach(ip -> states.add(connect(ip, channels)));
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
    if (!asked.isEmpty() && judged.getAsBoolean()) {
      tried.add(Way.NEIGHBOUR);
    }
    return new HostProbeResult(tried, hasAnswered(asked) ? Way.NEIGHBOUR : null);
  }

  private static boolean hasAnswered(List<CompletableFuture<Boolean>> asked) {
    return asked.stream().anyMatch(it -> it.getNow(false));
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
