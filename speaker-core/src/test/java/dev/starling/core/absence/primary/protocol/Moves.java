package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Facts.Outcome;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.Model.Fault;
import dev.starling.core.absence.primary.protocol.ModelHost.Known;
import dev.starling.core.absence.primary.protocol.ModelHost.Life;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Everything that can happen next in a {@link World}.
 *
 * <p>A <em>prompt</em> move is one that takes far less than a tick, such as the arrival of a report
 * or the end of a command. Prompt moves happen in every order, and a fault may come between any
 * two. Time passes only when none is left.
 */
final class Moves {
  /** A move, as it is printed in a history. It changes a copy of the world. */
  record Move(String text, int host, BiConsumer<World, ModelHost> change) {
    World applyTo(World before) {
      World next = before.copy();
      change.accept(next, next.hosts.get(host));
      next.settle();
      return next;
    }

    @Override
    public String toString() {
      return text.replace("HOST", "n" + (host + 1));
    }
  }

  static final Move TICK = new Move("time passes", 0, (world, _) -> world.tick());

  final List<Move> prompt = new ArrayList<>();
  final List<Move> repairs = new ArrayList<>();
  final List<Move> faults = new ArrayList<>();

  private final World world;

  Moves(World world) {
    this.world = world;
    for (ModelHost host : world.hosts) {
      if (host.isAwake()) {
        addMessages(host);
        addWork(host);
      }
      addRepairs(host);
      if (world.faults < world.model.faults()) {
        world.model.alphabet().forEach(fault -> addFault(fault, host));
      }
    }
    world.cuts.forEach(this::addRepairs);
  }

  private void prompt(String text, ModelHost host, BiConsumer<World, ModelHost> change) {
    prompt.add(new Move(text, host.index, change));
  }

  private void repair(String text, ModelHost host, BiConsumer<World, ModelHost> change) {
    repairs.add(new Move(text, host.index, change));
  }

  private void addMessages(ModelHost host) {
    if (world.hosts.stream().anyMatch(peer -> hasWrongView(world, host, peer))) {
      prompt("HOST installs a view", host, Moves::installView);
    }
    if (world.hosts.stream().anyMatch(peer -> awaitsReport(world, host, peer))) {
      prompt("HOST's report arrives", host, Moves::deliver);
    }
    long notice = Objects.requireNonNull(host.last).notice();
    for (ModelHost peer : world.hosts) {
      Known known = peer.known[host.index];
      if (notice != 0
          && peer.isAwake()
          && known.contact() == Contact.MISSING
          && known.report() != null
          && known.report().isActive()
          && known.report().token() == notice
          && world.hearsSpeaker(peer, host)) {
        int from = host.index;
        prompt("HOST gets a notice", peer, (_, it) -> it.known[from] = known.with(Contact.STOPPED));
      }
    }
  }

  private static boolean hasWrongView(World world, ModelHost host, ModelHost peer) {
    return peer != host && host.known[peer.index].isMember() != world.speakersMeet(host, peer);
  }

  private static void installView(World world, ModelHost host) {
    for (ModelHost peer : world.hosts) {
      if (hasWrongView(world, host, peer)) {
        Known known = host.known[peer.index];
        host.known[peer.index] = known.with(known.isMember() ? Contact.MISSING : Contact.JOINING);
        if (!known.isMember() && peer.known[host.index].isMember()) {
          // A merge discards the reports from before the split.
          peer.known[host.index] = peer.known[host.index].with(Contact.JOINING);
        }
      }
    }
  }

  private static boolean awaitsReport(World world, ModelHost from, ModelHost to) {
    Known known = to.known[from.index];
    return to != from
        && world.speakersMeet(from, to)
        && known.isMember()
        && from.known[to.index].isMember()
        && (known.contact() == Contact.JOINING
            || !Objects.requireNonNull(from.last).report().equals(known.report()));
  }

  private static void deliver(World world, ModelHost from) {
    for (ModelHost to : world.hosts) {
      if (awaitsReport(world, from, to)) {
        ReplicaReport report = Objects.requireNonNull(from.last).report();
        to.known[from.index] = new Known(Contact.MEMBER, report, 0, 0);
      }
    }
  }

  private void addWork(ModelHost host) {
    Decision last = Objects.requireNonNull(host.last);
    if (World.isWriting(host) && !host.diskHangs) {
      prompt("HOST stores its term", host, (_, it) -> it.store(last.state().memory()));
    }
    if (host.running != Command.NONE) {
      boolean works = host.running == Command.DEMOTE || host.healthy;
      prompt("HOST ends " + host.running, host, (next, it) -> endCommand(next, it, works));
    }
    for (ModelHost peer : world.hosts) {
      if (last.toFence().contains(peer.name)) {
        int fencer = host.index;
        prompt(host.name + " fences HOST", peer, (next, it) -> fence(next, fencer, it));
        // Two hosts take turns if each knows that it may be fenced itself; see FencesTest.
        if (!last.mayBeFenced(host.name)
            && peer.isAwake()
            && Objects.requireNonNull(peer.last).toFence().contains(host.name)) {
          prompt("both fence", host, (next, _) -> next.violation = "two hosts fence each other");
        }
      }
    }
    boolean told = world.hosts.stream().noneMatch(peer -> awaitsReport(world, host, peer));
    if (host.life == Life.STOPPING && told && host.running == Command.NONE) {
      prompt("HOST's speaker ends", host, (_, it) -> it.endSpeaker(Life.ENDED));
    } else if (host.life == Life.RESTARTING && told) {
      prompt("HOST's speaker ends", host, (_, it) -> endForRestart(it));
    }
  }

