package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Model.Fault;
import dev.starling.core.absence.primary.protocol.ModelHost.Life;

/** When each {@link Fault} can strike a host of a {@link World}, and what it does there. */
final class Faults {
  private Faults() {}

  static boolean canStrike(Fault fault, World world, ModelHost host) {
    boolean candidate = world.isCandidate(host);
    boolean isNew =
        world.cuts.stream().noneMatch(it -> it.fault() == fault && it.host() == host.index);
    boolean isFirstCut = world.cuts.stream().allMatch(it -> it.fault() == Fault.WITNESS_DIES);
    return switch (fault) {
      case POWER_CUT -> host.life != Life.OFF;
      // If no host in its file has a record any more, nothing tells the service from a new one.
      case EMPTY_DISK ->
          host.life != Life.OFF
              && world.hosts.stream().anyMatch(it -> host.lists(it) && !it.stored.isBlank());
      case STOP, RESTART, CRASH, HANG, PAUSE -> host.life == Life.RUNNING;
      case DEAD_PORT, DEAD_PORT_OF_TWO -> isNew;
      case FIREWALL -> isNew && (host.index == 0 || world.hosts.size() > 2);
      case SPLIT -> isFirstCut;
      case SPLIT_WITH_ROUTER -> isFirstCut && world.hosts.size() > 2;
      case ISOLATED_PORTS -> isFirstCut && host.index == 0;
      case WITNESS_DIES -> isNew && host.index == 0;
      case DISK_HANGS -> !host.diskHangs && host.isAwake();
      case COMMAND_FAILS_EARLY, COMMAND_FAILS_MIDWAY, COMMAND_FAILS_LATE ->
          host.running != Command.NONE && host.isAwake() && host.broken == null;
      case APPLICATION_DIES -> candidate && host.healthy && host.isAwake();
      case APPLICATION_HANGS -> host.hasClients && host.healthy && host.isAwake();
      case REPLICATION_BREAKS -> candidate && !host.replicationBroken && !host.writable;
      case DRAIN -> candidate && !host.drained && host.isAwake();
      case OLD_DISK -> isBackupKnownToBeOld(world, host);
      case SERVICE_REMOVED -> host.hasService && host.isAwake();
      case PEER_REMOVED ->
          host.lists(next(world, host)) && host.isAwake() && !host.stored.isBlank();
      case PEER_ADDED, RENAME -> !world.usesSpare && host.life == Life.RUNNING;
    };
  }

  /** No host could tell a backup from the present disk unless another one has a later term. */
  private static boolean isBackupKnownToBeOld(World world, ModelHost host) {
    return !world.backups.isEmpty()
        && world.hosts.stream()
            .allMatch(
                it ->
                    it.stored.served().number() > world.backups.get(host.index).served().number());
  }

  private static ModelHost next(World world, ModelHost host) {
    return world.hosts.get((host.index + 1) % world.hosts.size());
  }

  static void strike(Fault fault, World world, ModelHost host) {
    world.firstFault = world.faults++ == 0 ? fault : world.firstFault;
    switch (fault) {
      case POWER_CUT -> host.cutPower();
      case STOP -> host.life = Life.STOPPING;
      case RESTART -> host.life = Life.RESTARTING;
      case CRASH -> host.endSpeaker(Life.ENDED);
      case HANG -> host.life = Life.HUNG;
      case PAUSE -> host.life = Life.PAUSED;
      case DISK_HANGS -> host.diskHangs = true;
      case COMMAND_FAILS_EARLY, COMMAND_FAILS_MIDWAY, COMMAND_FAILS_LATE -> {
        host.broken = new ModelHost.Broken(host.running, fault);
        Moves.endCommand(world, host);
      }
      case APPLICATION_DIES -> {
        host.healthy = false;
        host.setWritable(false);
      }
      case APPLICATION_HANGS -> host.healthy = false;
      case REPLICATION_BREAKS -> host.replicationBroken = true;
      case DRAIN -> host.drained = true;
      case EMPTY_DISK -> replaceDisk(world, host, Memory.NONE);
      case OLD_DISK -> replaceDisk(world, host, world.backups.get(host.index));
      case SERVICE_REMOVED -> host.hasService = false;
      case PEER_REMOVED -> list(host, host.listed & ~(1 << next(world, host).index));
      case PEER_ADDED -> {
        world.usesSpare = true;
        list(host, host.listed | 1 << world.spare().index);
      }
      case RENAME -> rename(world, host);
      default ->
          world.cuts = Moves.with(world.cuts, new World.Cut(fault, host.index, false, false));
    }
  }

  /** Changes the peers in a host's file. Its speaker keeps a peer until it has judged that one. */
  static void list(ModelHost host, int peers) {
    host.kept |= host.last == null ? 0 : host.listed;
    host.listed = peers;
  }

  private static void replaceDisk(World world, ModelHost host, Memory terms) {
    // If this host holds the newest term, no peer can tell whether a client has written in it.
    Term last = host.stored.served();
    world.dataIsLost |=
        last.isHeldBy(host.name)
            && world.hosts.stream().allMatch(it -> it.stored.served().number() <= last.number());
    host.stored = terms;
    host.cutPower();
    host.current = false;
    host.replicationBroken = true;
    world.dataIsLost |= world.lastPrimary == host.index;
    world.lastPrimary = world.lastPrimary == host.index ? -1 : world.lastPrimary;
  }

  /** The spare takes the host's place, with its disk and its running application. */
  private static void rename(World world, ModelHost old) {
    ModelHost host = world.spare();
    Moves.endForRestart(old);
    world.usesSpare = true;
    host.life = Life.ENDED;
    host.listed = old.listed;
    host.stored = old.stored.renamed(old.name, host.name);
    host.healthy = old.healthy;
    host.replicationBroken = old.replicationBroken;
    host.writable = old.writable;
    host.hasClients = old.hasClients;
    host.current = old.current;
    host.behindTicks = old.behindTicks;
    world.lastPrimary = world.lastPrimary == old.index ? host.index : world.lastPrimary;
    old.cutPower();
    old.renamedTo = host.index;
  }
}
