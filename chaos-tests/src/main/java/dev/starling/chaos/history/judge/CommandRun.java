package dev.starling.chaos.history.judge;

/**
 * One run of the database's {@code onClaim} or {@code onRelease}. A power cut counts as a release.
 *
 * @param reason the value of {@code STARLING_REASON}
 */
public record CommandRun(double at, String host, boolean claim, String reason) {}