  private static void endForRestart(ModelHost host) {
    State state = Objects.requireNonNull(host.last).state();
    host.restartFile = state.role().leads() && state.watch() == State.Watch.KEPT;
    host.endSpeaker(Life.ENDED);
  }

  private static void fence(World world, int fencer, ModelHost victim) {
    victim.cutPower();
    for (ModelHost host : world.hosts) {
      boolean told = host.index == fencer || host.known[fencer].contact() == Contact.MEMBER;
      if (told && host.known[victim.index].contact() == Contact.MISSING) {
        host.known[victim.index] = host.known[victim.index].with(Contact.STOPPED);
      }
    }
  }

  private static void endCommand(World world, ModelHost host, boolean works) {
    boolean promotes = host.running == Command.PROMOTE;
    host.running = Command.NONE;
    if (promotes && works) {
      world.promoted(host);
    }
    host.writable = works ? promotes : host.writable;
    Outcome good = promotes ? Outcome.PROMOTED : Outcome.DEMOTED;
    Outcome bad = promotes ? Outcome.PROMOTION_FAILED : Outcome.DEMOTION_FAILED;
    world.step(host, 0, 0, works ? good : bad);
  }

  private void addRepairs(ModelHost host) {
    boolean missed =
        world.hosts.stream().noneMatch(it -> it.known[host.index].isMember() && it.isAwake());
    if ((host.life == Life.OFF || host.life == Life.ENDED) && missed) {
      repair(host.life == Life.OFF ? "HOST boots" : "HOST's speaker starts", host, Moves::start);
    } else if (host.life == Life.HUNG || host.life == Life.PAUSED) {
      repair("HOST wakes", host, World::wake);
    }
    if (host.diskHangs) {
      repair("HOST's disk returns", host, (_, it) -> it.diskHangs = false);
    }
    if (!host.healthy) {
      repair("HOST's application returns", host, (_, it) -> revive(it));
    }
    if (host.replicationBroken) {
      repair("HOST replicates again", host, (_, it) -> it.replicationBroken = false);
    }
    if (host.drained) {
      repair("HOST is undrained", host, (_, it) -> it.drained = false);
    }
  }

  private static void revive(ModelHost host) {
    host.healthy = true;
    host.writable = host.role() == Role.PRIMARY;
  }

  private static void start(World world, ModelHost host) {
    for (ModelHost peer : world.hosts) {
      if (peer.known[host.index].isMember()) {
        peer.known[host.index] = peer.known[host.index].with(Contact.MISSING);
      }
    }
    world.startSpeaker(host);
  }

  private void addRepairs(World.Cut cut) {
    ModelHost host = world.hosts.get(cut.host());
    List<World.Cut> others = world.cuts.stream().filter(it -> !it.equals(cut)).toList();
    repair("end of " + cut.fault() + " at HOST", host, (next, _) -> next.cuts = others);
    if (cut.ticked() && !cut.routerMoved()) {
      var moved = new World.Cut(cut.fault(), cut.host(), true, true);
      repair("the backup router takes over", host, (next, _) -> next.cuts = with(others, moved));
    }
  }

  private static List<World.Cut> with(List<World.Cut> cuts, World.Cut more) {
    return Stream.concat(cuts.stream(), Stream.of(more)).toList();
  }

  private void addFault(Fault fault, ModelHost host) {
    if (canStrike(fault, host)) {
      faults.add(new Move(fault + " at HOST", host.index, (next, it) -> strike(fault, next, it)));
    }
  }

  private boolean canStrike(Fault fault, ModelHost host) {
    boolean candidate = host.index < world.model.candidates();
    boolean isNew =
        world.cuts.stream().noneMatch(it -> it.fault() == fault && it.host() == host.index);
    boolean isFirstCut = world.cuts.stream().allMatch(it -> it.fault() == Fault.WITNESS_DIES);
    return switch (fault) {
      case POWER_CUT -> host.life != Life.OFF;
      case STOP, RESTART, CRASH, HANG, PAUSE -> host.life == Life.RUNNING;
      case DEAD_PORT, DEAD_PORT_OF_TWO -> isNew;
      case FIREWALL -> isNew && (host.index == 0 || world.hosts.size() > 2);
      case SPLIT -> isFirstCut;
      case SPLIT_WITH_ROUTER -> isFirstCut && world.hosts.size() > 2;
      case ISOLATED_PORTS -> isFirstCut && host.index == 0;
      case WITNESS_DIES -> isNew && host.index == 0;
      case DISK_HANGS -> !host.diskHangs && host.isAwake();
      case COMMAND_FAILS -> host.running != Command.NONE && host.isAwake();
      case APPLICATION_DIES -> candidate && host.healthy && host.isAwake();
      case REPLICATION_BREAKS -> candidate && !host.replicationBroken && !host.writable;
      case DRAIN -> candidate && !host.drained && host.isAwake();
    };
  }

  private static void strike(Fault fault, World world, ModelHost host) {
    world.firstFault = world.faults++ == 0 ? fault : world.firstFault;
    switch (fault) {
      case POWER_CUT -> host.cutPower();
      case STOP -> host.life = Life.STOPPING;
      case RESTART -> host.life = Life.RESTARTING;
      case CRASH -> host.endSpeaker(Life.ENDED);
      case HANG -> host.life = Life.HUNG;
      case PAUSE -> host.life = Life.PAUSED;
      case DISK_HANGS -> host.diskHangs = true;
      case COMMAND_FAILS -> endCommand(world, host, false);
      case APPLICATION_DIES -> {
        host.healthy = false;
        host.writable = false;
      }
      case REPLICATION_BREAKS -> host.replicationBroken = true;
      case DRAIN -> host.drained = true;
      default -> world.cuts = with(world.cuts, new World.Cut(fault, host.index, false, false));
    }
  }
}
