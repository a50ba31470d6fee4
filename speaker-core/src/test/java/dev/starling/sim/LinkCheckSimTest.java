package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.sim.ServiceNetwork.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links that keep their carrier and fail, judged by whether a client is served. */
class LinkCheckSimTest {
  private static final int COUNT = Math.max(20, Seeds.share(100));

  /** The seed of a pair whose speakers lose each other, and claim, in the same millisecond. */
  private static final long SIMULTANEOUS_CLAIMS = 655643723;

  private static final long MOVE_MILLIS = 1_000;
  private static final long ISLAND_MILLIS = 4_000;
  private static final long RETURN_MILLIS = 3_000;

  @Test
  void theIpsLeaveADeadPathWithinASecondAndReturn() {
    histories(
        true,
        world -> {
          world.start(world.size > 2 && world.random.nextBoolean());
          world.cluster.loss = world.random.nextInt(3) == 0 ? 0.01 : 0;
          int victim = world.anyOwner();
          world.network.path(
              victim, List.of(Path.DEAD, Path.DEAF, Path.MUTE).get(world.random.nextInt(3)));
          world.run(world.cluster.loss > 0 ? 2 * MOVE_MILLIS : MOVE_MILLIS);
          world.expectServedFor(3_000);
          assertThat(world.causes(victim)).containsExactly("link_dead");
          world.cluster.loss = 0;
          world.network.path(victim, Path.WHOLE);
          world.expectPeace();
        });
  }

  @Test
  void theIpsLeaveASwitchThatHasLostItsUplink() {
    histories(
        true,
        world -> {
          world.start(false);
          int spared = world.random.nextInt(world.size);
          world.each(
              index -> world.network.path(index, index == spared ? Path.WHOLE : Path.ISLAND));
          world.run(ISLAND_MILLIS);
          world.expectServedFor(2_000);
          world.each(index -> world.network.path(index, Path.WHOLE));
          world.expectPeace();
        });
  }

  @Test
  void ofSpeakersThatAreAllAloneOneThatReachesTheRouterServes() {
    histories(
        false,
        world -> {
          world.start(false);
          world.each(index -> world.cluster.faults.part(index, index));
          world.run(2_000);
          world.network.path(world.anyOwner(), Path.UNROUTED);
          world.run(2_500);
          world.expectServedFor(2_000);
          world.network.routerIsOn = false;
          world.run(2_500);
          new Invariants(world.cluster).checkOneOwner();
        });
  }

  @Test
  void theGatewayKeepsASurvivorServingWhoseWitnessIsMistyped() {
    histories(
        false,
        world -> {
          world.network.witnessIsMistyped = true;
          world.start(false);
          world.cluster.nodes.stream()
              .skip(1)
              .forEach(node -> world.cluster.faults.cut(node.index));
          world.cluster.nodes.stream().skip(1).forEach(node -> world.cluster.kill(node.index));
          world.run(2_500);
          world.expectServedFor(4_000);
        });
  }

  @Test
  void aNodeThatStartsInAnotherSubnetGetsNoIp() {
    histories(
        true,
        world -> {
          world.start(world.random.nextBoolean());
          int victim = world.anyOwner();
          world.cluster.kill(victim);
          world.run(1_500);
          world.network.misnumber(victim);
          world.cluster.start(victim);
          world.expectServedFor(4_000);
          assertThat(world.causes(victim)).containsExactly("address_lost");
        });
  }

  @Test
  void aSilentWitnessIsReportedAfterAWhile() {
    histories(
        false,
        world -> {
          world.start(false);
          world.network.routerIsOn = false;
          world.run(5_000);
          assertThat(world.causes(0)).isEmpty();
          world.run(2_500);
          assertThat(world.causes(0)).containsExactly("witness_silent");
          world.network.routerIsOn = true;
          world.expectPeace();
        });
  }

