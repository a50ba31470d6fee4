package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pair shares its IPs, and loses one speaker. */
class SurvivorSimTest {
  private Set<ServiceIp> own = Set.of();
  private int tables;
  private int steps;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSurvivorNeverReleasesItsOwnIps(boolean powerCut) {
    for (int seed = 0; seed < Math.max(5, Seeds.share(100)); seed++) {
      Cluster pair = start(seed, 20);
      if (powerCut) {
        pair.faults.cut(0);
      }
      pair.kill(0);
      pair.runMillis(4_000);
      assertThat(pair.nodes.get(1).published()).hasSize(24);
    }
  }

  @Test
  void aThousandIpsMoveAtOnceInFewSteps() {
    Cluster pair = start(1, 2_000);
    pair.faults.cut(0);
    pair.kill(0);
    pair.runMillis(300);
    assertThat(pair.nodes.get(1).published()).hasSize(2_004);
    pair.runMillis(5_000);
    assertThat(tables).as("answer tables, each from an election").isLessThan(10);
    assertThat(steps).isLessThan(2_500);
  }

  @Test
  void aSpeakerThatIsCutOffReleasesItsIps() {
    Cluster pair = start(2, 20);
    own = Set.of();
    pair.network.hasClient = false;
    pair.faults.cut(1);
    for (int millis = 0; millis < 2_000; millis++) {
      pair.runMillis(1);
      if (millis > 200) {
        assertThat(pair.nodes.get(1).published())
            .noneMatch(ip -> pair.nodes.get(1).answers(ip, pair.nowNanos()));
      }
    }
  }

  private Cluster start(long seed, int moreIps) {
    own = Set.of();
    var pair = new Cluster(2, seed, () -> {});
    var ips = new TreeSet<ServiceIp>();
    IntStream.range(0, moreIps)
        .forEach(i -> ips.add(ServiceIp.of("10.1." + i / 250 + "." + (1 + i % 250))));
    pair.stallNanos = 3_000_000_000L;
    pair.configuration.unique = false;
    pair.configuration.elected =
        services -> {
          List<ServicePlan> all = new ArrayList<>(services);
          all.add(ServicePlan.alike("many", ips, new TreeSet<>(Set.of(SimNode.LINK)), null, false));
          return all;
        };
    pair.start(0);
    pair.start(1);
    pair.runMillis(10_000 + seed % 50);
    SimNode survivor = pair.nodes.get(1);
    own = Set.copyOf(survivor.published());
    assertThat(own).isNotEmpty();
    pair.afterStep =
        (_, effects) -> {
          steps++;
          if (effects.stream().anyMatch(Effect.Publish.class::isInstance)) {
            tables++;
            assertThat(survivor.published().containsAll(own)).as("seed %s", seed).isTrue();
          }
        };
    return pair;
  }
}
