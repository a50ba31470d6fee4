package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A machine outside the cluster has a service IP, and only answers probes. */
class AddressConflictSimTest {
  @Test
  void eachOwnerReportsItUntilItIsGoneAndNothingMoves() {
    assertThat(Histories.firstFailure(Seeds.share(100), AddressConflictSimTest::run)).isEmpty();
  }

  private static void run(long seed) {
    var random = new SplittableRandom(seed);
    var cluster = new Cluster(3 + random.nextInt(2), random.nextLong(), () -> {});
    ServiceIp ip = cluster.ips.get(random.nextInt(cluster.ips.size()));
    cluster.segment.strangerHas.add(ip);
    cluster.startTogether();
    cluster.runMillis(16_000);
    SimNode owner = reportingOwner(cluster, ip);

    cluster.kill(owner.index);
    cluster.runMillis(40_000);
    SimNode heir = reportingOwner(cluster, ip);

    cluster.segment.strangerHas.clear();
    cluster.runMillis(11_000);
    assertThat(heir.speaker.diagnosis().problems()).isEmpty();
    assertThat(heir.answers(ip, cluster.nowNanos())).isTrue();
    assertThat(cluster.conflicts).as("defences").isZero();
  }

  private static SimNode reportingOwner(Cluster cluster, ServiceIp ip) {
    List<SimNode> reporting =
        cluster.nodes.stream()
            .filter(node -> node.alive && !node.speaker.diagnosis().problems().isEmpty())
            .toList();
    assertThat(reporting).singleElement().matches(node -> node.answers(ip, cluster.nowNanos()));
    assertThat(reporting.getFirst().speaker.diagnosis().problems())
        .extracting(Problem::cause, Problem::peer)
        .containsExactly(tuple("address_conflict", Segment.STRANGER.toString()));
    assertThat(reporting.getFirst().speaker.diagnosis().problems().getFirst().remedy())
        .contains("keepalived", "leave the address");
    return reporting.getFirst();
  }
}
