package dev.starling.chaos.kube.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.ControlPlaneSetup;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.MetalLbController;
import dev.starling.chaos.kube.lab.MetalLb;
import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.model.NodeNetwork;
import dev.starling.kube.assign.AssignOptions;
import dev.starling.kube.assign.Assigner;
import dev.starling.kube.assign.ClusterFacts;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.watch.KubeSettings;
import dev.starling.kube.watch.KubeSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Gives the same random histories to MetalLB's controller and to Starling's allocator, each on an
 * API server of its own. {@code -Dseed=N} replays one history of the long test.
 */
@Tag("migration")
@Tag("kubernetes")
@Tag("long")
class MetalLbDifferentialIT {
  private static final long SHORT_SEED = 1;
  private static final int SHORT_STEPS = 80;
  private static final long LONG_SEED = 100;

  /** From this seed on, both allocators have {@link #CLASS} as their loadBalancerClass. */
  private static final long CLASS_SEED = 200;

  private static final String CLASS = "example.com/ours";
  private static final int LONG_HISTORIES = 3;
  private static final int LONG_STEPS = 400;
  private static final int LONG_STEPS_PER_DELAY = 30;
  private static final int LABEL_STEPS = 150;
  private static final int LABEL_STEPS_PER_DELAY = 10;

  private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
  private final List<Throwable> errors = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
    assertThat(errors).isEmpty();
  }

  @Test
  void aTourOfEveryRuleAndARandomHistoryHaveTheSameResults() throws IOException {
    Comparison comparison = start("");

    comparison.run("the tour", Tour.steps());
    comparison.runRandom(SHORT_SEED, SHORT_STEPS, Integer.MAX_VALUE);

    assertEverythingWasReached(comparison.reached());
  }

  @Test
  void randomHistoriesAloneReachEveryRuleAndHaveTheSameResults() throws IOException {
    Comparison withoutClass = start("");
    Long replayed = Long.getLong("seed");
    if (replayed != null) {
      Comparison comparison = replayed < CLASS_SEED ? withoutClass : start(CLASS);
      comparison.runRandom(replayed, LONG_STEPS, LONG_STEPS_PER_DELAY);
      return;
    }
    Comparison withClass = start(CLASS);

    withoutClass.runWithLabels(SHORT_SEED, LABEL_STEPS, LABEL_STEPS_PER_DELAY);

    for (int number = 0; number < LONG_HISTORIES; number++) {
      withoutClass.runRandom(LONG_SEED + number, LONG_STEPS, LONG_STEPS_PER_DELAY);
      withClass.runRandom(CLASS_SEED + number, LONG_STEPS, LONG_STEPS_PER_DELAY);
    }

    Map<String, Integer> reached = new TreeMap<>(withoutClass.reached());
    withClass.reached().forEach((name, count) -> reached.merge(name, count, Integer::sum));
    assertEverythingWasReached(reached);
  }

  private static void assertEverythingWasReached(Map<String, Integer> reached) {
    System.out.println("figures: reached " + reached);
    Stream<Enum<?>> all = Stream.concat(Stream.of(Rule.values()), Stream.of(Departure.values()));
    assertThat(all.map(Enum::name).filter(name -> !reached.containsKey(name)))
        .as("rules and departures that no step reached")
        .isEmpty();
  }

  private Comparison start(String managedClass) throws IOException {
    KubeTools tools = KubeNeeds.assumeMetalLb();
    var starting = CompletableFuture.supplyAsync(() -> startPlane(tools));
    ControlPlane theirs = startPlane(tools);

    ControlPlane ours = starting.join();
    startMetalLb(theirs, managedClass);
    startStarling(ours, managedClass);
    return new Comparison(open(new Side(theirs, managedClass)), open(new Side(ours, managedClass)));
  }

  private ControlPlane startPlane(KubeTools tools) {
    ControlPlane plane = open(ControlPlane.start(ControlPlaneSetup.of(tools)));
    plane.kubectl().run("create", "namespace", PoolDraft.NAMESPACE);
    new MetalLb(plane).defineKinds();
    return plane;
  }

  private static void startMetalLb(ControlPlane plane, String managedClass) {
    List<String> words =
        new ArrayList<>(
            List.of(
                plane.setup().tools().path("metallb-controller"),
                "--kubeconfig=" + plane.kubeconfig(),
                "--namespace=" + PoolDraft.NAMESPACE,
                "--lb-class=" + managedClass,
                // With another port it would serve its metrics on all interfaces of this machine.
                "--port=0"));
    words.addAll(MetalLbController.prepare(plane.kubectl(), PoolDraft.NAMESPACE));
    plane.program("metallb-controller", words).start();
  }

  private void startStarling(ControlPlane plane, String managedClass) throws IOException {
    KubeTimes times = Side.TIMES;
    String home = PoolDraft.NAMESPACE;
    var api = open(new ApiConnection(new KubeAccess.Kubeconfig(plane.kubeconfig()), times));
    var options =
        new AssignOptions(
            "n1",
            home,
            home,
            List.of(managedClass),
            /* events= */ true,
            times,
            /* remembering= */ false);
    var settings = new KubeSettings(home, home, "app=none", new TreeSet<>(), times);
    var started = new CompletableFuture<Assigner>();
    Consumer<Snapshot> feed = snapshot -> started.join().setCluster(ClusterFacts.of(snapshot));
    var source = open(new KubeSource(api, settings, feed, errors::add));
    var assigner =
        open(new Assigner(api, options, source::kindsOfSnapshot, () -> NodeNetwork.UNKNOWN, null));
    source.onStatusChange(assigner::kindsChanged);
    started.complete(assigner);
    // Runs before the two are closed, and shows why an allocator that has failed a step waits.
    opened.add(
        () -> System.out.println("allocator: " + assigner.status() + "; " + source.status()));
    assigner.setRole(AllocatorRole.LEADER);
    assigner.start();
    source.start();
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }
}
