package dev.starling.speaker.core.node;

import org.jspecify.annotations.Nullable;

/** What this speaker knows of one node. It outlasts views and merges. */
public final class NodeRecord {
  /** Null until a speaker of the node has described itself, and once the node is not expected. */
  @Nullable HostFacts lastKnown;

  NodeRecord() {}

  boolean isEmpty() {
    return lastKnown == null;
  }
}
