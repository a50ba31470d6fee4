package dev.starling.chaos.bgp.router;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.ProbeLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * UDP flows to an {@link EchoServer} behind a service IP. Each has its own source port, so that a
 * router spreads them over its next hops. Every datagram is kept: run them around a fault only.
 */
public final class Flows implements AutoCloseable {
  /** A datagram counts as lost if this much time brings no answer. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  private static final int SAMPLE_MILLIS = 100;

  private record Flow(DatagramChannel channel, ProbeLog log) {}

  private final InetSocketAddress target;
  private final long intervalNanos;
  private final List<Flow> flows = new ArrayList<>();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(128);
  private final Selector selector;
  private volatile boolean open = true;

  /** Starts {@code count} flows from {@code namespace}. */
  public Flows(Namespace namespace, String ip, int count, int intervalMillis) {
    target = new InetSocketAddress(InetAddress.ofLiteral(ip), EchoServer.PORT);
    intervalNanos = Duration.ofMillis(intervalMillis).toNanos();
    selector = namespace.call(() -> openChannels(count));
    Thread.ofPlatform().name("flows").daemon().start(this::run);
  }

  /** Returns the fate of the datagrams from {@code nanos} until now. Waits for late answers. */
  public Traffic since(long nanos) {
    long end = System.nanoTime();
    long recent = Math.max(nanos, end - ANSWER_LIMIT.toNanos());
    Patience.within(ANSWER_LIMIT, () -> between(recent, end).lost() == 0);
    return between(nanos, end);
  }

  /** Waits until exactly {@code nodes} answer, and no datagram is lost for 100 ms. */
  public void awaitServedBy(Set<String> nodes, Duration limit) {
    AtomicReference<Traffic> last = new AtomicReference<>();
    Patience.await(
        "that " + nodes + " answer all flows to " + target,
        limit,
        () -> {
          long start = System.nanoTime();
          Patience.pause(SAMPLE_MILLIS);
          Traffic traffic = since(start);
          last.set(traffic);
          return traffic.lost() == 0 && traffic.nodes().equals(nodes);
        },
        () -> String.valueOf(last.get()));
  }

  @Override
  public void close() {
    open = false;
  }

  private Traffic between(long from, long to) {
    return new Traffic(
        flows.stream()
            .map(flow -> flow.log().since(from).stream().filter(each -> each.sentNanos() - to < 0))
            .map(probes -> Traffic.Flow.of(probes.toList(), to))
            .toList());
  }

  private Selector openChannels(int count) throws IOException {
    Selector opened = Selector.open();
    for (int i = 0; i < count; i++) {
      Flow flow = new Flow(DatagramChannel.open().bind(null), new ProbeLog());
      flow.channel().configureBlocking(false).register(opened, SelectionKey.OP_READ, flow);
      flows.add(flow);
    }
    return opened;
  }

  private void run() {
    Posix.hurry();
    try (selector) {
      long due = System.nanoTime();
      while (open) {
        if (System.nanoTime() - due >= 0) {
          flows.forEach(this::send);
          // A late round is skipped: a burst would count one stall of this thread many times.
          due = Math.max(due + intervalNanos, System.nanoTime());
        }
        long millis = Math.ceilDiv(due - System.nanoTime(), 1_000_000);
        selector.select(key -> receive((Flow) key.attachment()), Math.max(1, millis));
      }
      for (Flow flow : flows) {
        flow.channel().close();
      }
    } catch (IOException e) {
      throw new LabException("the flows to " + target + " ended", e);
    }
  }

  private void send(Flow flow) {
    try {
      flow.channel()
          .send(buffer.clear().putLong(flow.log().sent(System.nanoTime())).flip(), target);
    } catch (IOException e) {
      // No route at the moment: the datagram counts as lost.
    }
  }

  private void receive(Flow flow) {
    try {
      if (flow.channel().receive(buffer.clear()) != null && buffer.flip().limit() > Long.BYTES) {
        long number = buffer.getLong();
        String node = StandardCharsets.UTF_8.decode(buffer).toString();
        flow.log().answered(number, new Probe.Answer(node, System.nanoTime()));
      }
    } catch (IOException e) {
      // An unreadable answer counts as lost.
    }
  }
}
