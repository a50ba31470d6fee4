package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.DropReason;
import dev.starling.membership.Peer;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

final class HealingIT {
  /** Two groups that have never met merge within about the collecting window. */
  @Test
  void twoGroupsBecomeOneWhenTheWallBetweenThemFalls() {
    try (Cluster cluster = Cluster.expecting("healing", 4)) {
      List<Speaker> left = List.of(prepare(cluster, 1), prepare(cluster, 2));
      List<Speaker> right = List.of(prepare(cluster, 3), prepare(cluster, 4));
      cluster.startApart(left, right);
      cluster.awaitViewOf(left);
      cluster.awaitViewOf(right);
      assertThat(left.getFirst().outsiders).isEmpty();
      long start = System.nanoTime();
      cluster.speakers.forEach(speaker -> speaker.faults.heal());
      cluster.awaitViewOf(cluster.speakers);
      Measured.print("wall falls to one view", start, cluster.speakers);
      assertThat(left.getFirst().outsiders).isNotEmpty();
      assertThat(left.getFirst().view().isMerge()).isTrue();
      assertThat(left.getFirst().view().subgroups()).hasSize(2);
    }
  }

  /** Each of them is greeted every two and a half seconds, and a proof is good for less. */
  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void groupsMergeAlsoWhereAHundredOthersAreAbsent() {
    try (Cluster cluster = Cluster.expecting("absent", 104)) {
      List<Speaker> left = List.of(prepare(cluster, 1), prepare(cluster, 2));
      List<Speaker> right = List.of(prepare(cluster, 3), prepare(cluster, 4));
      cluster.startApart(left, right);
      cluster.awaitViewOf(left);
      cluster.awaitViewOf(right);
      long start = System.nanoTime();
      cluster.speakers.forEach(speaker -> speaker.faults.heal());
      cluster.awaitViewOf(cluster.speakers);
      Measured.print("the same with a hundred absent", start, cluster.speakers);
    }
  }

  /** Its kernel may have given them up; whoever has a majority need not hurry. */
  @Test
  void whoHasNoMajorityHasTheOthersSought() {
    try (Cluster cluster = Cluster.expecting("sought", 3)) {
      List<Speaker> left = List.of(prepare(cluster, 1), prepare(cluster, 2));
      Speaker right = prepare(cluster, 3);
      cluster.startApart(left, List.of(right));
      cluster.awaitViewOf(left);
      left.forEach(speaker -> speaker.sought.clear());
      await()
          .atMost(Duration.ofSeconds(5))
          .until(() -> right.sought.contains(left.getFirst().address()));
      await()
          .atMost(Duration.ofSeconds(5))
          .until(() -> right.sought.contains(left.getLast().address()));
      // They may still seek each other, whom their view has brought together.
      assertThat(left)
          .allSatisfy(speaker -> assertThat(speaker.sought).doesNotContain(right.address()));
    }
  }

  /**
   * The merge goes by one of them; what is to be said to the others must not wait in the kernel.
   */
  @Test
  void whoComesBackHasAllSoughtWithTheFirstCommonView() {
    try (Cluster cluster = Cluster.expecting("back", 12)) {
      List<Speaker> left = new ArrayList<>();
      for (int index = 1; index < 12; index++) {
        left.add(prepare(cluster, index));
      }
      Speaker right = prepare(cluster, 12);
      cluster.startApart(left, List.of(right));
      cluster.awaitViewOf(left);
      cluster.awaitViewOf(List.of(right));
      right.sought.clear();
      cluster.speakers.forEach(speaker -> speaker.faults.heal());
      cluster.awaitViewOf(cluster.speakers);
      InetAddress[] others = left.stream().map(Speaker::address).toArray(InetAddress[]::new);
      await()
          .atMost(Duration.ofSeconds(5))
          .untilAsserted(() -> assertThat(right.sought).contains(others));
    }
  }

  /** What is heard but not answered must not be merged with: that would block the next failover. */
  @Test
  void aPathThatCarriesOneWayStartsNoMerge() {
    try (Cluster cluster = Cluster.expecting("one-way", 3)) {
      List<Speaker> left = List.of(prepare(cluster, 1), prepare(cluster, 2));
      Speaker deaf = prepare(cluster, 3);
      cluster.startApart(left, List.of(deaf));
      cluster.awaitViewOf(left);
      cluster.awaitViewOf(List.of(deaf));
      deaf.faults.heal();
      deaf.faults.loseFrom(left);
      left.forEach(speaker -> speaker.faults.heal());
      Speaker first = left.getFirst();
      long said = deaf.membership.status().counts().sealed();
      await()
          .atMost(Duration.ofSeconds(5))
          .until(() -> deaf.membership.status().counts().sealed() - said >= 20);
      assertThat(first.outsiders).as("it does not hear us").isEmpty();
      assertThat(first.view().members()).hasSize(2);
      assertThat(first.membership.status().counts().merges()).isZero();
      deaf.faults.heal();
      cluster.awaitViewOf(cluster.speakers);
    }
  }

