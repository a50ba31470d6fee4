package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The configuration takes IPs from living nodes, and each node hears of it when it may. */
class PlannedMoveSimTest {
  private static final long MS = 1_000_000;

  /** With Kubernetes a speaker may rest for two seconds before it plans again. */
  private static final long APART_NANOS = 2_000 * MS;

  @Test
  void somebodyAnswersAllTheTimeAndNobodyIsTakenForAStranger() {
    assertThat(Histories.firstFailure(Seeds.share(10), PlannedMoveSimTest::move)).isEmpty();
  }

  private static void move(long seed) {
    var random = new SplittableRandom(seed);
    int size = random.nextInt(2, 6);
    Invariants[] holder = new Invariants[1];
    var cluster = new Cluster(size, random.nextLong(), () -> holder[0].check());
    var invariants = new Invariants(cluster);
    holder[0] = invariants;
    for (int i = 0; i < size; i++) {
      cluster.start(i);
    }
    cluster.runMillis(4500);
    invariants.checkPeace();
    cluster.conflicts = 0;
    invariants.planned(true);
    invariants.moment(APART_NANOS + 10 * MS, APART_NANOS + 10 * MS);
    long within = random.nextBoolean() ? APART_NANOS : random.nextLong(1, 20) * MS;
    try {
      for (int moves = random.nextInt(1, 4); moves > 0; moves--) {
        var allowed = new TreeSet<String>();
        for (int i = 0; i < size; i++) {
          if (random.nextBoolean()) {
            allowed.add(SimNode.nameOf(i));
          }
        }
        allowed.add(SimNode.nameOf(random.nextInt(size)));
        cluster.allow(allowed, within);
        // The last node to hear of a change ends its 3.3 s of announcements before the next.
        // While files differ a third node may serve, and its claim is remembered for longer.
        cluster.runMillis((cluster.fromFiles ? 9100 : 5300) + random.nextInt(4000));
      }
      cluster.allow(null, within);
      cluster.runMillis(6000);
      invariants.checkPeace();
      assertThat(cluster.conflicts).isZero();
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + cluster.story(), e);
    }
  }
}
