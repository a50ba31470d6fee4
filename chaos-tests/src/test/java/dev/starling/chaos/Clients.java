package dev.starling.chaos;

import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.StreamClient;
import java.time.Duration;
import java.util.List;

/** Busy and idle TCP connections to several IPs. */
public final class Clients implements AutoCloseable {
  /** Connections to each IP. */
  public static final int EACH = 24;

  private final List<StreamClient> all;

  private Clients(Namespace client, List<Namespace> servers, List<String> ips, int busy) {
    all = ips.stream().map(ip -> StreamClient.oneWay(client, servers, ip, EACH, busy)).toList();
  }

  /** Opens connections of which half keep sending. Fails unless {@code servers} get them all. */
  public static Clients mixed(Namespace client, List<Namespace> servers, List<String> ips) {
    return new Clients(client, servers, ips, EACH / 2);
  }

  /** Opens connections that only wait for an answer. */
  public static Clients idle(Namespace client, List<Namespace> servers, List<String> ips) {
    return new Clients(client, servers, ips, 0);
  }

  /** Lets each busy connection send a few times. */
  public static void letSend() {
    Patience.pause(3L * StreamClient.ONE_WAY.intervalMillis());
  }

  /** Ends the traffic with a byte on every connection, and counts the failures of each IP. */
  public List<Integer> broken() {
    return all.stream().map(StreamClient::broken).toList();
  }

  /** Waits until every client has got a reset. */
  public void awaitWoken(Duration limit) {
    Patience.await(
        "a reset at every client",
        limit,
        () -> woken().stream().allMatch(count -> count == EACH),
        () -> woken() + " of " + EACH);
  }

  private List<Integer> woken() {
    return all.stream().map(StreamClient::woken).toList();
  }

  @Override
  public void close() {
    all.forEach(StreamClient::close);
  }
}
