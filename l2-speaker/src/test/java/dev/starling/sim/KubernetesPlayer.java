package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.SimulatedKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Plays one fault at a time on speakers whose plan has the form that Kubernetes gives it: one
 * Service without commands or addresses, a watch of the API server, and probes of the service
 * proxy.
 */
final class KubernetesPlayer {
  private static final long MS = 1_000_000;

  /** Long enough for the first rounds of service probes, and for a damped failback. */
  private static final long REST_MILLIS = 15_000;

  final Cluster cluster;
  private final ServiceIp ip;
  private final Recording recording;

  /** Starts the speakers, and lets them come to rest. */
  KubernetesPlayer(int size, long timing, Consumer<Cluster> setUp) {
    cluster = new Cluster(size, timing, () -> {});
    ip = cluster.ips.getFirst();
    cluster.fromFiles = false;
    cluster.fewerObservers = true;
    cluster.graceNanos = MixedSettings.GRACE_MILLIS * MS;
    cluster.stallNanos = MixedSettings.STALL_MILLIS * MS;
    cluster.configuration.file = this::plan;
    cluster.afterStep = this::storeRestartFile;
    setUp.accept(cluster);
    cluster.nodes.forEach(node -> start(node.index));
    cluster.runMillis(REST_MILLIS);
    recording = new Recording(cluster, ip);
  }

  private Event plan(SimNode node) {
    var names = cluster.nodes.stream().map(it -> it.name).collect(Collectors.toSet());
    var service =
        ServicePlan.alike(
            "default/web",
            new TreeSet<>(Set.of(ip)),
            new TreeSet<>(Set.of(SimNode.LINK)),
            null,
            false);
    var policy =
        new LinkPolicy(
            node.name,
            cluster.network.bindOf(node.index),
            new LinkPolicy.AllExcept(List.of()),
            List.of(),
            cluster.nodes.stream()
                .map(it -> cluster.network.bindOf(it.index))
                .collect(Collectors.toSet()),
            true);
    return new Event.PlanChanged(
        new Plan(new TreeSet<>(names), List.of(service), node.draining ? "drained" : ""),
        policy,
        /* asked= */ false,
        /* fromFile= */ false,
        PlacementRules.NONE,
        Map.of(),
        BgpPlan.NONE,
        Map.of(),
        HashOrders.NONE,
        SimProbes.planOf(List.of(ip)),
        FeatureValues.NONE);
  }

  private void storeRestartFile(SimNode node, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Restart(var state)) {
        cluster.stored.put(node.index, state);
        // The loop has stopped, so the process cannot merge back in its last moments.
        cluster.pause(node.index, 100);
      }
    }
  }

  private void start(int index) {
    cluster.start(index);
    SimNode node = cluster.nodes.get(index);
    cluster.step(node, new Event.DampingConfigured(true));
    cluster.api.watch(node);
  }

  /** Plays a fault of the node {@code index}, or of all, and lets the speakers come to rest. */
  void play(FaultKind kind, int index, long millis) {
    SimNode node = cluster.nodes.get(index);
    String name = kind.word() + (kind.strikesOneHost() ? " " + node.name : "");
    cluster.report("== " + name);
    switch (kind) {
      case Kind.POWER, Kind.CRASH -> {
        MixedFaults.breakNetwork(cluster, kind, index);
        cluster.kill(index);
      }
      case Kind.STOP -> cluster.terminate(index);
      case Kind.RESTART -> cluster.step(node, new Event.RestartRequested());
      case Kind.STALL -> cluster.pause(index, millis);
      default -> set(kind, node, true);
    }
    pass(millis);
    while (MixedFault.endsTheSpeaker(kind) && node.alive) {
      pass(100);
    }
    cluster.report("== end of " + name);
    set(kind, node, false);
    if (!node.alive) {
      start(index);
    }
    pass(REST_MILLIS);
  }

  private void set(FaultKind kind, SimNode node, boolean on) {
    if (on) {
      MixedFaults.breakNetwork(cluster, kind, node.index);
    } else {
      cluster.faults.heal();
    }
    if (kind == Kind.DRAIN) {
      cluster.drain(node.index, on);
    }
    MixedFaults.set(cluster, kind, node, on);
  }

  /** Cuts a node off from the API server, and lets the speakers come to rest afterwards. */
  void loseApiServer(List<Integer> nodes, long millis) {
    cluster.report("== no API server");
    cluster.api.cut.addAll(nodes);
    pass(millis);
    cluster.report("== end of no API server");
    cluster.api.cut.clear();
    pass(REST_MILLIS);
  }

  /** Whether the fault exists on Kubernetes, where a speaker has no checks and no file. */
  static boolean knows(FaultKind kind) {
    return !Set.of(Kind.DB, Kind.SHARED, Kind.EDIT, SimulatedKind.OWNER_CHECK).contains(kind);
  }

  private void pass(long millis) {
    for (long left = millis; left > 0; left -= MixedPlayer.TICK_MILLIS) {
      cluster.runMillis(Math.min(left, MixedPlayer.TICK_MILLIS));
      recording.sample();
    }
  }

  Transcript transcript() {
    return recording.transcript();
  }
}
