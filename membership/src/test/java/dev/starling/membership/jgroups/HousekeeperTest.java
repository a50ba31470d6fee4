package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A busy machine only lengthens gaps, so a short gap is awaited and a long one is asserted. */
@Tag("timed")
class HousekeeperTest {
  private static final Duration ROUND = Duration.ofMillis(20);
  private static final long REST_NANOS = Housekeeper.REST_ROUNDS * ROUND.toNanos();

  private final List<Long> diagnoses = new CopyOnWriteArrayList<>();
  private final AtomicInteger maintenances = new AtomicInteger();
  private volatile boolean diagnosisHasWork;
  private volatile boolean maintenanceHasWork;
  private final Housekeeper keeper = new Housekeeper(ROUND, this::diagnose, this::maintain);

  private boolean diagnose() {
    diagnoses.add(System.nanoTime());
    return diagnosisHasWork;
  }

  private boolean maintain() {
    maintenances.incrementAndGet();
    return maintenanceHasWork;
  }

  @AfterEach
  void stop() {
    keeper.stop();
  }

  @Test
  void withoutWorkItRestsAndThenRunsBothTasks() {
    keeper.start();

    await().until(() -> maintenances.get() > Housekeeper.LINGER_ROUNDS / 4);

    assertThat(gapBefore(Housekeeper.LINGER_ROUNDS)).isGreaterThanOrEqualTo(REST_NANOS);
  }

  @Test
  void anEventEndsTheRest() {
    keeper.start();
    await().until(() -> diagnoses.size() >= Housekeeper.LINGER_ROUNDS);

    keeper.wake();

    awaitRoundsWithoutRest(2 * Housekeeper.LINGER_ROUNDS);
  }

  @Test
  void aDiagnosisWithWorkPreventsTheRest() {
    diagnosisHasWork = true;
    keeper.start();

    awaitRoundsWithoutRest(4 * Housekeeper.LINGER_ROUNDS);
  }

  @Test
  void maintenanceWithWorkPreventsTheRest() {
    maintenanceHasWork = true;
    keeper.start();

    awaitRoundsWithoutRest(4 * Housekeeper.LINGER_ROUNDS);
  }

  /** With rests, the rounds beyond the first linger would take at least as long as this waits. */
  private void awaitRoundsWithoutRest(int rounds) {
    Duration limit = Duration.ofNanos((rounds - Housekeeper.LINGER_ROUNDS - 2) * REST_NANOS);
    await().atMost(limit).until(() -> diagnoses.size() >= rounds);
  }

  private long gapBefore(int round) {
    return diagnoses.get(round) - diagnoses.get(round - 1);
  }
}
