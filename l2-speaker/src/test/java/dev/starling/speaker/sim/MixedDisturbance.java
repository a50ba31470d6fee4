package dev.starling.speaker.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;

/** Overlapping faults, of which none is a reason to replace the primary. */
final class MixedDisturbance {
  private static final long MS = 1_000_000;

  /** Each fault with the range of its length in milliseconds. */
  private enum Kind {
    POWER(1_000, 6_000),
    CABLE(200, 5_000),
    PORT(100, 5_000),
    DATAGRAMS(500, 7_000),
    STOP(1_500, 5_000),
    LONG_STALL(2_500, 6_000),
    LONG_FIREWALL(2_500, 6_000),
    RESTART(1_300, 2_500),
    CRASH(400, 2_000),
    STALL(100, 2_000),
    FIREWALL(200, 1_000),
    SWITCH(100, 800),
    LONG_SWITCH(800, 5_000),
    ROUTER(500, 5_000);

    final long minMillis;
    final long maxMillis;

    Kind(long minMillis, long maxMillis) {
      this.minMillis = minMillis;
      this.maxMillis = maxMillis;
    }

    boolean sparesThePrimary() {
      return compareTo(RESTART) < 0;
    }

    boolean blindsAStandby() {
      return this == DATAGRAMS || this == LONG_FIREWALL;
    }

    boolean splitsTheGroup() {
      return blindsAStandby() || this == SWITCH || this == LONG_SWITCH;
    }

    boolean hitsAll() {
      return compareTo(SWITCH) >= 0;
    }

    boolean endsTheSpeaker() {
      return this == POWER || this == STOP || this == RESTART || this == CRASH;
    }
  }

  private static final class Fault {
    final Kind kind;
    final MixedHost host;
    boolean mended;

    Fault(Kind kind, MixedHost host) {
      this.kind = kind;
      this.host = host;
    }

    /** A fault of a speaker lasts until a speaker on that host has settled and has its lease. */
    boolean isOver(long nowNanos) {
      SimNode node = host.node();
      boolean hitSpeaker = kind.endsTheSpeaker() || kind == Kind.STALL;
      return mended && (!hitSpeaker || (node.speaker.isSettled() && node.hasPermit(nowNanos)));
    }
  }

  private final Cluster cluster;
  private final List<MixedHost> hosts;
  private final MixedHost primary;
  private final SplittableRandom random;
  private final LongConsumer pass;
  private final List<Fault> open = new ArrayList<>();

  /**
   * Prepares the faults.
   *
   * @param pass lets milliseconds pass, and checks the invariants
   */
  MixedDisturbance(
      Cluster cluster,
      List<MixedHost> hosts,
      MixedHost primary,
      SplittableRandom random,
      LongConsumer pass) {
    this.cluster = cluster;
    this.hosts = hosts;
    this.primary = primary;
    this.random = random;
    this.pass = pass;
  }

  /** Injects up to four faults, two at a time, and returns when all are over. */
  void run() {
    for (int left = random.nextInt(1, 5); left > 0; left--) {
      Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
      List<MixedHost> victims = new ArrayList<>(hosts);
      victims.removeIf(host -> host == primary && kind.sparesThePrimary());
      var fault = new Fault(kind, victims.get(random.nextInt(victims.size())));
      while (open.size() > 1 || open.stream().anyMatch(other -> excludes(fault, other))) {
        pass(100);
      }
      // A member gets no stall grace before it has answered its first heartbeat.
      pass(100);
      inject(fault, random.nextLong(kind.minMillis, kind.maxMillis));
      pass(random.nextLong(random.nextBoolean() ? 600 : 4_000));
    }
    while (!open.isEmpty()) {
      pass(100);
    }
  }

