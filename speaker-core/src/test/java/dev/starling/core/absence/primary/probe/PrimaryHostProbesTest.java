package dev.starling.core.absence.primary.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrimaryHostProbesTest {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final ServiceIp OWN = ServiceIp.of("192.0.2.11");
  private static final ServiceIp ROUTER = ServiceIp.of("192.0.2.1");

  private final MemberTable members = new MemberTable(MemberId.of("n1", 1), "n1");
  private final OwnLinks own = new OwnLinks();
  private final TieLinks links =
      new TieLinks(new LinkTable(), new LinkChecks("n1", members, new OwnerTable()), own);

  private void address(String link, ServiceIp ip, ServiceIp witness) {
    var event = new Event.LinkAddressed(link, List.of(new LinkAddress(ip, 24)), List.of(witness));
    own.addressed(event);
    links.record(event);
  }

  private long nowNanos;

  /** Probes for a second, in which only the witnesses of these links answer. */
  private Witness probe(String... answering) {
    long startNanos = nowNanos + PrimaryHostProbes.TICK_NANOS;
    nowNanos = startNanos + SECOND_NANOS;
    links.witnessed().forEach(link -> link.beginProbes(startNanos));
    for (long now = startNanos; now <= nowNanos; now += PrimaryHostProbes.TICK_NANOS) {
      long sent = now;
      links.witnessed().forEach(link -> link.probe(sent, new StepEffects()));
      Arrays.stream(answering).forEach(link -> own.heard(link, new OwnLinks.Reply(sent, sent)));
    }
    return links.witness(nowNanos);
  }

  @Test
  void aLinkThatOpensAfterTheFirstQuorumIsKept() {
    links.review(/* hasMajority= */ true, 0);

    address("eth0", OWN, ROUTER);
    links.review(/* hasMajority= */ true, 1);

    assertThat(links.linkTo(ROUTER)).isNotNull();
  }

  @Test
  void aTieNeedsTheWitnessesOfAllLinks() {
    address("eth0", OWN, ROUTER);
    address("eth1", ServiceIp.of("198.51.100.11"), ServiceIp.of("198.51.100.1"));

    assertThat(probe("eth0", "eth1")).isEqualTo(Witness.ANSWERS);
    assertThat(probe("eth1")).isEqualTo(Witness.SILENT);
  }

  @Test
  void aSilentWitnessIsExcusedOnlyWhileThePeersAreThere() {
    address("eth0", OWN, ROUTER);

    links.review(/* hasMajority= */ false, 0);
    links.review(/* hasMajority= */ false, 9 * SECOND_NANOS);
    assertThat(links.cards()).containsExactly(new ProbedCard(OWN, true));

    links.review(/* hasMajority= */ true, 10 * SECOND_NANOS);
    links.review(/* hasMajority= */ true, 13 * SECOND_NANOS);
    assertThat(links.witnessed()).isEmpty();
  }
}
