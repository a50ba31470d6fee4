package dev.starling.speaker.feature;

import dev.starling.core.Note;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.announce.address.AddressFollower;
import dev.starling.speaker.connections.kernel.ForwardingExtension;
import dev.starling.speaker.serve.log.NoteLine;
import dev.starling.speaker.serve.metrics.FeatureMetrics;
import org.jspecify.annotations.Nullable;

/**
 * What an optional feature adds to the daemon. An implementation has no state; what belongs to one
 * running speaker is in its {@link FeatureEdge}.
 */
public interface SpeakerFeature {
  /**
   * Creates the feature's edge. The speaker is still being built, so the edge must not yet start a
   * thread, call back or change the host.
   */
  default FeatureEdge connect(FeatureContext speaker) {
    return FeatureEdge.NONE;
  }

  /** Returns what the feature keeps on the thread of the service addresses, or null. */
  default @Nullable AddressFollower followAddresses(AddressFollower.Context thread) {
    return null;
  }

  /**
   * Returns what the feature adds to the forwarding of connections, or null. It is called for the
   * first plan that keeps connections, so most speakers never load that code.
   */
  default @Nullable ForwardingExtension extendForwarding(ForwardingExtension.Context worker) {
    return null;
  }

  /** Returns the line of the log for a note of this feature, and null for any other note. */
  default @Nullable NoteLine lineOf(Note note) {
    return null;
  }

  /**
   * Whether these settings have the feature take a dead node's Pods away from the proxies that
   * connect to Pods directly. Without the API server, the speaker then resets such connections.
   */
  default boolean coversDirectConnections(SpeakerSettings settings) {
    return false;
  }

  /** Returns the feature's metrics, or null. */
  default @Nullable FeatureMetrics metrics() {
    return null;
  }

  /**
   * Whether the feature depends on the forwarding of connections at the moment, so that an obstacle
   * to it is a fault.
   */
  default boolean needsForwarding(Diagnosis diagnosis) {
    return false;
  }
}