  /**
   * As a machine that was frozen until its view's maker had been restarted. To it and the others
   * that view is alive: all answer its probes.
   */
  @Test
  void whoWakesInAViewThatAllOthersHaveLeftComesBack() {
    try (Cluster cluster = Cluster.of("frozen", 4)) {
      Speaker maker = cluster.speakers.getFirst();
      Speaker frozen = cluster.speakers.getLast();
      List<Speaker> group = new ArrayList<>(cluster.without(frozen));
      frozen.faults.part(List.of(maker));
      maker.suspect(frozen);
      cluster.awaitViewOf(group);
      maker.close();
      group.remove(maker);
      cluster.awaitViewOf(group);
      group.add(cluster.start(1, Cluster.KEYS));
      cluster.awaitViewOf(group);
      assertThat(frozen.sees(maker)).isTrue();
      long start = System.nanoTime();
      frozen.faults.heal();
      group.add(frozen);
      cluster.awaitViewOf(group);
      Measured.print("woken to view", start, group);
    }
  }

  /** JGroups announces each view to its protocols before it knows whether all take it. */
  @Test
  void groupsMergeAlsoAfterAViewThatWasAnnouncedAndNeverCame() {
    try (Cluster cluster = Cluster.expecting("discarded", 2)) {
      Speaker left = prepare(cluster, 1);
      Speaker right = prepare(cluster, 2);
      cluster.startApart(List.of(left), List.of(right));
      cluster.awaitViewOf(List.of(left));
      cluster.awaitViewOf(List.of(right));
      cluster.speakers.forEach(Speaker::announceViewThatNeverComes);
      cluster.speakers.forEach(speaker -> speaker.faults.heal());
      cluster.awaitViewOf(cluster.speakers);
    }
  }

  @Test
  void aSpeakerIsLetInAsSoonAsItIsExpected() {
    try (Cluster cluster = Cluster.expecting("expected", 3)) {
      List<Speaker> group = List.of(prepare(cluster, 1), prepare(cluster, 2));
      for (Speaker speaker : group) {
        speaker.membership.expect(
            List.of(Speaker.peer(cluster.port, 1), Speaker.peer(cluster.port, 2)));
        speaker.start();
      }
      cluster.awaitViewOf(group);
      cluster.start(3, Cluster.KEYS);
      await()
          .atMost(Duration.ofSeconds(5))
          .until(
              () -> {
                var drops = group.getFirst().membership.status().drops();
                return drops.getOrDefault(DropReason.UNEXPECTED_SOURCE, 0L) > 0;
              });
      long start = System.nanoTime();
      for (Speaker speaker : group) {
        speaker.membership.expect(cluster.peers);
      }
      cluster.awaitViewOf(cluster.speakers);
      Measured.print("expected to view", start, cluster.speakers);
    }
  }

  /** Host names are often long on one host and short in the others' lists. */
  @Test
  void aSpeakerThatTheOthersKnowByAnotherNameIsNotLetInUntilTheyAgree() {
    try (Cluster cluster = Cluster.expecting("names", 3)) {
      List<Speaker> group = List.of(prepare(cluster, 1), prepare(cluster, 2));
      group.forEach(Speaker::start);
      cluster.awaitViewOf(group);
      Speaker other = cluster.prepareNamed("n3.example.com", 3);
      other.start();
      await()
          .atMost(Duration.ofSeconds(5))
          .until(() -> group.stream().mapToLong(HealingIT::misnamed).sum() >= 5);
      cluster.awaitViewOf(group);
      cluster.awaitViewOf(List.of(other));
      Peer agreed = new Peer(other.node(), Speaker.address(cluster.port, 3));
      List<Peer> peers = List.of(cluster.peers.get(0), cluster.peers.get(1), agreed);
      group.forEach(speaker -> speaker.membership.expect(peers));
      cluster.awaitViewOf(cluster.speakers);
    }
  }

  private static long misnamed(Speaker speaker) {
    return speaker.membership.status().drops().getOrDefault(DropReason.OTHER_NAME, 0L);
  }

  private static Speaker prepare(Cluster cluster, int index) {
    return cluster.prepare(index, Cluster.KEYS, Config.Policy.standard());
  }
}
