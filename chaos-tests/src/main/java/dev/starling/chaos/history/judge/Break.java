package dev.starling.chaos.history.judge;

/**
 * A connection to the web service that was reset or timed out.
 *
 * @param host the host that served it
 */
public record Break(String host, double opened, double at) {}
