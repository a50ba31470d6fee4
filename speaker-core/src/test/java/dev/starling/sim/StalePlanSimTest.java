package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ServicePlan;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.core.step.bgpplan.PeerMerge;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes lose the API server but not their peers. Each IP is announced on layer 2 and by BGP. */
class StalePlanSimTest {
  private static final ServiceIp MOVED = ServiceIp.of("192.0.2.201");
  private static final ServiceIp ONLY_THERE = ServiceIp.of("192.0.2.202");
  private static final ServiceIp UNREADY = ServiceIp.of("192.0.2.203");
  private static final ServiceIp SHRUNK = ServiceIp.of("192.0.2.204");

  @Test
  void aStaleNodeKeepsOnlyWhatNoPeerCanServeAndReturnsWithoutAnOverlap() {
    simulate(
        run -> {
          run.invariant =
              () -> run.requireOwner(ONLY_THERE, run.stale).requireOwner(UNREADY, run.stale);
          run.cluster.api.cut.add(run.stale);
          run.cluster.runMillis(run.random.nextInt(10));
          run.endpoints.put(MOVED, List.of(run.peer));
          run.endpoints.put(SHRUNK, List.of(run.stale));
          run.endpoints.remove(UNREADY);
          run.addServices(20);
          run.publishAndRun(15_000);
          run.assertServedWithout(List.of(run.stale));
          assertThat(run.problems(run.stale)).containsExactly("plan_stale");
          assertThat(run.cluster.nodes)
              .filteredOn(node -> Objects.requireNonNull(node.speaker.owners()).leader())
              .singleElement()
              .matches(node -> node.index != run.stale);

          run.invariant = () -> run.requireOwner(ONLY_THERE, run.stale).requireNoOverlap();
          run.endpoints.remove(MOVED);
          run.publishAndRun(500);
          assertThat(run.answering(MOVED)).isEmpty();
          run.cluster.api.cut.clear();
          run.cluster.runMillis(11_000);
          run.assertServedWithout(List.of());
          assertThat(run.problems(run.stale)).isEmpty();
        });
  }

  @Test
  void anOutageOfAllMovesNothingThoughItBeginsAndEndsAtDifferentTimes() {
    simulate(
        run -> {
          run.freeze();
          for (int index : run.all) {
            run.within(7_000, () -> run.cluster.api.cut.add(index));
            run.within(7_000, run.cluster.api::publish);
          }
          run.cluster.runMillis(run.random.nextInt(21_000, 25_000));
          run.all.forEach(index -> run.within(9_000, () -> run.cluster.api.cut.remove(index)));
          run.publishAndRun(26_000);
          run.assertServedWithout(List.of());
        });
  }

  @Test
  void aNodeYieldsOnlyAfterAChangeAndDoesNotReturnWhenAllLoseTheServer() {
    simulate(
        run -> {
          run.freeze();
          run.cluster.api.cut.add(run.stale);
          run.cluster.runMillis(16_000);
          run.invariant = run::requireNoOverlap;
          run.publishAndRun(1_000);
          run.assertServedWithout(List.of(run.stale));

          run.freeze();
          run.cluster.api.cut.addAll(run.all);
          run.cluster.runMillis(16_000);
          run.assertServedWithout(List.of(run.stale));
        });
  }

  @Test
  void twoStaleNodesWithDifferentPlansGiveOneOwner() {
    simulate(
        run -> {
          run.cluster.api.cut.add(run.stale);
          run.endpoints.put(MOVED, List.of(run.peer));
          run.publishAndRun(run.random.nextInt(100, 3_000));
          run.cluster.api.cut.add(run.peer);
          run.addServices(20);
          run.publishAndRun(15_000);
          run.assertOwnedWithout(List.of(run.stale, run.peer));
        });
  }

  @Test
  void aStaleNodeTakesOverWhenTheOnlyOtherCandidateDies() {
    simulate(
        run -> {
          run.cluster.api.cut.add(run.stale);
          run.publishAndRun(15_000);
          run.requireOwner(SHRUNK, run.peer);
          run.invariant = run::requireNoOverlap;
          run.cluster.kill(run.peer);
          run.cluster.runMillis(1_000);
          run.requireOwner(SHRUNK, run.stale);
        });
  }

  @Test
  void aNodeThatMeetsItsPeersBeforeTheServerTakesNothingBack() {
    simulate(
        run -> {
          run.cluster.faults.cut(run.stale);
          run.cluster.api.cut.add(run.stale);
          run.endpoints.put(MOVED, List.of(run.peer));
          run.publishAndRun(15_000);
          run.cluster.faults.heal();
          run.invariant =
              () -> Run.require(!run.answering(MOVED).contains(run.stale), "the IP returns");
          run.cluster.runMillis(3_000);
          run.assertServedWithout(List.of(run.stale));
        });
  }

