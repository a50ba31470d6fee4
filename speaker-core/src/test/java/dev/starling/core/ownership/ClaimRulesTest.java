package dev.starling.core.ownership;

import static dev.starling.core.Cast.facts;
import static dev.starling.core.Cast.ipOf;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.service;
import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Silence;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.UniqueGuard;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** This node is a. It wins {@code web} and {@code lock}, and b wins {@code theirs}. */
class ClaimRulesTest {
  private static final ClaimRules.Quorum QUORUM =
      ClaimRules.Quorum.of(
          new QuorumStatus(2, 2, 3, false, false, false, false, false), false, Set.of());
  private static final ClaimRules.Quorum MINORITY =
      ClaimRules.Quorum.of(
          new QuorumStatus(2, 2, 4, false, false, false, false, false), false, Set.of());

  private final ServiceIp web = ipOf("a", "b", "c");
  private final ServiceIp lock = ipOf("a", "c", "b");
  private final ServiceIp theirs = ipOf("b", "a", "c");
  private final SortedSet<ServiceIp> all = new TreeSet<>(List.of(web, lock, theirs));
  private final OwnerTable table = new OwnerTable();

  @BeforeEach
  void planThree() {
    var nodes = setOf("a", "b", "c");
    table.plan(plan(nodes, service(false, web, theirs), service(true, lock)), nodes);
  }

  @Test
  void eachRuleGivesItsOwnReason() {
    assertThat(objections(MINORITY)).isEqualTo(Map.of(lock, Silence.NO_MAJORITY));
    assertThat(objections(new ClaimRules.Guard(UniqueGuard.Verdict.UNSUPPORTED)))
        .isEqualTo(Map.of(lock, Silence.UNIQUE_NEEDS_OBSERVERS));
    assertThat(objections(new ClaimRules.Fencing(true, false, setOf())))
        .isEqualTo(Map.of(lock, Silence.SUCCESSION));
    assertThat(objections(new ClaimRules.PlacementDelay(all)))
        .isEqualTo(ownIps(Silence.AWAITING_HEALTHY_NODE));
    assertThat(objections(new ClaimRules.ProxyRules(all)))
        .isEqualTo(ownIps(Silence.AWAITING_PROXY));
    assertThat(objections(new ClaimRules.Descriptions(false, QUORUM)))
        .isEqualTo(ownIps(Silence.AWAITING_PEERS));
  }

  @Test
  void theFirstObjectionIsTheReason() {
    assertThat(objections(MINORITY, new ClaimRules.ProxyRules(all)))
        .isEqualTo(Map.of(lock, Silence.NO_MAJORITY, web, Silence.AWAITING_PROXY));
  }

  @Test
  void aDelayTakesNoIpFromItsOwner() {
    Ballot first = propose();
    first.decide(List.of(QUORUM));
    table.apply(first, 0);
    assertThat(
            objections(
                new ClaimRules.Guard(UniqueGuard.Verdict.FROZEN),
                new ClaimRules.Fencing(true, false, setOf()),
                new ClaimRules.PlacementDelay(all),
                new ClaimRules.ProxyRules(all),
                new ClaimRules.Descriptions(false, QUORUM)))
        .isEmpty();
  }

  @Test
  void probesRunDespiteTheQuorumRuleButNotDuringOtherDelays() {
    ClaimRule probe = _ -> Silence.ASKING;
    assertThat(propose().probeRequests(List.of(MINORITY, probe), probe))
        .extracting(it -> Map.entry(it.ip(), it.claimable()))
        .containsExactlyInAnyOrder(Map.entry(web, true), Map.entry(lock, false));
    assertThat(propose().probeRequests(List.of(new ClaimRules.ProxyRules(all), probe), probe))
        .isEmpty();
  }

  private Map<ServiceIp, Silence> ownIps(Silence reason) {
    return Map.of(web, reason, lock, reason);
  }

  private Ballot propose() {
    return Ballot.propose("a", facts("a", "b"), table, ClaimRule.NONE, (_, _, _) -> false);
  }

  private Map<ServiceIp, Silence> objections(ClaimRule... rules) {
    Ballot ballot = propose();
    ballot.decide(List.of(rules));
    return ballot.objections.stream()
        .collect(Collectors.toMap(it -> it.proposal().ip(), Ballot.Objection::reason));
  }
}
