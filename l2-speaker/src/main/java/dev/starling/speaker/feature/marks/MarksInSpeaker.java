package dev.starling.speaker.feature.marks;

import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.marks.DeadNodeMode;
import dev.starling.settings.config.marks.MarkSettings;
import dev.starling.speaker.feature.FeatureContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.feature.SpeakerFeature;
import dev.starling.speaker.serve.metrics.FeatureMetrics;

/**
 * Adds to the daemon the setting {@code kubernetes.deadNodes}, which marks the Pods of a dead node
 * as not ready.
 */
public final class MarksInSpeaker implements SpeakerFeature {
  @Override
  public FeatureEdge connect(FeatureContext speaker) {
    SpeakerSettings settings = speaker.settings().get();
    KubernetesSection kubernetes = settings.kubernetes();
    return kubernetes == null || MarkSettings.of(settings).mode() == DeadNodeMode.IGNORE
        ? FeatureEdge.NONE
        : new MarksEdge(settings.node(), kubernetes, speaker.peers());
  }

  @Override
  public boolean coversDirectConnections(SpeakerSettings settings) {
    MarkSettings marks = MarkSettings.of(settings);
    return marks.backends() && marks.mode() == DeadNodeMode.MARK;
  }

  @Override
  public FeatureMetrics metrics() {
    return new DeadNodeMetrics();
  }
}
