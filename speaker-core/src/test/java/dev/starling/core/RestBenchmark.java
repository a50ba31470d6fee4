package dev.starling.core;

import static dev.starling.core.Cast.ETH0;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.util.SortedSet;
import java.util.TreeSet;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * A step that changes nothing, for a speaker that has settled among five. It includes the search
 * for the next deadline, which the loop needs after each step.
 *
 * <p>{@code bin/jmh --baseline rest} runs this class against the jars of the last release. So it,
 * {@link Hand} and {@link Cast} may use only what both builds have.
 */
@State(Scope.Thread)
public class RestBenchmark {
  private static final String[] NODES = {"a", "b", "c", "d", "e"};
  private static final Event ACKNOWLEDGEMENT =
      new Event.MessageReceived(Cast.member("b"), new PeerMessage.Applied(0));
  private static final Event REPLY =
      new Event.ProbeAnswered(
          ETH0, ServiceIp.of("10.0.255.254"), new MacAddress(0x0200_0000_00feL));

  private Hand hand = new Hand(0);

  /** A speaker that answers for its share of 30 IPs. */
  @Setup
  public void settle() {
    SortedSet<ServiceIp> ips = new TreeSet<>();
    for (int i = 1; i <= 30; i++) {
      ips.add(ServiceIp.of("10.0.0." + i));
    }
    ServicePlan service = ServicePlan.alike("web", ips, Cast.setOf(ETH0), null, false);
    hand = Hand.settled(Cast.plan(Cast.setOf(NODES), service), NODES);
    hand.runMillis(20_000);
  }

  /** An acknowledgement that the speaker does not wait for. */
  @Benchmark
  public void acknowledgement(Blackhole sink) {
    step(ACKNOWLEDGEMENT, sink);
  }

  /** The reply to a probe of the gateway. */
  @Benchmark
  public void reply(Blackhole sink) {
    step(REPLY, sink);
  }

  private void step(Event event, Blackhole sink) {
    sink.consume(hand.speaker.step(event, hand.nowNanos, hand.nowNanos));
    sink.consume(hand.speaker.nextDeadlineNanos());
  }
}