  private void pass(long millis) {
    pass.accept(millis);
    // The speakers have their evidence back only once they share a view.
    boolean merged =
        hosts.stream().filter(MixedHost::isAwake).map(it -> it.node().view).distinct().count() == 1;
    open.removeIf(
        fault -> fault.isOver(cluster.nowNanos()) && (merged || !fault.kind.splitsTheGroup()));
  }

  private boolean excludes(Fault one, Fault other) {
    if (other.mended && other.kind.splitsTheGroup()) {
      // A majority that cannot merge with the primary replaces it after its head start.
      return true;
    }
    if (one.kind.hitsAll() || other.kind.hitsAll()) {
      return one.kind == other.kind || hidesACrash(one, other) || hidesACrash(other, one);
    }
    // A primary whose observers are deaf or gone loses its lease, and stops serving.
    boolean endsLease =
        (one.kind.blindsAStandby() || other.kind.blindsAStandby())
            && one.host != primary
            && other.host != primary;
    return endsLease
        || one.host == other.host
        || leavesNoEvidence(one, other)
        || leavesNoEvidence(other, one);
  }

  /**
   * The limits in failures.md: a standby that is connected but hears no speaker cannot tell a
   * primary without a running speaker from a dead one, and a crash stores no owners.
   */
  private boolean leavesNoEvidence(Fault ofPrimary, Fault other) {
    return ofPrimary.host == primary
        && ofPrimary.kind != Kind.FIREWALL
        && (other.kind.blindsAStandby()
            || (ofPrimary.kind == Kind.CRASH && other.kind.endsTheSpeaker()));
  }

  /** A speaker that settles alone after a crash has no peer to tell it of its IPs. */
  private boolean hidesACrash(Fault ofPrimary, Fault other) {
    return ofPrimary.host == primary
        && ofPrimary.kind == Kind.CRASH
        && other.kind == Kind.LONG_SWITCH;
  }

  private void inject(Fault fault, long millis) {
    MixedHost host = fault.host;
    cluster.say(
        "== %s %s for %s".formatted(fault.kind, fault.kind.hitsAll() ? "all" : host, millis));
    open.add(fault);
    switch (fault.kind) {
      case POWER -> host.cutPower();
      case CABLE -> cluster.link(host.node(), false);
      case STOP -> cluster.terminate(host.index);
      case RESTART -> host.restart();
      case CRASH -> cluster.kill(host.index);
      case STALL, LONG_STALL -> cluster.pause(host.index, millis);
      default -> {}
    }
    applyNetworkFaults();
    cluster.timeline.in(millis * MS, () -> mend(fault));
  }

  private void mend(Fault fault) {
    MixedHost host = fault.host;
    // A standby that returns to a primary without a speaker waits only for its head start.
    boolean returns =
        fault.kind.hitsAll() ? fault.kind != Kind.ROUTER : fault.kind.sparesThePrimary();
    if ((fault.kind.endsTheSpeaker() && host.node().alive) || (returns && !primary.isAwake())) {
      cluster.timeline.in(100 * MS, () -> mend(fault));
      return;
    }
    cluster.say("end of " + fault.kind);
    fault.mended = true;
    applyNetworkFaults();
    if (fault.kind == Kind.CABLE) {
      cluster.link(host.node(), true);
    } else if (fault.kind.endsTheSpeaker()) {
      host.start();
    }
  }

  private void applyNetworkFaults() {
    cluster.faults.heal();
    cluster.network.routerIsOn = true;
    for (Fault fault : open.stream().filter(each -> !each.mended).toList()) {
      int index = fault.host.index;
      switch (fault.kind) {
        case POWER, CABLE, PORT -> cluster.faults.cut(index);
        case DATAGRAMS -> cluster.faults.part(index, index + 1);
        case FIREWALL, LONG_FIREWALL -> cluster.faults.firewall(index);
        case SWITCH, LONG_SWITCH -> hosts.forEach(host -> cluster.faults.cut(host.index));
        case ROUTER -> cluster.network.routerIsOn = false;
        default -> {}
      }
    }
  }
}
