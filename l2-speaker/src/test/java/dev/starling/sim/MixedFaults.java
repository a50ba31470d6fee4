package dev.starling.sim;

import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.SimulatedKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Injects the faults of a script into the simulated cluster, and ends them. */
final class MixedFaults {
  private static final long MS = 1_000_000;

  /** Each wake-up on a slow host comes up to this late. */
  private static final long SLOW_MILLIS = 300;

  private final Cluster cluster;
  private final MixedSettings settings;
  private final List<MixedHost> hosts;
  private final long startNanos;

  /** Every fault so far, in the order of its start. */
  final List<MixedFault> all = new ArrayList<>();

  /** The faults that have not ended. */
  private final List<MixedFault> active = new ArrayList<>();

  MixedFaults(Cluster cluster, MixedSettings settings, List<MixedHost> hosts) {
    this.cluster = cluster;
    this.settings = settings;
    this.hosts = hosts;
    startNanos = cluster.nowNanos();
  }

  long nowMillis() {
    return (cluster.nowNanos() - startNanos) / MS;
  }

  boolean any(Predicate<MixedFault> test) {
    return active.stream().anyMatch(test);
  }

  long nextEndMillis() {
    long next = Long.MAX_VALUE;
    for (MixedFault fault : active) {
      next = Math.min(next, fault.untilMillis);
    }
    return next;
  }

  void begin(MixedFault fault) {
    MixedHost host = fault.host;
    cluster.report("== " + describe(fault));
    all.add(fault);
    active.add(fault);
    switch (fault.kind) {
      case Kind.POWER -> host.cutPower();
      case Kind.STOP -> cluster.terminate(host.index);
      case Kind.RESTART -> host.restart();
      case Kind.CRASH -> cluster.kill(host.index);
      case Kind.STALL -> cluster.pause(host.index, fault.millis);
      case Kind.EDIT ->
          hosts.forEach(
              each ->
                  cluster.timeline.in(
                      fault.millis * MS * each.index / hosts.size(), each::toggleExtraIp));
      default -> {}
    }
    apply(fault);
  }

  /** Ends the faults that are due, and tells {@code listener} of each beforehand. */
  void endDue(Consumer<MixedFault> listener) {
    for (MixedFault fault : List.copyOf(active)) {
      if (fault.untilMillis > nowMillis()) {
        continue;
      }
      if (fault.endsTheSpeaker()
          && fault.kind != SimulatedKind.LATE_START
          && fault.host.node().alive) {
        // The old process has yet to exit.
        fault.untilMillis += 100;
      } else {
        listener.accept(fault);
        end(fault);
      }
    }
  }

  /** A fault of a speaker is over when a speaker on that host has settled and has its lease. */
  void noteRecoveries() {
    for (MixedFault fault : all) {
      SimNode node = fault.host.node();
      if (fault.ended
          && !fault.isOver()
          && (!fault.hitsTheSpeaker()
              || (node.alive && node.speaker.isSettled() && node.hasLease(cluster.nowNanos())))) {
        fault.overMillis = nowMillis();
      }
    }
  }

  private void end(MixedFault fault) {
    MixedHost host = fault.host;
    cluster.report("== end of " + describe(fault));
    fault.ended = true;
    active.remove(fault);
    apply(fault);
    if (fault.endsTheSpeaker()
        && !host.node().alive
        && !any(it -> it.strikes(host) && it.endsTheSpeaker())) {
      host.start();
      if (any(it -> it.strikes(host) && it.kind == Kind.CABLE)) {
        cluster.link(host.node(), false);
      }
    }
  }

  /** Updates the state that {@code changed} affects; another fault may affect it too. */
  private void apply(MixedFault changed) {
    // The network comes first, or a speaker could still tell its peers that its cable is pulled.
    cluster.faults.heal();
    active.forEach(it -> breakNetwork(cluster, it.kind, it.host.index));
    MixedHost host = changed.host;
    boolean on = any(it -> it.kind == changed.kind && it.host == host);
    switch (changed.kind) {
      case Kind.SHARED -> hosts.forEach(each -> each.setSharedServerDown(on));
      case Kind.DRAIN -> {
        host.drained = on;
        host.save();
      }
      case SimulatedKind.OWNER_CHECK -> host.crashed = on;
      default -> set(cluster, changed.kind, host.node(), on);
    }
    if (settings.failsTheCheck(changed.kind)) {
      host.setSick(any(it -> it.strikes(host) && settings.failsTheCheck(it.kind)));
    }
  }

  /** Begins or ends a fault that needs neither a settings file nor an application. */
  static void set(Cluster cluster, FaultKind kind, SimNode node, boolean on) {
    switch (kind) {
      case Kind.CABLE -> cluster.link(node, !on);
      case Kind.ROUTER -> cluster.network.routerIsOn = !on;
      case SimulatedKind.CLOSED_PORTS -> cluster.probes.answers.put(node.index, on ? 0.0 : 1.0);
      case SimulatedKind.SLOW -> cluster.loops.slowHosts.put(node.index, on ? SLOW_MILLIS : 0);
      case SimulatedKind.ROUTE -> cluster.network.route(node.index, !on);
      default -> {}
    }
  }

  /** Stops the frames and datagrams that a fault of the node {@code index} stops. */
  static void breakNetwork(Cluster cluster, FaultKind kind, int index) {
    switch (kind) {
      case Kind.POWER, Kind.CABLE, Kind.PORT -> cluster.faults.cut(index);
      case Kind.DATAGRAMS ->
          cluster.nodes.stream()
              .filter(peer -> peer.index != index)
              .forEach(peer -> cluster.faults.block(peer.index, index));
      case SimulatedKind.PARTITION, SimulatedKind.ROUTE -> cluster.faults.part(index, index + 1);
      case Kind.FIREWALL -> cluster.faults.firewall(index);
      case Kind.SWITCH -> cluster.nodes.forEach(node -> cluster.faults.cut(node.index));
      case Kind.STOP, Kind.CRASH, Kind.RESTART, Kind.STALL, Kind.DRAIN, Kind.EDIT -> {}
      case Kind.WEB, Kind.DB, Kind.SHARED, Kind.ROUTER, SimulatedKind.CLOSED_PORTS -> {}
      case SimulatedKind.APPS, SimulatedKind.OWNER_CHECK, SimulatedKind.LATE_START -> {}
      // Simulated datagrams are not encrypted.
      case Kind.KEYS, SimulatedKind.SLOW -> {}
      default -> throw new IllegalArgumentException("the simulation lacks " + kind.word());
    }
  }

  private static String describe(MixedFault fault) {
    return fault.kind.word() + (fault.kind.strikesOneHost() ? " " + fault.host : "");
  }
}
