package dev.starling.speaker.cli.drain;

import java.time.Duration;

/**
 * What the operator has asked for.
 *
 * @param reason the word in the node's status for the drain that the caller sets or clears, such as
 *     {@code DRAIN_ANNOTATION}; undrain reports every other reason instead of waiting for it
 * @param drain false to undrain
 * @param force whether to drain even if an IP would be lost
 */
public record DrainRequest(
    String node, String reason, boolean drain, boolean force, Duration timeout, boolean json) {}
