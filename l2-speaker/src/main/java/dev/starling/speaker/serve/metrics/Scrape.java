package dev.starling.speaker.serve.metrics;

import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.status.node.GroupStatus;
import dev.starling.speaker.status.node.NodeStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The input of one scrape. The last five components repeat parts of the status, because {@link
 * MetricSources} supplies them in a form that no status can hold.
 */
record Scrape(
    NodeStatus status,
    EdgeCounters edges,
    boolean strained,
    Map<String, Long> drops,
    Map<String, Long> keyHolders,
    boolean refused,
    @Nullable KubernetesNumbers kubernetes) {

  static Scrape of(NodeStatus status, EdgeCounters edges) {
    GroupStatus group = status.membership();
    return new Scrape(
        status,
        edges,
        group.strained(),
        group.drops(),
        group.keyHolders(),
        !status.config().good(),
        status.kubernetes() == null ? null : KubernetesNumbers.of(status.kubernetes()));
  }

  static Scrape of(MetricSources sources) {
    return new Scrape(
        new StatusAssembler(sources.status().get()).build(),
        new EdgeCounters(
            sources.answered().get(),
            sources.dropped().get(),
            sources.announcements().getAsLong(),
            sources.lost().get(),
            sources.queueDepth().getAsLong(),
            sources.loopLagNanos().getAsLong(),
            0,
            Map.of(),
            null),
        sources.strained().getAsBoolean(),
        sources.datagramsDropped().get(),
        sources.keyHolders().get(),
        sources.refused().getAsBoolean(),
        sources.kubernetes().get());
  }
}
