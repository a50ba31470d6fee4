package dev.starling.kube.write.frrk8s.rules;

import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.frr.state.FrrState;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What has become of the routes that frr-k8s is to send. {@link Assessment} makes it. The daemon
 * shows it in the status, and tells the core which sessions work.
 *
 * <p>The speaker's wish alone would mislead: while the API server is down, a new route is not sent,
 * and a drained node goes on sending its old ones.
 *
 * @param routerId null if FRR chooses it
 * @param missing the prefixes that a problem keeps from the routers
 * @param held the prefixes that frr-k8s goes on sending, whether or not they are desired
 * @param working the names of the peers whose sessions are known to be up
 */
public record Delivery(
    FrrConfigurationName target,
    FrrState frr,
    @Nullable ServiceIp routerId,
    Set<String> missing,
    Set<String> held,
    Set<String> working,
    List<Problem> problems) {
  /** Returns the state before the first answer of the API server. */
  public static Delivery unknown(FrrConfigurationName target) {
    return new Delivery(
        target,
        FrrState.NONE.behind(),
        /* routerId= */ null,
        /* missing= */ Set.of(),
        /* held= */ Set.of(),
        /* working= */ Set.of(),
        /* problems= */ List.of());
  }
}
