package dev.starling.core.connections.requests;

import dev.starling.core.connections.buckets.Balance;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code connections} and {@code balance} of one IP.
 *
 * @param drain how long open connections stay with a node that has lost the IP; zero is off
 * @param reset whether the clients of a dead node are woken
 * @param hasBackend false if this node has nothing left to serve a connection, such as a local Pod
 * @param balance null unless the IP is balanced, which needs a drain
 */
public record ConnectionRule(
    String service, Duration drain, boolean reset, boolean hasBackend, @Nullable Balance balance) {
  /** The rule of an IP that only its owner serves. */
  public ConnectionRule(String service, Duration drain, boolean reset, boolean hasBackend) {
    this(service, drain, reset, hasBackend, null);
  }

  public boolean drains() {
    return drain.isPositive();
  }
}
