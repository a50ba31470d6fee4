package dev.starling.core.announce.provider;

import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * An IP whose owner has not confirmed that the provider routes it there.
 *
 * @param unserved whether no other member serves it meanwhile
 */
public record PendingRoute(ServiceIp ip, String owner, boolean unserved) {
  /** Returns the problem. {@code detail} is empty, or a space and a sentence. */
  public Problem problem(String detail) {
    return new Problem(
        (unserved ? ProviderProblem.PROVIDER_UNROUTED : ProviderProblem.PROVIDER_PENDING).word(),
        "",
        "%s owns %s, but routeCommand has yet to %s the provider's route.%s"
            .formatted(owner, ip, unserved ? "set" : "confirm", detail),
        "The speaker repeats the command. If it keeps failing, check the provider's API and the"
            + " credentials on "
            + owner
            + ", or drain that node.",
        List.of(ip.text()));
  }
}
