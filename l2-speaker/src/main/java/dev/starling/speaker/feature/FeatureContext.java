package dev.starling.speaker.feature;

import dev.starling.core.Event;
import dev.starling.membership.PeerQueries;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.connections.kernel.KernelWorker;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a speaker offers to the edges of its features.
 *
 * @param settings returns those that are in force
 * @param core queues an event that must not be lost
 * @param peers asks the other speakers, and answers them
 */
public record FeatureContext(
    Supplier<SpeakerSettings> settings,
    Consumer<Event> core,
    KernelWorker.Host host,
    PeerQueries peers) {}
