package dev.starling.membership.jgroups.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.Test;

class HelloTargetsTest {
  private static final List<ExpectedHosts.Host> MANY =
      IntStream.range(0, 1_000).mapToObj(HelloTargetsTest::host).toList();

  private final HelloTargets greetings = new HelloTargets();

  @Test
  void allAreGreetedInTurnAndFewInARound() {
    Set<ExpectedHosts.Host> greeted = new HashSet<>();
    for (int round = 0; round < MANY.size() / 2; round++) {
      Set<ExpectedHosts.Host> now = greetings.round(MANY, Set.of());
      assertThat(now).hasSize(2);
      greeted.addAll(now);
    }
    assertThat(greeted).hasSameSizeAs(MANY);
  }

  /** Or their proofs of the path have run out before the check for a merge. */
  @Test
  void whoHasMadeAnotherViewIsGreetedInEachRound() {
    for (int round = 0; round < MANY.size(); round++) {
      assertThat(nodes(greetings.round(MANY, Set.of(700L, 2_000L)))).contains(700L);
    }
  }

  @Test
  void manyMakersAreGreetedInTurn() {
    Set<Long> makers = LongStream.range(500, 600).boxed().collect(Collectors.toSet());
    Set<Long> greeted = new HashSet<>();
    for (int round = 0; round < makers.size() / 2; round++) {
      Set<ExpectedHosts.Host> now = greetings.round(MANY, makers);
      assertThat(now).hasSizeLessThanOrEqualTo(4);
      greeted.addAll(nodes(now));
    }
    assertThat(greeted).containsAll(makers);
  }

  @Test
  void ofTooManyThoseAreHailedThatWereMembersLast() {
    greetings.viewInstalled(LongStream.range(0, 300).boxed().collect(Collectors.toSet()));
    greetings.viewInstalled(LongStream.range(250, 300).boxed().collect(Collectors.toSet()));
    greetings.viewInstalled(Set.of(299L));

    Set<Long> hailed = nodes(greetings.all(MANY.subList(0, 299)));

    assertThat(hailed).hasSize(100).containsAll(LongStream.range(250, 299).boxed().toList());
    assertThat(hailed).allMatch(node -> node < 300);
    assertThat(greetings.all(MANY.subList(0, 50))).hasSize(50);
  }

  private static Set<Long> nodes(Set<ExpectedHosts.Host> hosts) {
    return hosts.stream().map(ExpectedHosts.Host::node).collect(Collectors.toSet());
  }

  private static ExpectedHosts.Host host(int number) {
    return new ExpectedHosts.Host(
        number, "n" + number, new IpAddress(InetAddress.getLoopbackAddress(), 1_000 + number));
  }
}
