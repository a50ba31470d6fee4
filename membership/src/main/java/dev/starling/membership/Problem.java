package dev.starling.membership;

import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * A diagnosis that holds now, for the log, the status and the metrics. It changes no decision.
 *
 * @param cause a stable snake_case word, such as {@code clock_offset}
 * @param peer the name or address of the other host; empty if the problem is this host's alone
 * @param message one sentence that says what is wrong; it should not contain a running age
 * @param remedy one sentence that says what the operator should do
 */
@Internal
public record Problem(String cause, String peer, String message, String remedy) {}
