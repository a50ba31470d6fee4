package dev.starling.chaos.bgp.router;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A machine on a network of its own behind a router. */
public record Client(Namespace namespace) {

  /** Stands for the answer to a TCP request that failed. */
  public static final String FAILED = "failed";

  private static final int REQUEST_MILLIS = 2_000;
  private static final int ANSWER_BYTES = 64;

  /** Creates {@code namespace}, which the caller removes, and cables it to the router. */
  public static Client behind(Router router, Namespace namespace) {
    Command.run(List.of("ip", "netns", "add", namespace.name()));
    router
        .namespace()
        .ip(
            """
            link add client0 type veth peer name eth0 netns %s
            addr add 10.79.0.1/24 dev client0
            addr add fd79::1/64 dev client0 nodad
            addr add fe80::1/64 dev client0 nodad
            link set client0 up
            """
                .formatted(namespace.name()));
    namespace.ip(
        """
        link set lo up
        addr add 10.79.0.2/24 dev eth0
        addr add fd79::2/64 dev eth0 nodad
        link set eth0 up
        route add default via 10.79.0.1
        route add default via fd79::1
        """);
    return new Client(namespace);
  }

  /** Starts 32 UDP flows to the echo at {@code ip}, each with a datagram every 10 ms. */
  public Flows flows(String ip) {
    // With three nodes, 32 flows miss one of them in 7 of a million tries.
    return new Flows(namespace, ip, 32, 10);
  }

  /**
   * Makes {@code count} TCP connections, and counts them by what the server sent before it closed.
   * It stops at the first one that {@link #FAILED}.
   */
  public Map<String, Integer> requests(String ip, int port, int count) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(ip), port);
    return namespace.call(
        () -> {
          Map<String, Integer> answers = new TreeMap<>();
          for (int i = 0; i < count && !answers.containsKey(FAILED); i++) {
            answers.merge(request(address), 1, Integer::sum);
          }
          return answers;
        });
  }

  private static String request(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, REQUEST_MILLIS);
      socket.setSoTimeout(REQUEST_MILLIS);
      return new String(socket.getInputStream().readNBytes(ANSWER_BYTES), StandardCharsets.UTF_8)
          .strip();
    } catch (IOException e) {
      return FAILED;
    }
  }
}
