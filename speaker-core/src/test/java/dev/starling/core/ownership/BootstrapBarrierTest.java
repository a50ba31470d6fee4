package dev.starling.core.ownership;

import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ServicePlan;
import dev.starling.core.step.time.Instants;
import dev.starling.election.Demand;
import dev.starling.election.Eligibility;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class BootstrapBarrierTest {
  private static final long START = 7;
  private static final ServiceIp IP = ServiceIp.of("192.0.2.80");

  private final BootstrapBarrier bootstrap = new BootstrapBarrier("b");

  @Test
  void whatWillBeAnothersIsLeftToIt() {
    var facts = facts(false, true, false);
    bootstrap.update(facts, false, START);

    assertThat(
            bootstrap.isForAnotherNode(
                wanted("a", "b", "c"), bootstrap.expectedFacts(facts, setOf("eth0"))))
        .isTrue();
    assertThat(
            bootstrap.isForAnotherNode(
                wanted("b", "a", "c"), bootstrap.expectedFacts(facts, setOf("eth0"))))
        .isFalse();
  }

  @Test
  void itIsOverWhenTheFirstHasSettledForLongEnough() {
    var nobody = facts(false, false, false);
    bootstrap.update(nobody, false, START);
    assertThat(bootstrap.deadlineNanos()).isEqualTo(Instants.NEVER);
    assertThat(bootstrap.expectedFacts(nobody, setOf("eth0"))).hasSize(3);

    var one = facts(false, false, true);
    bootstrap.update(one, false, 2 * START);
    long end = 2 * START + BootstrapBarrier.LIMIT_NANOS;
    assertThat(bootstrap.deadlineNanos()).isEqualTo(end);
    bootstrap.update(one, false, end - 1);
    assertThat(bootstrap.expectedFacts(one, setOf("eth0"))).isNotEmpty();

    bootstrap.update(one, false, end);
    assertThat(bootstrap.expectedFacts(one, setOf("eth0"))).isEmpty();
    assertThat(
            bootstrap.isForAnotherNode(
                wanted("a", "b", "c"), bootstrap.expectedFacts(one, setOf("eth0"))))
        .isFalse();
    assertThat(bootstrap.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void itIsOverForGoodWhenAllHaveSettled() {
    bootstrap.update(facts(true, true, true), false, START);
    var later = facts(false, true, false);
    bootstrap.update(later, false, START);
    assertThat(bootstrap.expectedFacts(later, setOf("eth0"))).isEmpty();
  }

  @Test
  void whoeverHasNoLinkYetIsTakenToGetThoseThatAreNamed() {
    var facts = facts(true, true, true);
    facts.put("a", new NodeFacts("a", true, true, false, setOf(), Collections.emptySortedSet()));
    bootstrap.update(facts, false, START);
    var expectedFacts = bootstrap.expectedFacts(facts, setOf("eth0"));
    assertThat(bootstrap.isForAnotherNode(wanted("a", "b", "c"), expectedFacts)).isTrue();
    assertThat(bootstrap.isForAnotherNode(wanted("b", "a", "c"), expectedFacts)).isFalse();

    bootstrap.update(facts(true, true, true), false, START);
    assertThat(bootstrap.isOver()).isTrue();
  }

  @Test
  void aGroupInWhichSomebodyHadSettledBeforeAnswersAlready() {
    var facts = facts(false, true, false);
    bootstrap.update(facts, true, START);
    assertThat(bootstrap.expectedFacts(facts, setOf("eth0"))).isEmpty();
  }

  private static SortedMap<String, NodeFacts> facts(boolean a, boolean b, boolean c) {
    SortedMap<String, NodeFacts> facts = new TreeMap<>();
    facts.put("a", new NodeFacts("a", true, a, false, setOf("eth0"), Collections.emptySortedSet()));
    facts.put("b", new NodeFacts("b", true, b, false, setOf("eth0"), Collections.emptySortedSet()));
    facts.put("c", new NodeFacts("c", true, c, false, setOf("eth0"), Collections.emptySortedSet()));
    return facts;
  }

  private static IpRanking wanted(String... order) {
    var service = ServicePlan.alike("web", new TreeSet<>(List.of(IP)), setOf("eth0"), null, false);
    Eligibility eligibility = service.eligibility();
    return new IpRanking(
        service,
        new Demand(IP, eligibility, Collections.emptySortedSet()),
        List.of(order),
        List.of(order));
  }
}
