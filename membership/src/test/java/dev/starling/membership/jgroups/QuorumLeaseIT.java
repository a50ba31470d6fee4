package dev.starling.membership.jgroups;

import static org.awaitility.Awaitility.await;

import dev.starling.membership.MemberId;
import dev.starling.membership.QuorumDemand;
import dev.starling.membership.View;
import dev.starling.membership.detect.DetectorSettings;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Sightings and signs of life on real sockets, where the members do not all observe each other. */
final class QuorumLeaseIT {
  private static final DetectorSettings PATIENT =
      DetectorSettings.of(Duration.ofMillis(100), Duration.ofSeconds(2), 16);

  @Test
  void relayedHeartbeatsGrantTheLeaseAndAreASignOfLife() {
    try (Cluster cluster = Cluster.of("quorum", 6, PATIENT)) {
      Speaker owner = cluster.speakers.getLast();
      View view = owner.view();
      Set<Long> voters = view.members().stream().map(MemberId::node).collect(Collectors.toSet());
      owner.membership.viewTaken(view);
      owner.membership.demandQuorum(new QuorumDemand(voters, view.id().sequence(), false));
      await().until(() -> owner.membership.leaseUntilNanos() - System.nanoTime() > 0);

      // The owner misses the view without it, and goes on sending heartbeats.
      owner.faults.loseFrom(cluster.without(owner));
      cluster.speakers.getFirst().suspect(owner);
      MemberId id = owner.membership.self();
      await().until(() -> cluster.speakers.stream().anyMatch(each -> each.alive.contains(id)));
      await().until(() -> cluster.speakers.getFirst().dropped.contains(id));
    }
  }
}
