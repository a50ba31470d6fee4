package dev.starling.speaker.feature.marks;

import dev.starling.speaker.feature.SpeakerFeature;

/**
 * Adds to the daemon the setting {@code kubernetes.deadNodes}, which marks the Pods of a dead node
 * as not ready.
 */
public final class MarksInSpeaker implements SpeakerFeature {}
