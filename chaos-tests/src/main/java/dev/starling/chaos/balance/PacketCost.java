package dev.starling.chaos.balance;

import static dev.starling.chaos.balance.BalanceLab.PLAN;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/**
 * The CPU time of a datagram on three paths to one node, which counts and drops it on arrival. The
 * kernel carries a packet through all namespaces on the sender's thread, so that thread's CPU time
 * covers the whole path.
 */
final class PacketCost {
  private static final String SINK = PLAN.nextOwner();
  private static final int PORT = 7002;
  private static final int SENDER = 240;
  private static final int ROUTER = 241;
  private static final String ROUTED_IP = Plan.ipv4Of(242);
  private static final int TURNS = 101;
  private static final int BURSTS = 50;
  private static final int FLOWS_TRIED = 64;
  private static final Duration ARRIVAL_LIMIT = Duration.ofMillis(100);

  /** A lost datagram has cost less than the whole path. */
  private static final double ARRIVED_MIN = 0.99;

  /** The ns for a datagram on each path, measured in quick succession so that they share noise. */
  record Turn(double direct, double routed, double balanced) {}

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final Namespace sender;
  private final Namespace sink;

  /** Adds a sender and a router without any firewall rule to the network. */
  PacketCost(Network network) {
    sink = network.node(SINK);
    sender = network.attach("sender", SENDER);
    // The sender's card splits each burst, so that single packets cross the network.
    sender.ip(
        "link set %s gso_max_segs 1\nroute add %s via %s\n"
            .formatted(Network.CARD, ROUTED_IP, Plan.ipv4Of(ROUTER)));
    Namespace router = network.attach("router", ROUTER);
    router.ip("route add %s via %s\n".formatted(ROUTED_IP, Plan.ipv4Of(SINK)));
    router.call(PacketCost::forwardWithoutRedirects);
  }

  List<Turn> measure() {
    nft(
        """
        table netdev sink {
          counter arrived {}
          chain in {
            type filter hook ingress device %s priority 0;
            # A search for the flow of another node has a lower TTL.
            ip ttl > 16 udp dport %s counter name arrived drop
          }
        }
        """
            .formatted(Network.CARD, PORT));
    List<Turn> turns = new ArrayList<>();
    try (UdpBursts direct = flowToSink(Plan.ipv4Of(SINK));
        UdpBursts routed = flowToSink(ROUTED_IP);
        UdpBursts balanced = flowToSink(PLAN.ipv4())) {
      long before = arrived();
      while (turns.size() < TURNS) {
        turns.add(new Turn(nanos(direct), nanos(routed), nanos(balanced)));
      }
      long sent = 3L * TURNS * BURSTS * UdpBursts.DATAGRAMS;
      long arrived = arrived() - before;
      if (arrived < ARRIVED_MIN * sent) {
        throw new LabException("only %s of %s datagrams reached %s".formatted(arrived, sent, SINK));
      }
    }
    nft("delete table netdev sink\n");
    return turns;
  }

  private double nanos(UdpBursts flow) {
    long start = threads.getCurrentThreadCpuTime();
    for (int i = 0; i < BURSTS; i++) {
      flow.send();
    }
    return (double) (threads.getCurrentThreadCpuTime() - start) / (BURSTS * UdpBursts.DATAGRAMS);
  }

  /** Tries source ports, because the owner chooses a flow's node by a hash. */
  private UdpBursts flowToSink(String ip) {
    for (int i = 0; i < FLOWS_TRIED; i++) {
      long before = arrived();
      UdpBursts flow = sender.call(() -> new UdpBursts(ip, PORT));
      flow.send();
      if (Patience.within(ARRIVAL_LIMIT, () -> arrived() > before)) {
        return flow;
      }
      flow.close();
    }
    throw new LabException("none of %s flows to %s reached %s".formatted(FLOWS_TRIED, ip, SINK));
  }

  private long arrived() {
    String json =
        Command.run(sink.command(List.of("nft", "-j", "list counter netdev sink arrived")));
    try {
      return new ObjectMapper().readTree(json).findPath("packets").asLong();
    } catch (JacksonException e) {
      throw new LabException("cannot read the counter of " + SINK, e);
    }
  }

  private void nft(String rules) {
    Command.run(sink.command(List.of("nft", "-f", "-")), rules);
  }

  /** Runs inside the router's namespace: /proc/sys/net shows the caller's own. */
  private static Object forwardWithoutRedirects() throws IOException {
    Path ipv4 = Path.of("/proc/sys/net/ipv4");
    Files.writeString(ipv4.resolve("ip_forward"), "1");
    for (String scope : List.of("all", Network.CARD)) {
      Files.writeString(ipv4.resolve("conf").resolve(scope).resolve("send_redirects"), "0");
    }
    return List.of();
  }
}
