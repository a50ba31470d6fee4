package dev.starling.speaker.feature.spread;

import dev.starling.speaker.feature.SpeakerFeature;

/**
 * Adds to the daemon the setting {@code spread: even}, which gives each node the same number of
 * IPs.
 */
public final class SpreadInSpeaker implements SpeakerFeature {}
