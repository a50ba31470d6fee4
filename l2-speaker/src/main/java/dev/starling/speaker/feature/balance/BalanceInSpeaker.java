package dev.starling.speaker.feature.balance;

import dev.starling.speaker.feature.SpeakerFeature;

/**
 * Adds to the daemon the setting {@code balance}, which divides the flows of an IP among several
 * nodes.
 */
public final class BalanceInSpeaker implements SpeakerFeature {}
