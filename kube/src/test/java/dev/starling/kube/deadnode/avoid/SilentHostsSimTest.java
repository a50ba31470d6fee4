package dev.starling.kube.deadnode.avoid;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.kube.deadnode.avoid.SilentHosts.Stage;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.hosts.HostProbeResult.Way;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One node's view of the others, in virtual time. The times count from the failure detector's
 * verdict.
 */
class SilentHostsSimTest {
  private static final class World {
    record Reply(long millis, HostProbe probe, HostProbeResult result) {}

    final SilentHosts hosts = new SilentHosts();
    final Map<String, List<ServiceIp>> expected = new TreeMap<>();
    final Set<String> absent = new HashSet<>();
    final Set<String> suspected = new HashSet<>();
    final Map<String, Long> silentSince = new HashMap<>();
    final List<Reply> replies = new ArrayList<>();
    Way way = Way.NEIGHBOUR;
    boolean connected = true;
    long millis;
    int probes;

    World(int peers) {
      IntStream.rangeClosed(1, peers)
          .forEach(i -> expected.put("n" + i, List.of(ServiceIp.of("192.0.2." + i))));
    }

    void cut(String node) {
      absent.add(node);
      silentSince.putIfAbsent(node, millis);
    }

    /** Wakes the decision only when it asks for that, or when a result arrives. */
    Map<String, Stage> run(long duration) {
      for (long end = millis + duration; ; ) {
        long nanos = Long.MAX_VALUE - 7_000_000_001L + millis * 1_000_000;
        hosts.expect(expected, expected.keySet(), nanos);
        hosts.observe(it -> !absent.contains(it), suspected::contains);
        replies.stream()
            .filter(it -> it.millis <= millis)
            .forEach(it -> hosts.probed(it.probe, it.result, connected, nanos));
        replies.removeIf(it -> it.millis <= millis);
        hosts.startProbe(nanos).ifPresent(this::send);
        if (millis == end) {
          return hosts.stages();
        }
        long next = millis + Math.min(end - millis, hosts.restMillis(nanos));
        millis = replies.stream().mapToLong(Reply::millis).reduce(next, Math::min);
      }
    }

    void send(HostProbe probe) {
      probes++;
      boolean silent = silentSince.containsKey(probe.node());
      var result = new HostProbeResult(Set.of(way), silent ? null : way);
      replies.add(new Reply(millis + (silent ? SilentHosts.PROBE_MILLIS : 1), probe, result));
    }
  }

  private final World world = new World(2);

  @ParameterizedTest
  @EnumSource
  void aDeathPassesThroughTheStagesAndEndsWithAnAnswer(Way way) {
    world.way = way;
    world.run(5_000);
    world.cut("n1");

    assertThat(world.run(100)).isEqualTo(Map.of("n1", Stage.AVOID));
    assertThat(world.run(100)).containsValue(Stage.REDRAW);
    assertThat(world.run(1_750)).containsValue(Stage.REDRAW);
    assertThat(world.run(50)).containsValue(Stage.RESET);
    world.silentSince.clear();
    assertThat(world.run(110)).isEmpty();
  }

  @Test
  void aHostIsWatchedAfterItsSpeakerAndItsPodHaveGone() {
    world.run(5_000);
    world.absent.add("n1");
    world.expected.remove("n1");
    assertThat(world.run(120_000)).isEmpty();

    world.cut("n1");
    assertThat(world.run(210)).containsKey("n1");
    assertThat(world.run(600_000)).isEmpty();
  }

  @Test
  void aNodeThatIsCutOffOrOnlySuspectsEndsNoFlow() {
    world.run(5_000);
    world.suspected.add("n1");
    world.silentSince.put("n1", world.millis);
    assertThat(world.run(5_000)).isEqualTo(Map.of("n1", Stage.AVOID));

    world.connected = false;
    world.cut("n1");
    assertThat(world.run(5_000)).isEqualTo(Map.of("n1", Stage.AVOID));
  }

  @ParameterizedTest
  @CsvSource({"TCP, false", "TCP, true", "NEIGHBOUR, false"})
  void aFirewallIsReportedAndIsNoSilence(Way way, boolean later) {
    world.way = way;
    if (later) {
      world.run(5_000);
    }
    world.silentSince.put("n1", 0L);
    world.run(later ? 600_000 : 5_000);
    assertThat(world.hosts.unprobed()).containsExactly("n1");

    world.cut("n1");
    assertThat(world.run(5_000)).isEmpty();
  }

  @Test
  void probesEndAtRestAndSlowDownInALargeCluster() {
    var large = new World(99);
    large.run(3_600_000);
    assertThat(large.probes).isEqualTo(99);

    large.cut("n7");
    assertThat(large.run(100)).containsKey("n7");
    large.run(10_000);
    assertThat(large.probes - 99).isLessThan(15);
  }

  @Test
  void theStagesFollowTheHostsThroughRandomFaults() {
    for (long seed : Seeds.of(100)) {
      var random = new SplittableRandom(seed);
      var cluster = new World(random.nextInt(1, 7));
      for (int step = 0; step < 40; step++) {
        String node = "n" + (1 + random.nextInt(cluster.expected.size()));
        switch (random.nextInt(4)) {
          case 0 -> cluster.cut(node);
          case 1 -> cluster.absent.add(node);
          case 2 -> cluster.silentSince.remove(node);
          default -> {
            cluster.silentSince.remove(node);
            cluster.absent.remove(node);
          }
        }
        Map<String, Stage> stages = cluster.run(random.nextInt(1_200, 3_000));
        assertThat(stages.keySet()).as("seed %s", seed).isEqualTo(cluster.silentSince.keySet());
        assertThat(cluster.silentSince.entrySet())
            .as("seed %s", seed)
            .noneMatch(
                it ->
                    stages.get(it.getKey()) == Stage.RESET
                        && cluster.millis - it.getValue() < 2_000);
      }
    }
  }
}
