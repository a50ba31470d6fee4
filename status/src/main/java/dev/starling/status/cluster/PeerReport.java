package dev.starling.status.cluster;

import org.jspecify.annotations.Nullable;

/**
 * What a member has said about itself.
 *
 * @param receivedNanos when it arrived
 * @param clockOffsetMillis the member's clock minus this one's; null until a quick reply has shown
 *     it
 */
public record PeerReport(
    NodeReport.Stamped sent, long receivedNanos, @Nullable Long clockOffsetMillis) {}
