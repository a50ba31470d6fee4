package dev.starling.core.connections.requests;

/**
 * A setting by which several nodes take new flows of one IP at the same time. Without one, only the
 * owner takes new flows, and other nodes merely finish their old connections.
 *
 * <p>The feature that divides the flows implements this interface with its own settings. The ring
 * needs only to know that the IP has them, because such an IP has several holders at all times, and
 * not just after a move.
 */
public interface ActiveActive {}
