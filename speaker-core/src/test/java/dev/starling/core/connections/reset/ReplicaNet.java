package dev.starling.core.connections.reset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes that replicate their lists over a network that loses, repeats and reorders messages. */
final class ReplicaNet {
  static final ServiceIp V4 = ServiceIp.of("192.0.2.100");
  static final ServiceIp V6 = ServiceIp.of("2001:db8::100");
  static final Set<ServiceIp> IPS = Set.of(V4, V6);
  static final long MILLI = 1_000_000;

  private record Delivery(long nanos, Runnable action) {}

  final SplittableRandom random;
  final List<Node> nodes = new ArrayList<>();
  private final PriorityQueue<Delivery> wire =
      new PriorityQueue<>(Comparator.comparingLong(Delivery::nanos));
  long now = -7_000 * MILLI;
  boolean faulty;
  long bytes;

  /** A flow is a number here: an even one belongs to {@link #V4}. */
  final class Node {
    final String name;
    final MemberId id;
    final Replication replication = new Replication(this::list, this::send, random.nextLong(), now);
    final BitSet open = new BitSet();
    boolean listable = true;
    long listingMillis;
    private long dueNanos;
    private long sentNanos = now - Replication.GAP_NANOS;

    Node(String name) {
      this.name = name;
      id = MemberId.of(name, random.nextLong());
    }

    private boolean list(
        Set<ServiceIp> ips, boolean unusedHandshakes, BiConsumer<ServiceIp, byte[]> each) {
      open.stream()
          .filter(it -> listable && ips.contains(ip(it)))
          .forEach(it -> each.accept(ip(it), flow(it)));
      now += listingMillis * MILLI;
      return listable;
    }

    private void send(MemberId to, byte[] payload) {
      bytes += payload.length;
      if (payload[1] <= ListMessage.LAST) {
        assertThat(now - sentNanos).isGreaterThanOrEqualTo(Replication.GAP_NANOS);
        sentNanos = now;
      }
      for (int copies = faulty ? random.nextInt(3) : 1; copies > 0; copies--) {
        long delay = faulty && random.nextInt(4) == 0 ? random.nextInt(3_000) : 1;
        wire.add(new Delivery(now + delay * MILLI, () -> deliver(id, to, payload)));
      }
    }

    void replicateTo(Node... replicas) {
      replication.replicate(
          Stream.of(replicas).collect(Collectors.toMap(it -> it.id, _ -> IPS)), now);
    }

    void see(List<Node> view) {
      replication.viewInstalled(view.stream().map(it -> it.id).toList(), now);
    }

    Waking takeOver(Node dead) {
      return replication.takeOver(dead.name, IPS, now);
    }
  }

  ReplicaNet(long seed, int count) {
    random = new SplittableRandom(seed);
    IntStream.range(0, count).forEach(i -> nodes.add(new Node("n" + i)));
    installView();
  }

  static ServiceIp ip(int flow) {
    return flow % 2 == 0 ? V4 : V6;
  }

  static byte[] flow(int number) {
    return ByteBuffer.allocate(FlowTable.width(ip(number))).putInt(number).array();
  }

  static BitSet numbers(Waking waking) {
    var numbers = new BitSet();
    waking.flows().forEach(flow -> numbers.set(ByteBuffer.wrap(flow).getInt()));
    return numbers;
  }

  void installView() {
    nodes.forEach(node -> node.see(nodes));
  }

  void kill(Node node) {
    nodes.remove(node);
    installView();
  }

  private void deliver(MemberId from, MemberId to, byte[] payload) {
    for (Node node : nodes) {
      if (node.id.equals(to)) {
        node.replication.receive(from, payload, now);
        node.dueNanos = now;
      }
    }
  }

  void run(long millis) {
    long end = now + millis * MILLI;
    nodes.forEach(node -> node.dueNanos = now);
    while (now < end) {
      while (!wire.isEmpty() && wire.element().nanos <= now) {
        wire.remove().action.run();
      }
      long next = end;
      for (Node node : nodes) {
        for (int ticks = 0; node.dueNanos <= now; ticks++) {
          assertThat(ticks).as("ticks without a rest").isLessThan(2);
          node.dueNanos = node.replication.tick(now);
        }
        next = Math.min(next, node.dueNanos);
      }
      now = Math.max(now, wire.isEmpty() ? next : Math.min(next, wire.element().nanos));
    }
  }
}
