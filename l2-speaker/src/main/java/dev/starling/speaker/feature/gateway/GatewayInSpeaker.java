package dev.starling.speaker.feature.gateway;

import dev.starling.speaker.feature.FeatureContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.feature.SpeakerFeature;

/** Adds to the daemon a service's {@code gateway}, through which its replies leave. */
public final class GatewayInSpeaker implements SpeakerFeature {
  @Override
  public FeatureEdge connect(FeatureContext speaker) {
    return new GatewayWorker(speaker.host());
  }
}
