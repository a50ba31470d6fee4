package dev.starling.speaker.report.overview.peers;

import dev.starling.speaker.status.json.JsonTree;
import org.jspecify.annotations.Nullable;

/**
 * What a member has said about itself.
 *
 * @param receivedNanos when it arrived
 * @param clockOffsetMillis the member's clock minus this one's; null until a quick reply has shown
 *     it
 */
public record PeerReport(JsonTree fields, long receivedNanos, @Nullable Long clockOffsetMillis) {}