  private static void simulate(Consumer<Run> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(250),
                seed -> {
                  var run = new Run(seed);
                  try {
                    run.start();
                    history.accept(run);
                  } catch (AssertionError e) {
                    throw new AssertionError(e.getMessage() + "\n" + run.cluster.story(), e);
                  }
                }))
        .isEmpty();
  }

  private static final class Run {
    final SplittableRandom random;
    final Cluster cluster;
    final List<Integer> all;
    final int stale;
    final int peer;
    final boolean unique;

    /** The nodes that the API server lists for each IP. */
    final SortedMap<ServiceIp, List<Integer>> endpoints = new TreeMap<>();

    Runnable invariant = () -> {};

    Run(long seed) {
      random = new SplittableRandom(seed);
      all = IntStream.range(0, random.nextInt(3, 6)).boxed().toList();
      stale = random.nextInt(all.size());
      peer = (stale + 1) % all.size();
      unique = random.nextBoolean();
      cluster = new Cluster(all.size(), random.nextLong(), () -> invariant.run());
    }

    void start() {
      List.of(MOVED, ONLY_THERE, UNREADY).forEach(ip -> endpoints.put(ip, List.of(stale)));
      endpoints.put(SHRUNK, List.of(stale, peer));
      addServices(10);
      cluster.fromFiles = false;
      cluster.configuration.elected = _ -> endpoints.keySet().stream().map(this::service).toList();
      cluster.configuration.bgp = this::routes;
      all.forEach(cluster::start);
      cluster.nodes.forEach(node -> within(4_000, () -> cluster.api.watch(node)));
      cluster.runMillis(random.nextInt(11_000, 16_000));
      assertServedWithout(List.of());
    }

    void addServices(int first) {
      IntStream.range(first, first + 4)
          .forEach(i -> endpoints.put(ServiceIp.of("192.0.2." + i), all));
    }

    private ServicePlan service(ServiceIp ip) {
      var links = new TreeSet<>(Set.of(SimNode.LINK));
      var nodes = new TreeSet<>(names(nodesOf(ip)));
      return ServicePlan.alike(ip.text(), new TreeSet<>(Set.of(ip)), links, nodes, unique);
    }

    private BgpPlan routes(SimNode node) {
      Neighbor router = Neighbors.plain("router", ServiceNetwork.ROUTER, 65000, 65001);
      var candidate = new PeerCandidate(router, 65001, null, "settings", new TreeMap<>());
      Peering peering =
          new PeerMerge(node.name, cluster.network.bindOf(node.index))
              .merge(BgpSettings.NONE, List.of(candidate), List.of(), Peering.NONE);
      List<RoutedService> services =
          endpoints.keySet().stream().map(ip -> route(ip, node)).toList();
      return new BgpPlan(peering, services, false, Duration.ZERO);
    }

    private RoutedService route(ServiceIp ip, SimNode node) {
      String why = nodesOf(ip).contains(node.index) ? "" : "noLocalEndpoints";
      var ips = new TreeSet<>(Set.of(ip));
      return new RoutedService(
          ip.text(), ips, List.of(Advertisement.PLAIN), false, false, unique, why);
    }

    private List<Integer> nodesOf(ServiceIp ip) {
      return endpoints.getOrDefault(ip, List.of());
    }

    private static List<String> names(List<Integer> nodes) {
      return nodes.stream().map(SimNode::nameOf).toList();
    }

    void within(int millis, Runnable action) {
      cluster.timeline.in(random.nextLong(millis * 1_000_000L), action);
    }

    void publishAndRun(long millis) {
      cluster.api.publish();
      cluster.runMillis(millis);
    }

    List<Integer> answering(ServiceIp ip) {
      return all.stream()
          .filter(i -> cluster.nodes.get(i).answers(ip, cluster.nowNanos()))
          .toList();
    }

    List<String> problems(int index) {
      var diagnosis = cluster.nodes.get(index).speaker.diagnosis();
      return diagnosis.problems().stream().map(Problem::cause).toList();
    }

    /** From now on no node may change its answers. */
    void freeze() {
      var answers = cluster.nodes.stream().map(SimNode::publishedByLink).toList();
      invariant =
          () ->
              all.forEach(
                  i ->
                      require(
                          cluster.nodes.get(i).publishedByLink().equals(answers.get(i)),
                          "an IP moves"));
    }

    Run requireOwner(ServiceIp ip, int index) {
      require(answering(ip).equals(List.of(index)), "an IP lacks its only possible owner");
      return this;
    }

    void requireNoOverlap() {
      require(
          !unique || endpoints.keySet().stream().allMatch(ip -> answering(ip).size() < 2),
          "two nodes answer for a unique IP");
    }

    static void require(boolean holds, String otherwise) {
      if (!holds) {
        throw new AssertionError(otherwise);
      }
    }

    private List<Integer> best(ServiceIp ip, List<Integer> yielding) {
      List<Integer> fresh = nodesOf(ip).stream().filter(i -> !yielding.contains(i)).toList();
      return fresh.isEmpty() ? nodesOf(ip) : fresh;
    }

    void assertOwnedWithout(List<Integer> yielding) {
      for (ServiceIp ip : endpoints.keySet()) {
        assertThat(names(answering(ip)))
            .as("owner of %s", ip)
            .containsExactly(Rendezvous.order(ip, names(best(ip, yielding))).getFirst());
      }
    }

    void assertServedWithout(List<Integer> yielding) {
      assertOwnedWithout(yielding);
      for (ServiceIp ip : endpoints.keySet()) {
        assertThat(cluster.router.nextHops(ip))
            .as("routes to %s", ip)
            .containsExactlyInAnyOrderElementsOf(best(ip, yielding));
      }
    }
  }
}
