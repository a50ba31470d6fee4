package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.pbcast.GMS;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Cuts one speaker off after each of the first datagrams of a join, a merge and a leave. Both sides
 * must get views of their own within a bound, and one view after the cut has healed. Heartbeats and
 * hellos are not counted.
 */
@Tag("hosts")
final class InterruptionIT {
  /** The join's deadline and one attempt, or a failed merge and an eviction; twice for load. */
  private static final Duration BOUND = Duration.ofSeconds(7);

  private static final int JOIN_DATAGRAMS = 8;
  private static final int MERGE_DATAGRAMS = 12;
  private static final int LEAVE_DATAGRAMS = 4;

  @TestFactory
  Stream<DynamicTest> aJoinOfAPairEndsInAView() {
    return sweep(JOIN_DATAGRAMS, count -> join(2, 1, count));
  }

  @TestFactory
  Stream<DynamicTest> aMergeOfAPairEndsInAView() {
    return sweep(MERGE_DATAGRAMS, count -> merge(2, 1, count));
  }

  @TestFactory
  Stream<DynamicTest> aLeaveEndsInAViewThoughTheCoordinatorIsCutOff() {
    return sweep(LEAVE_DATAGRAMS, count -> leave(3, 1, count));
  }

  @TestFactory
  Stream<DynamicTest> aCoordinatorsLeaveEndsInAViewThoughItsSuccessorIsCutOff() {
    return sweep(LEAVE_DATAGRAMS, count -> leave(1, 2, count));
  }

  /** The coordinator has admitted the joiner and exchanges heartbeats with it. */
  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aJoinerWhoseAnswerComesAfterItsDeadlineStillGetsIn() {
    try (Cluster cluster = Cluster.expecting("late-answer", 2)) {
      Speaker coordinator = cluster.start(1, Cluster.KEYS);
      cluster.awaitViewOf(cluster.speakers);
      short gms = ClassConfigurator.getProtocolId(GMS.class);
      coordinator.faults.lose(message -> message.getHeader(gms) != null);
      Speaker joiner = cluster.start(2, Cluster.KEYS);
      await().atMost(BOUND).until(() -> joiner.viewSize() == 1);
      coordinator.faults.heal();
      cluster.awaitViewOf(cluster.speakers);
    }
  }

  @Tag("long")
  @TestFactory
  Stream<DynamicTest> inAGroupOfThreeAnySpeakerMayBeCutOff() {
    return IntStream.rangeClosed(1, 3)
        .boxed()
        .flatMap(
            victim ->
                Stream.of(
                        sweep(2 * JOIN_DATAGRAMS, count -> join(3, victim, count)),
                        sweep(2 * MERGE_DATAGRAMS, count -> merge(3, victim, count)),
                        sweep(LEAVE_DATAGRAMS, count -> leave(victim, victim, count)))
                    .flatMap(tests -> tests));
  }

  /** The last speaker joins the others. */
  private static void join(int size, int victim, int count) {
    try (Cluster cluster = Cluster.expecting("cut-join", size)) {
      for (int index = 1; index < size; index++) {
        cluster.start(index, Cluster.KEYS);
        cluster.awaitViewOf(cluster.speakers);
      }
      Speaker joiner = cluster.prepare(size, Cluster.KEYS, Config.Policy.standard());
      Cut cut = new Cut(cluster, victim, count);
      joiner.start();
      cut.assertBothSidesRecover();
    }
  }

  /** The last speaker merges with the others. */
  private static void merge(int size, int victim, int count) {
    try (Cluster cluster = Cluster.expecting("cut-merge", size)) {
      for (int index = 1; index <= size; index++) {
        cluster.prepare(index, Cluster.KEYS, Config.Policy.standard());
      }
      Speaker last = cluster.speakers.getLast();
      cluster.startApart(cluster.without(last), List.of(last));
      cluster.awaitViewOf(cluster.without(last));
      cluster.awaitViewOf(List.of(last));
      Cut cut = new Cut(cluster, victim, count);
      cluster.without(last).forEach(speaker -> speaker.faults.heal());
      last.faults.heal();
      cut.assertBothSidesRecover();
    }
  }

  private static void leave(int leaver, int victim, int count) {
    try (Cluster cluster = Cluster.of("cut-leave", 3)) {
      Cut cut = new Cut(cluster, victim, count);
      Speaker leaving = cluster.speakers.remove(leaver - 1);
      long start = System.nanoTime();
      leaving.close();
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(BOUND);
      cut.assertBothSidesRecover();
    }
  }

  private static Stream<DynamicTest> sweep(int datagrams, IntConsumer test) {
    return Concurrently.run(
        IntStream.rangeClosed(1, datagrams).boxed().toList(),
        count -> "cut after datagram " + count,
        test::accept);
  }

  /** Cuts the victim off once the speakers together have sent a number of datagrams. */
  private static final class Cut {
    private final Cluster cluster;
    private final Speaker victim;
    private final List<Speaker> others;
    private final AtomicInteger remaining;

    Cut(Cluster cluster, int victimIndex, int count) {
      this.cluster = cluster;
      victim = cluster.speakers.get(victimIndex - 1);
      others = cluster.without(victim);
      remaining = new AtomicInteger(count);
      for (Speaker speaker : cluster.speakers) {
        speaker.faults.afterSending(
            message -> {
              boolean counts =
                  message.getHeader(WireIds.DETECTOR) == null
                      && message.getHeader(WireIds.HELLO) == null;
              if (counts && remaining.decrementAndGet() == 0) {
                cut();
              }
            });
      }
    }

    /** At the senders, so that the last datagram still arrives. */
    private void cut() {
      victim.faults.loseTo(others);
      others.forEach(other -> other.faults.loseTo(List.of(victim)));
    }

    void assertBothSidesRecover() {
      // An exchange may need fewer datagrams than the count; the cut then follows its end.
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(BOUND)
          .until(() -> remaining.get() <= 0 || Cluster.hasViewOf(cluster.speakers));
      remaining.set(-1);
      cut();
      List<Speaker> cutOff = new ArrayList<>(List.of(victim));
      List<Speaker> rest = new ArrayList<>(others);
      cutOff.retainAll(cluster.speakers);
      rest.retainAll(cluster.speakers);
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(BOUND)
          .until(() -> Cluster.hasViewOf(cutOff) && Cluster.hasViewOf(rest));
      cluster.speakers.forEach(speaker -> speaker.faults.heal());
      cluster.awaitViewOf(cluster.speakers);
    }
  }
}
