package dev.starling.speaker.feature;

import dev.starling.settings.config.SpeakerSettings;

/**
 * What a speaker offers to the edges of its features.
 *
 * @param settings those of the start
 */
public record FeatureContext(SpeakerSettings settings) {}
