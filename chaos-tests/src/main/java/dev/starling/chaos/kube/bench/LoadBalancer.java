package dev.starling.chaos.kube.bench;

import java.io.IOException;
import java.util.List;

/** A product that runs as plain processes, with the permissions of its own manifest. */
interface LoadBalancer {
  /** The title of its column. */
  String name();

  /**
   * Installs and starts it, and waits until its speakers have found each other.
   *
   * @param assign whether it assigns IPs, or only announces them
   * @return its process ids: one speaker for each node, then any others
   */
  List<Long> start(Testbed bed, boolean assign) throws IOException;

  /** Whether the speakers assign, so that only a run without assignment shows its memory. */
  boolean assignsInSpeakers();
}
