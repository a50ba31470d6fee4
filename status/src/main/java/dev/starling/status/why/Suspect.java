package dev.starling.status.why;

import java.time.Duration;
import java.util.List;

/**
 * A sign that no node announces a Service.
 *
 * @param code the reason, as the plan or the election spells it
 * @param routed whether the Service has routes, of which only each member itself knows
 */
public record Suspect(String code, boolean routed) {
  /** No router has a route to an IP of the Service. */
  public static final Suspect NO_ROUTE = new Suspect("noRoute", /* routed= */ true);

  /** The code of a Service without an IP while this speaker assigns none. */
  public static final String NO_ALLOCATOR = "noAllocator";

  /** The patience with a state that ends by itself. */
  private static final Duration TRANSIENT = Duration.ofSeconds(30);

  /** Whether every new Service passes through this state. */
  boolean isWaiting() {
    return code.equals("noIPAllocated")
        || code.equals(NO_ALLOCATOR)
        || code.equals("noServableEndpoint");
  }

  public boolean needsPeers() {
    return routed && !isWaiting();
  }

  /** Returns when to examine the Service again. Many may be scaled to zero for good. */
  Duration renewal() {
    return isWaiting() ? Duration.ofMinutes(10) : Duration.ofSeconds(30);
  }

  /** Returns for how long a healthy cluster may show this sign. */
  Duration patience(List<? extends WhyFeature> features) {
    if (features.stream().anyMatch(it -> it.delay(code) != null)) {
      return TRANSIENT;
    }
    return switch (code) {
      case "noRoute",
          "NO_MAJORITY",
          "ISOLATED",
          "ASKING",
          "SUCCESSION",
          "AWAITING_OWNER",
          "AWAITING_DEMOTION",
          "AWAITING_FENCE",
          "AWAITING_TERM",
          "AWAITING_PEERS",
          "AWAITING_HEALTHY_NODE",
          "AWAITING_PROXY",
          "YIELDING",
          "LOCAL_STALL",
          "SETTLING" ->
          TRANSIENT;
      // Another allocator has assigned by then, if there is one.
      case NO_ALLOCATOR -> Duration.ofSeconds(5);
      default -> isWaiting() ? Duration.ofMinutes(2) : Duration.ZERO;
    };
  }
}
