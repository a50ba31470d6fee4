package dev.starling.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.Transitions.Run;
import dev.starling.core.step.time.Delays;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ServiceTrackerTest {
  private static final List<ServiceIp> IPS =
      List.of(ServiceIp.of("10.0.0.1"), ServiceIp.of("10.0.0.2"));

  private final ServiceTracker tracker = new ServiceTracker("a");
  private boolean settled = true;
  private Set<ServiceIp> draining = Set.of();

  @Test
  void aReleaseWaitsForTheLastDrainAndAReturnRunsNothing() {
    tracker.configure(IPS, true, 0);
    see("aa", true, 0);
    draining = Set.of(IPS.getLast());
    assertThat(see("bb", true, 0)).isEmpty();
    assertThat(see("aa", true, 0)).isEmpty();
    assertThat(see("bb", true, 0)).isEmpty();
    draining = Set.of();
    assertThat(see("bb", true, 0)).containsExactly("release 2 moved b");
  }

  @Test
  void aStartReleasesOnlyTheIpsWithoutAnInheritedDrain() {
    tracker.configure(IPS, false, 0);
    draining = Set.of(IPS.getLast());
    assertThat(see("bb", true, 0)).containsExactly("release 1 start b");
    draining = Set.of();
    assertThat(see("bb", true, 0)).containsExactly("release 1 start b");
  }

  @Test
  void togetherRunsOneCommandForEachTransition() {
    tracker.configure(IPS, true, 100);
    assertThat(see("b-", true, 0)).containsExactly("release 2 start b");
    assertThat(see("--", true, 0)).isEmpty();
    assertThat(see("-a", true, 0)).containsExactly("claim 2 moved b");
    assertThat(see("aa", true, 0)).isEmpty();
    assertThat(see("cc", false, 0)).containsExactly("release 2 unhealthy c");
    assertThat(see("aa", true, 0)).containsExactly("claim 2 failover c");
    assertThat(see("--", true, 0)).isEmpty();
    assertThat(see("--", true, Delays.RECLAIM_NANOS)).containsExactly("release 2 silent ");
  }

  @Test
  void anOwnerThatLetsGoForAMomentRunsNothing() {
    tracker.configure(IPS, true, 100);
    settled = false;
    assertThat(see("bb", true, 0)).as("a cold start").isEmpty();
    settled = true;
    assertThat(see("aa", true, 0)).containsExactly("claim 2 start ");

    assertThat(see("--", true, 1)).as("the standby dies").isEmpty();
    assertThat(see("aa", true, 2)).isEmpty();
    assertThat(tracker.hasDoubts()).isFalse();

    settled = false;
    assertThat(see("bb", true, Delays.RECLAIM_NANOS + 3)).as("a merge").isEmpty();
    settled = true;
    assertThat(see("aa", true, Delays.RECLAIM_NANOS + 4)).isEmpty();
    assertThat(see("bb", true, Delays.RECLAIM_NANOS + 5)).containsExactly("release 2 moved b");
  }

  @Test
  void withoutTogetherReleasesComeBeforeClaims() {
    tracker.configure(IPS, false, 100);
    assertThat(see("ab", true, 0)).containsExactly("release 1 start b", "claim 1 start ");
    assertThat(see("ba", true, 0)).containsExactly("release 1 moved b", "claim 1 moved b");
  }

  @Test
  void aStartWithoutAnOwnerReleasesAfterAWhile() {
    tracker.configure(IPS, true, 100);
    assertThat(see("--", true, 99)).isEmpty();
    assertThat(see("--", true, 100)).containsExactly("release 2 start ");
  }

  @Test
  void aClaimThatWasInterruptedRunsAgain() {
    tracker.configure(IPS, true, 0);
    see("aa", true, 0);
    update("bb", true, 0);
    assertThat(see("aa", true, 0)).containsExactly("claim 2 moved b");
  }

  @Test
  void theLastCommandOfEachIpMatchesItsFinalState() {
    for (int seed = 0; seed < 500; seed++) {
      var random = new SplittableRandom(seed);
      Map<ServiceIp, Boolean> told = new HashMap<>();
      ServiceTracker fresh = new ServiceTracker("a");
      List<ServiceIp> ips = List.of();
      Map<ServiceIp, String> owners = Map.of();
      for (int step = 0; step < 34; step++) {
        if (step < 30) {
          ips =
              random.nextInt(4) == 0
                  ? IPS.stream().filter(_ -> random.nextBoolean()).toList()
                  : ips;
          owners = owners("" + "ab-".charAt(random.nextInt(3)) + "ab-".charAt(random.nextInt(3)));
          fresh.configure(ips, false, 0);
        }
        fresh.update(
            new ServiceTracker.Situation(owners, Set.of(), true, null, Set.of(), Set.of()),
            true,
            step * Delays.RECLAIM_NANOS);
        Run run =
            step >= 30 || random.nextInt(3) == 0 ? fresh.transitions().poll(_ -> false) : null;
        if (run != null) {
          run.ips().forEach(ip -> told.put(ip, run.change().owned()));
        }
      }
      for (ServiceIp ip : IPS) {
        assertThat(told.getOrDefault(ip, false))
            .as("seed %d", seed)
            .isEqualTo(ips.contains(ip) && "a".equals(owners.get(ip)));
      }
    }
  }

  /** {@code letters} has the owner of each IP, or a hyphen; the node c is not in the view. */
  private void update(String letters, boolean healthy, long now) {
    var situation =
        new ServiceTracker.Situation(
            owners(letters), Set.of("a", "b"), settled, null, draining, Set.of());
    tracker.update(situation, healthy, now);
  }

  private static Map<ServiceIp, String> owners(String letters) {
    Map<ServiceIp, String> owners = new HashMap<>();
    for (int i = 0; i < IPS.size(); i++) {
      owners.put(IPS.get(i), letters.substring(i, i + 1));
    }
    owners.values().removeIf("-"::equals);
    return owners;
  }

  private List<String> see(String letters, boolean healthy, long now) {
    update(letters, healthy, now);
    List<String> runs = new ArrayList<>();
    Transitions transitions = tracker.transitions();
    for (Run run = transitions.poll(_ -> false); run != null; run = transitions.poll(_ -> false)) {
      Transitions.Change change = run.change();
      String event = change.owned() ? "claim" : "release";
      runs.add(event + " " + run.ips().size() + " " + change.reason() + " " + change.peer());
    }
    return runs;
  }
}
