package dev.starling.cli.drain;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the operator has asked for.
 *
 * @param reason the word in the node's status for the drain that the caller sets or clears, such as
 *     {@code DRAIN_ANNOTATION}; undrain reports every other reason instead of waiting for it
 * @param drain false to undrain
 * @param force whether to drain even if an IP would be lost
 * @param connectionWait how long to wait for open connections after the move; null not to wait
 * @param strict whether to refuse, or to fail, unless every connection is known to be kept
 */
public record DrainRequest(
    String node,
    String reason,
    boolean drain,
    boolean force,
    Duration timeout,
    boolean json,
    @Nullable Duration connectionWait,
    boolean strict) {}
