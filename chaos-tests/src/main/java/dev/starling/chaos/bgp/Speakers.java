package dev.starling.chaos.bgp;

/** A product's speakers on the nodes of a {@link BgpLab}. Each action returns the moment before. */
public interface Speakers {
  /** Starts the speaker of a node, for the first time or after its end. */
  void start(String node);

  /** Sends a signal to the speaker of a node. */
  long signal(String node, int signal);

  /** Tells a node to withdraw its routes, or to announce them again. */
  long drain(String node, boolean drain);

  /** Makes the health check of a node's application pass or fail. */
  long setHealthy(String node, boolean healthy);

  /** Waits until the speakers would react to a fault at their usual speed. */
  void awaitCalm();
}
