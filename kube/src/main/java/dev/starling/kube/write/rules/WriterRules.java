package dev.starling.kube.write.rules;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Selects what a speaker writes to the API server, from its settings. {@link Registrar} queues
 * nothing of a kind that is off, so the speaker then needs no permission for it.
 *
 * @param node this speaker's node
 * @param status whether it writes status objects
 * @param events whether it posts Events
 * @param keyPeriod the age at which the leader replaces the key, or null for no rotation
 */
public record WriterRules(
    String node, boolean status, boolean events, @Nullable Duration keyPeriod) {}
