package dev.starling.core.ownership;

import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.facts;
import static dev.starling.core.Cast.ipOf;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.service;
import static dev.starling.core.Cast.setOf;
import static dev.starling.core.ownership.Elections.elect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.cluster.QuorumStatus;
import dev.starling.election.Exclusion;
import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnerTableTest {
  private static final QuorumStatus MAJORITY =
      new QuorumStatus(3, 3, 3, false, false, false, false, false);
  private static final QuorumStatus MINORITY =
      new QuorumStatus(2, 2, 4, false, false, false, false, false);
  private static final QuorumStatus ISOLATED =
      new QuorumStatus(1, 1, 3, false, false, false, false, false);

  private final ServiceIp first = ipOf("a", "b", "c");
  private final ServiceIp second = ipOf("b", "a", "c");
  private final ServiceIp lock = ipOf("c", "b", "a");
  private final OwnerTable ownership = new OwnerTable();

  @BeforeEach
  void planThree() {
    ownership.plan(
        plan(setOf("a", "b", "c"), service(false, first, second), service(true, lock)),
        setOf("a", "b", "c"));
  }

  @Test
  void firstCandidateOwns() {
    elect(ownership, facts("a", "b", "c"), MAJORITY, null, 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "a", second, "b", lock, "c"));
    elect(ownership, facts("b", "c"), MAJORITY, null, 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "b", second, "b", lock, "c"));
    elect(ownership, facts(), MAJORITY, null, 0);
    assertThat(ownership.owners()).isEmpty();
  }

  @Test
  void policyDecidesWhatASideClaims() {
    elect(ownership, facts("a", "c"), MINORITY, null, 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "a", second, "a"));
    elect(ownership, facts("a"), ISOLATED, null, 0);
    assertThat(ownership.owners()).isEmpty();
  }

  @Test
  void patientNodeKeepsWhatItHasButGainsNothing() {
    elect(ownership, facts("a", "b", "c"), MAJORITY, null, 0);
    elect(ownership, facts("a", "c"), MAJORITY, "a", 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "a", lock, "c"));
    elect(ownership, facts("a", "c"), MAJORITY, null, 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "a", second, "a", lock, "c"));
  }

  @Test
  void patienceIsForOneNodeOnly() {
    elect(ownership, facts("a", "b", "c"), MAJORITY, null, 0);
    elect(ownership, facts("b", "c"), MAJORITY, "c", 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "b", second, "b", lock, "c"));
  }

  @Test
  void ageOfAnOwnerIsThatOfItsLastChange() {
    long start = -3 * MILLI_NANOS;
    elect(ownership, facts("a", "b", "c"), MAJORITY, null, start);
    elect(ownership, facts("a", "c"), MAJORITY, null, start + 7 * MILLI_NANOS);
    assertThat(ownership.outcome().sinceMillis(first, start + 10 * MILLI_NANOS)).isEqualTo(10);
    assertThat(ownership.outcome().sinceMillis(second, start + 10 * MILLI_NANOS)).isEqualTo(3);
  }

  @Test
  void anOutcomeStaysWhatItWasWhenTheNextElectionAndPlanCome() {
    elect(ownership, facts("a", "b", "c"), MAJORITY, null, 0);
    OwnerTable.Outcome outcome = ownership.outcome();
    elect(ownership, facts("a", "c"), MAJORITY, null, 7 * MILLI_NANOS);
    ownership.plan(plan(setOf("a"), service(false, first)), setOf("a", "b", "c"));

    assertThat(outcome.rankings()).containsOnlyKeys(first, second, lock);
    assertThat(outcome.owners()).isEqualTo(Map.of(first, "a", second, "b", lock, "c"));
    assertThat(outcome.sinceMillis(second, 10 * MILLI_NANOS)).isEqualTo(10);
    assertThat(ownership.outcome().sinceMillis(first, 10 * MILLI_NANOS)).isEqualTo(10);
  }

  @Test
  void electionWithTheSameOutcomeLeavesTheMapAsItIs() {
    elect(ownership, facts("a", "b", "c"), MAJORITY, null, 0);
    var before = ownership.owners();
    elect(ownership, facts("a", "b", "c", "d"), MAJORITY, null, 0);
    assertThat(ownership.owners()).isSameAs(before);
    ownership.plan(plan(setOf("a"), service(false, first)), setOf("a", "b", "c"));
    elect(ownership, facts("a", "b", "c"), MAJORITY, null, 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "a"));
    assertThat(before).containsOnlyKeys(first, second, lock);
  }

  @Test
  void newPlanForgetsIpsThatNobodyWants() {
    ownership.plan(plan(setOf("a"), service(false, first)), setOf("a", "b", "c"));
    assertThat(ownership.rankings()).containsOnlyKeys(first);
    assertThat(ownership.serviceOf(second)).isNull();
    elect(ownership, facts("b"), MAJORITY, null, 0);
    assertThat(ownership.owners()).isEqualTo(Map.of(first, "b"));
  }

  @Test
  void theSuccessorIsTheWinnerWithoutThatNode() {
    IpRanking ranking = Objects.requireNonNull(ownership.rankings().get(second));
    assertThat(ranking.successor("b", facts("a", "b", "c"))).isEqualTo("a");
    assertThat(ranking.successor("a", facts("a", "b", "c"))).isEqualTo("b");
    assertThat(ranking.successor("b", facts("b"))).isNull();
  }

  @Test
  void rankingHasTheReasons() {
    var ranking =
        Objects.requireNonNull(ownership.rankings().get(second)).candidates(facts("a", "c"));
    assertThat(ranking.candidates()).containsExactly("a", "c");
    assertThat(ranking.excluded()).isEqualTo(Map.of("b", Exclusion.NOT_A_MEMBER));
  }
}
