package dev.starling.speaker.kube.plan.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.kube.model.RetainedIps;
import dev.starling.speaker.kube.model.RetainedIps.Holding;
import dev.starling.speaker.kube.model.RetainedIps.Origin;
import dev.starling.speaker.kube.model.bgp.BgpKind;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is announced, on layer 2 and by BGP, after a pool has moved to another range. */
class RetainedIpsTest {
  private static final String OLD = "198.51.100.1";

  private final BgpCluster cluster = new BgpCluster();
  private Origin recorded = new Origin("main", false);
  private RetainedIps retained = new RetainedIps(_ -> recorded);
  private Set<Holding> claims = Set.of();
  private long now;

  @BeforeEach
  void changeTheRange() {
    cluster.retention = snapshot -> retained.apply(snapshot, List.of(), claims, now).snapshot();
    cluster.put(BgpKind.PEER, "tor", BgpCluster.TOR);
    cluster.put(BgpKind.ADVERTISEMENT, "all", "'aggregationLength':24");
    cluster.onLayer2("");
    cluster.pool("other", "", "198.18.0.0/24");
    web("one", OLD);
    assertAnnounced(true);
    cluster.pool("main", "", "203.0.113.0/24");
  }

  private void web(String uid, String ip) {
    cluster.service("web", "'uid':'" + uid + "'", "", ip);
  }

  private void assertAnnounced(boolean announced) {
    BgpPlanner.Result result = cluster.plan();
    assertThat(result.planned().plan().services()).as("layer 2").hasSize(announced ? 1 : 0);
    assertThat(result.bgp().services()).as("BGP").hasSize(announced ? 1 : 0);
  }

  @Test
  void theOldIpStaysAsAHostRouteUntilTheServiceIsRenumbered() {
    assertAnnounced(true);
    assertThat(cluster.routed("n1", "web").advertisements().getFirst().lengthV4()).isEqualTo(32);

    web("one", "203.0.113.1");
    assertThat(cluster.routed("n1", "web").advertisements().getFirst().lengthV4()).isEqualTo(24);

    web("one", OLD);
    assertAnnounced(false);
  }

  @ParameterizedTest
  @CsvSource({"one, 198.51.100.2", "two, 198.51.100.1"})
  void aStatusAloneProvesNothing(String uid, String ip) {
    claims = Set.of(new Holding("one", ServiceIp.of(OLD)));
    web(uid, ip);
    assertAnnounced(false);
  }

  @Test
  void aNewSpeakerNeedsTheClaim() {
    retained = new RetainedIps(_ -> recorded);
    assertAnnounced(false);

    claims = Set.of(new Holding("one", ServiceIp.of(OLD)));
    assertAnnounced(true);
  }

  @ParameterizedTest
  @CsvSource({"other, false", "main, true", "'', false"})
  void anEditedAnnotationSelectsNoOtherPool(String pool, boolean inSettings) {
    recorded = new Origin(pool, inSettings);
    assertAnnounced(false);
  }

  @Test
  void aDeletedPoolRetainsNothing() {
    cluster.pools.remove("main");
    assertAnnounced(false);
  }

  @Test
  void anIpThatIsNeverRenumberedGoesAtTheLimit() {
    claims = Set.of(new Holding("one", ServiceIp.of(OLD)));
    assertAnnounced(true);
    now = RetainedIps.LIMIT.toNanos() - 1;
    assertAnnounced(true);
    now++;
    assertAnnounced(false);
    now++;
    assertAnnounced(false);
  }
}
