package dev.starling.speaker.serve.metrics;

import dev.starling.arpndp.responder.AnswerKind;
import dev.starling.arpndp.responder.Counters;
import dev.starling.arpndp.responder.FrameDropReason;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.Subnet;
import dev.starling.speaker.announce.link.Port;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.NotificationDispatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * What the metrics need beyond the status.
 *
 * @param answered frames answered, by link and address family
 * @param dropped frames not answered, by link and reason
 * @param announcements gratuitous frames sent
 * @param lost what full queues dropped, by kind
 * @param queueDepth events that wait for the loop
 * @param loopLagNanos how long the last event waited
 * @param subnets those in which the node has an address, by link
 * @param features what the edges of the optional features count
 */
public record EdgeCounters(
    List<Count> answered,
    List<Count> dropped,
    long announcements,
    Map<String, Long> lost,
    long queueDepth,
    long loopLagNanos,
    long addressErrors,
    Map<String, List<Subnet>> subnets,
    FeatureValues features) {

  /**
   * A count of frames since the start.
   *
   * @param label {@code arp} or {@code ndp}, or the reason for a drop
   */
  public record Count(String link, String label, long value) {}

  /** Reads the counters of a running speaker. */
  public static EdgeCounters of(
      PortTable ports,
      EventQueue queue,
      Loop loop,
      NotificationDispatcher notifications,
      long addressErrors,
      FeatureValues features) {
    Map<String, Long> lost = new TreeMap<>(queue.lost());
    lost.put("Note", notifications.lost());
    Map<String, List<Subnet>> subnets = new TreeMap<>();
    ports.all().forEach(port -> subnets.put(port.name(), port.state().subnets()));
    return new EdgeCounters(
        answered(ports),
        dropped(ports),
        ports.all().stream().mapToLong(Port::announced).sum(),
        lost,
        queue.depth(),
        loop.lagNanos(),
        addressErrors,
        subnets,
        features);
  }

  private static List<Count> answered(PortTable ports) {
    List<Count> counts = new ArrayList<>();
    for (Port port : ports.all()) {
      Counters counters = port.responder().counters();
      ToLongFunction<AnswerKind> of = counters::answered;
      long arp = of.applyAsLong(AnswerKind.ARP_REQUEST) + of.applyAsLong(AnswerKind.ARP_PROBE);
      long ndp =
          of.applyAsLong(AnswerKind.SOLICITATION)
              + of.applyAsLong(AnswerKind.DUPLICATE_ADDRESS_PROBE);
      counts.add(new Count(port.name(), "arp", arp));
      counts.add(new Count(port.name(), "ndp", ndp));
    }
    return counts;
  }

  private static List<Count> dropped(PortTable ports) {
    List<Count> counts = new ArrayList<>();
    for (Port port : ports.all()) {
      Counters counters = port.responder().counters();
      for (FrameDropReason reason : FrameDropReason.values()) {
        String label = reason.name().toLowerCase(Locale.ROOT);
        counts.add(new Count(port.name(), label, counters.dropped(reason)));
      }
      counts.add(new Count(port.name(), "capture_full", port.kernelDrops()));
    }
    return counts;
  }
}
