package dev.starling.speaker.core.connections;

import java.time.Duration;

/**
 * The setting {@code connections} of one IP.
 *
 * @param drain how long open connections stay with a node that has lost the IP; zero is off
 * @param reset whether the clients of a dead node are woken
 * @param hasBackend false if this node has nothing left to serve a connection, such as a local Pod
 */
public record ConnectionRule(String service, Duration drain, boolean reset, boolean hasBackend) {
  public boolean drains() {
    return drain.isPositive();
  }
}
