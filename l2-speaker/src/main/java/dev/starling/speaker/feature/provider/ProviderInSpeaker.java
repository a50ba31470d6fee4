package dev.starling.speaker.feature.provider;

import dev.starling.speaker.feature.FeatureContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.feature.SpeakerFeature;

/** Adds to the daemon the IPs that a hosting provider routes to their owner. */
public final class ProviderInSpeaker implements SpeakerFeature {
  @Override
  public FeatureEdge connect(FeatureContext speaker) {
    return new ProviderEdge(speaker);
  }
}