  @Test
  void noIpReturnsToAPortBeforeItForwards() {
    histories(
        true,
        world -> {
          world.start(world.random.nextBoolean());
          int victim = world.anyOwner();
          boolean reboot = world.random.nextBoolean();
          world.cluster.link(world.node(victim), false);
          if (reboot) {
            world.cluster.kill(victim);
          }
          world.run(1_500);
          world.network.path(victim, Path.DEAD);
          if (reboot) {
            world.cluster.start(victim);
          } else {
            world.cluster.link(world.node(victim), true);
          }
          world.expectServedFor(5_000);
          world.network.path(victim, Path.WHOLE);
          world.expectPeace();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRouterThatRebootsMovesNoIp(boolean separate) {
    histories(
        separate,
        world -> {
          world.start(false);
          world.frozen = true;
          for (int i = 0; i < 4; i++) {
            world.network.routerIsOn ^= true;
            world.run(world.random.nextLong(50, 4_000));
          }
          world.expectPeace();
        });
  }

  @Test
  void noIpMovesWhereNoNodeHasEvidence() {
    histories(
        true,
        world -> {
          boolean pairWithoutRouter = world.size == 2 && world.random.nextBoolean();
          world.start(pairWithoutRouter);
          world.frozen = true;
          int victim = world.random.nextInt(world.size);
          world.each(
              index ->
                  world.network.path(
                      index, !pairWithoutRouter || index == victim ? Path.DEAD : Path.WHOLE));
          world.run(1_500);
          world.each(index -> assertThat(world.causes(index)).isEmpty());
          world.run(2_000);
          world.each(index -> assertThat(world.causes(index)).containsExactly("link_silent"));
          world.each(index -> world.network.path(index, Path.WHOLE));
          world.expectPeace();
        });
  }

  @Test
  void aDeadPathGetsNoIpBackWhenTheOthersLoseTheirEvidence() {
    histories(
        true,
        world -> {
          world.start(false);
          world.network.path(world.anyOwner(), Path.DEAD);
          world.run(MOVE_MILLIS);
          world.network.routerIsOn = false;
          world.expectServedFor(4_000);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theIpsLeaveAHostWithoutAddressAlsoAfterARestartOfItsPeer(boolean separate) {
    histories(
        separate,
        world -> {
          world.start(false);
          int victim = world.anyOwner();
          world.network.address(victim, false);
          world.run(1_000 + MOVE_MILLIS);
          world.expectServedFor(2_000);
          assertThat(world.causes(victim)).containsExactly("address_lost");
          if (world.size == 2) {
            world.cluster.terminate(1 - victim);
            world.run(3_000);
            new Invariants(world.cluster).checkOneOwner();
            world.cluster.start(1 - victim);
            world.run(3_000);
            world.expectServedFor(2_000);
          }
          world.network.address(victim, true);
          world.expectPeace();
        });
  }

  @Test
  void aHostWithoutAddressDoesNotAnnounceTheIpsThatItHad() {
    histories(
        false,
        world -> {
          world.start(false);
          world.run(10_000);
          SimNode victim = world.cluster.nodes.get(world.anyOwner());
          List<ServiceIp> had =
              world.cluster.ips.stream()
                  .filter(ip -> world.answering(ip).contains(victim))
                  .toList();
          world.cluster.afterStep =
              (node, effects) -> {
                for (Effect each : effects) {
                  if (node.equals(victim) && each instanceof Effect.Announce it) {
                    assertThat(it.items()).noneMatch(item -> had.contains(item.key()));
                  }
                }
              };
          world.network.address(victim.index, false);
          world.run(1_000 + MOVE_MILLIS);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theIpsLeaveAHostWithoutARouteUnlessNoHostHasOne(boolean separate) {
    histories(
        separate,
        world -> {
          world.start(false);
          int victim = world.anyOwner();
          world.network.route(victim, false);
          // On the link of the heartbeats, a failure detection comes first.
          world.run(MOVE_MILLIS + (separate ? 0 : 200));
          world.expectServedFor(1_000);
          assertThat(world.causes(victim)).containsExactly("link_no_route");

          world.inOneView = false;
          world.each(index -> world.network.route(index, false));
          world.run(3_000);
          new Invariants(world.cluster).checkOneOwner();
          world.each(index -> world.network.route(index, true));
          world.expectPeace();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneNodeStillAnswersWhenAllHaveLostTheirAddress(boolean separate) {
    histories(
        separate,
        world -> {
          world.start(false);
          world.each(index -> world.network.address(index, false));
          world.run(3_000);
          world.frozen = true;
          world.run(3_000);
          new Invariants(world.cluster).checkOneOwner();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLastSpeakerServesWhileTheRouterIsOff(boolean orderly) {
    histories(
        false,
        world -> {
          world.start(false);
          world.network.routerIsOn = false;
          for (int index = 1; index < world.size; index++) {
            world.run(1_500);
            if (orderly) {
              world.cluster.terminate(index);
            } else {
              world.cluster.kill(index);
            }
          }
          world.run(MOVE_MILLIS);
          if (orderly) {
            // The hosts are switched off, so only the leave speaks for the link.
            world.cluster.nodes.stream().skip(1).forEach(node -> node.linkUp = false);
          }
          world.expectServedFor(3_000);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHealthyLinkGetsAFewUnicastProbes(boolean separate) {
    histories(
        separate,
        world -> {
          world.start(false);
          world.network.probes = 0;
          world.network.broadcasts = 0;
          world.run(4_000);
          assertThat(world.network.broadcasts).isZero();
          int perSecond = separate ? 5 : 1;
          assertThat(world.network.probes)
              .isBetween((4 * perSecond - 2) * world.size, 4 * perSecond * world.size);
        });
  }

  private static void histories(boolean separate, Consumer<World> history) {
    assertThat(Histories.firstFailure(COUNT, seed -> run(seed, separate, history))).isEmpty();
    run(SIMULTANEOUS_CLAIMS, separate, history);
  }

  private static void run(long seed, boolean separate, Consumer<World> history) {
    var world = new World(seed, separate);
    try {
      history.accept(world);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + world.cluster.story(), e);
    }
  }

  /** A cluster, with the invariants that are checked after each event. */
  private static final class World {
    final SplittableRandom random;
    final int size;
    final Cluster cluster;
    final ServiceNetwork network;

    /** Whether no IP may change its owner. */
    boolean frozen;

    private boolean served;
    private boolean inOneView;
    private final Map<ServiceIp, List<SimNode>> answering = new HashMap<>();

    World(long seed, boolean separate) {
      random = new SplittableRandom(seed);
      size = random.nextBoolean() ? 2 : random.nextInt(3, 6);
      cluster = new Cluster(size, random.nextLong(), this::check);
      network = cluster.network;
      network.separate = separate;
    }

    void start(boolean withoutRouter) {
      network.hasRouter = !withoutRouter;
      each(cluster::start);
      run(3_500 + random.nextInt(1_000));
      new Invariants(cluster).checkPeace();
      inOneView = network.separate;
    }

    void run(long millis) {
      cluster.runMillis(millis);
    }

    void each(IntConsumer action) {
      IntStream.range(0, size).forEach(action);
    }

    SimNode node(int index) {
      return cluster.nodes.get(index);
    }

    int anyOwner() {
      return answering(cluster.ips.get(random.nextInt(3))).getFirst().index;
    }

    List<String> causes(int index) {
      return node(index).speaker.diagnosis().problems().stream().map(Problem::cause).toList();
    }

    void expectServedFor(long millis) {
      served = true;
      run(millis);
      served = false;
    }

    void expectPeace() {
      run(RETURN_MILLIS);
      new Invariants(cluster).checkPeace();
      each(index -> assertThat(causes(index)).isEmpty());
    }

    private List<SimNode> answering(ServiceIp ip) {
      return cluster.nodes.stream().filter(node -> node.answers(ip, cluster.nowNanos())).toList();
    }

    private void check() {
      for (Answering.Entry entry : cluster.answering.now()) {
        ServiceIp ip = entry.ip();
        List<SimNode> now = entry.nodes();
        List<SimNode> before = answering.put(ip, now);
        boolean unique = ip.equals(cluster.uniqueIp);
        if (frozen && !now.equals(before)) {
          throw new AssertionError(ip + " moves");
        }
        if (cluster.handovers.withoutExcused(ip, now).size() > 1 && inOneView) {
          throw new AssertionError("two answer for " + ip);
        }
        if (served && !unique && (now.size() != 1 || !network.serves(now.getFirst().index))) {
          throw new AssertionError(
              ip + " is not served; it has " + now.stream().map(node -> node.name).toList());
        }
      }
    }
  }
}
