package dev.starling.speaker.feature.balance;

import dev.starling.core.Note;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.balance.buckets.BalancedIps;
import dev.starling.core.connections.balance.buckets.SharesChanged;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.speaker.connections.kernel.ForwardingExtension;
import dev.starling.speaker.feature.FeatureContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.feature.SpeakerFeature;
import dev.starling.speaker.serve.log.NoteLine;
import dev.starling.speaker.serve.metrics.FeatureMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Adds to the daemon the setting {@code balance}, which divides the flows of an IP among several
 * nodes.
 */
public final class BalanceInSpeaker implements SpeakerFeature {
  @Override
  public FeatureEdge connect(FeatureContext speaker) {
    return new FinalDrainTimer();
  }

  @Override
  public FeatureMetrics metrics() {
    return new BalanceMetrics();
  }

  @Override
  public boolean needsForwarding(Diagnosis diagnosis) {
    return !BalancedIps.in(diagnosis.features()).isEmpty();
  }

  @Override
  public ForwardingExtension extendForwarding(ForwardingExtension.Context worker) {
    return new BucketForwarding(worker);
  }

  @Override
  public @Nullable NoteLine lineOf(Note note) {
    return note instanceof SharesChanged changed ? sharesChanged(changed) : null;
  }

  private static NoteLine sharesChanged(SharesChanged changed) {
    BalanceStatus status = changed.status();
    List<String> groups = new ArrayList<>();
    for (BalanceStatus.Shares group : status.groups()) {
      groups.add(
          group.weights().keySet().stream()
              .map(node -> node + " " + Math.round(100 * group.of(node)) + "%")
              .collect(Collectors.joining(", ")));
    }
    String shares = String.join("; ", groups);
    String alone = status.alone() == null ? "" : status.alone().name();
    return new NoteLine.Draft("shares-changed", Level.INFO)
        .with("ip", changed.ip())
        .with("ips", changed.ips())
        .with("shares", shares)
        .with("alone", alone)
        .says(
            "new flows to "
                + NoteLine.firstOf(changed.ip(), changed.ips())
                + " go to "
                + (shares.isEmpty() ? "no node" : shares)
                + (alone.isEmpty() ? "" : ": " + alone.toLowerCase(Locale.ROOT).replace('_', ' ')));
  }
}
