package dev.starling.kube.deadnode.avoid;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.kube.watch.readers.CountedSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The tests of n0's firewall, in virtual time. */
class RedrawTrialsSimTest {
  private static final ServiceIp LOCAL = ServiceIp.of("10.0.0.1");
  private static final ServiceIp REMOTE = ServiceIp.of("10.0.1.1");
  private static final Avoidance.Cluster CLUSTER =
      new Avoidance.Cluster(
          new NodeZone("n0", ""),
          Map.of("n1", List.of(ServiceIp.of("10.0.0.0")), "n2", List.of()),
          Set.of(),
          Map.of(),
          Set.of(),
          /* hasApi= */ true,
          /* refuses= */ false);

  private final RedrawTrials trials = new RedrawTrials();
  private final List<RedrawTrials.Trial> sent = new ArrayList<>();
  private List<CountedSlice> slices =
      List.of(AvoidedPodsTest.slice("web", "10.0.0.0@n1", LOCAL + "@n0", REMOTE + "@n1"));
  private Avoidance.Rules rules = Avoidance.Rules.NONE;
  private boolean passes = true;
  private long nanos;

  RedrawTrialsSimTest() throws IOException {}

  private boolean isBlockedAfter(int seconds) {
    for (int second = 0; second < seconds; second++) {
      nanos += 1_000_000_000L;
      for (RedrawTrials.Trial trial : trials.startDue(CLUSTER, rules, () -> slices, nanos)) {
        sent.add(trial);
        trials.tested(trial, passes, nanos);
      }
    }
    assertThat(trials.isBlocked(true)).isFalse();
    return trials.isBlocked(false);
  }

  @Test
  void aFirewallIsFoundBeforeAnyNodeDiesAndItsRepairWithinAMinute() {
    assertThat(isBlockedAfter(3_000)).isFalse();
    assertThat(sent)
        .hasSize(5)
        .containsOnly(new RedrawTrials.Trial(List.of(LOCAL, REMOTE), REMOTE, 80));
    passes = false;
    assertThat(isBlockedAfter(600)).isTrue();
    passes = true;
    assertThat(isBlockedAfter(60)).isFalse();
  }

  @Test
  void anOutageRepeatsTheTestAndAVerdictEndsWithTheRemotePods() throws IOException {
    isBlockedAfter(10);
    passes = false;
    var dead = Map.of(ServiceIp.of("10.0.2.1"), "n2");
    rules = new Avoidance.Rules(dead, Map.of(), Set.of(), Set.of(), List.of());
    assertThat(isBlockedAfter(4)).isTrue();
    slices = List.of(AvoidedPodsTest.slice("web", LOCAL + "@n0"));
    assertThat(isBlockedAfter(60)).isFalse();
  }
}
