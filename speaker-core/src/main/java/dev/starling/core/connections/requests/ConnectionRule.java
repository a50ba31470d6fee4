package dev.starling.core.connections.requests;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the plan says about the open connections of one IP. The plan's source derives it from the
 * setting {@code connections}; the core and the kernel's edges read it.
 *
 * @param drain how long open connections stay with a node that has lost the IP; zero is off
 * @param reset whether the clients of a dead node are woken
 * @param hasBackend false if this node has nothing left to serve a connection, such as a local Pod
 * @param activeActive null if only the owner takes new flows. Any other value needs a drain
 */
public record ConnectionRule(
    String service,
    Duration drain,
    boolean reset,
    boolean hasBackend,
    @Nullable ActiveActive activeActive) {
  /** Returns a rule without resets, for an IP that has a backend here and one serving node. */
  public static ConnectionRule of(String service, Duration drain) {
    return new ConnectionRule(service, drain, /* reset= */ false, /* hasBackend= */ true, null);
  }

  public ConnectionRule withReset(boolean next) {
    return new ConnectionRule(service, drain, next, hasBackend, activeActive);
  }

  public ConnectionRule withBackend(boolean next) {
    return new ConnectionRule(service, drain, reset, next, activeActive);
  }

  public boolean drains() {
    return drain.isPositive();
  }

  /** Whether several nodes take new flows of the IP at the same time. */
  public boolean isActiveActive() {
    return activeActive != null;
  }
}
