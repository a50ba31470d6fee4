package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Facts.Outcome;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.Model.Fault;
import dev.starling.core.absence.primary.protocol.Model.Option;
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
      if (world.exists(host)) {
        addRepairs(host);
      }
    }
    world.cuts.forEach(this::addRepairs);
    if (world.faults < world.model.faults()) {
      world.hosts.forEach(host -> world.model.alphabet().forEach(fault -> addFault(fault, host)));
    }
    if (prompt.isEmpty()) {
      world.hosts.stream().filter(world::exists).forEach(this::addOperatorsWork);
    }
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
      prompt("HOST ends " + host.running, host, Moves::endCommand);
    }
    if (last.state().redundancy().running() != Redundancy.Mode.UNKNOWN) {
      prompt("HOST ends onStandbyChange", host, Moves::endStandbyChange);
    }
    for (ModelHost peer : world.hosts) {
      if (last.toFence().contains(peer.name) && reachesController(host)) {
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
    // A speaker that stops waits for its term file, unless the disk hangs.
    boolean stored = !World.isWriting(host) || host.diskHangs;
    if (host.life == Life.STOPPING && told && stored && host.running == Command.NONE) {
      prompt("HOST's speaker ends", host, (_, it) -> it.endSpeaker(Life.ENDED));
    } else if (host.life == Life.RESTARTING && told) {
      prompt("HOST's speaker ends", host, (_, it) -> endForRestart(it));
    }
  }

  /** The model leaves out the endless retries of a fence, unless their end matters. */
  private boolean reachesController(ModelHost host) {
    return !world.model.has(Option.SYNCHRONOUS) || world.reachesWitness(host);
  }

  static void endForRestart(ModelHost host) {
    State state = Objects.requireNonNull(host.last).state();
    host.restartFile = true;
    host.restartsAsPrimary = state.role().leads() && state.watch() == State.Watch.KEPT;
    host.endSpeaker(Life.ENDED);
  }

  private static void fence(World world, int fencer, ModelHost victim) {
    victim.cutPower();
    for (ModelHost host : world.hosts) {
      boolean told = host.index == fencer || host.known[fencer].contact() == Contact.MEMBER;
      if (told && host != victim) {
        host.known[victim.index] = host.known[victim.index].with(Contact.STOPPED);
      }
    }
  }

  static void endCommand(World world, ModelHost host) {
    boolean promotes = host.running == Command.PROMOTE;
    Fault failure =
        host.broken != null && host.broken.command() == host.running ? host.broken.how() : null;
    host.running = Command.NONE;
    if (failure == null || failure == Fault.COMMAND_FAILS_LATE) {
      host.setWritable(promotes && (host.healthy || host.writable));
    } else if (promotes) {
      host.setWritable(host.hasClients);
    } else {
      host.healthy &= failure == Fault.COMMAND_FAILS_EARLY;
    }
    // An application that a failed command has promoted, wholly or in part, is no standby any more.
    host.replicationBroken |=
        promotes
            && failure != null
            && failure != Fault.COMMAND_FAILS_EARLY
            && world.model.has(Option.STANDBY_CHECK);
    boolean works = failure == null && (host.healthy || !promotes);
    Outcome good = promotes ? Outcome.PROMOTED : Outcome.DEMOTED;
    Outcome bad = promotes ? Outcome.PROMOTION_FAILED : Outcome.DEMOTION_FAILED;
    world.step(host, 0, 0, works ? good : bad);
  }

  /** The command that makes commits wait succeeds only once a standby has them all. */
  private static void endStandbyChange(World world, ModelHost host) {
    Redundancy.Mode mode = Objects.requireNonNull(host.last).state().redundancy().running();
    host.waits |= mode == Redundancy.Mode.REPLICATED && host.healthy;
    boolean works =
        host.healthy && (!host.waits || world.hosts.stream().anyMatch(world::isReplicating));
    world.step(host, new ModelFacts(world, host, 0, 0, Outcome.NONE).afterStandbyChange(works));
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
    if (host.drained) {
      repair("HOST is undrained", host, (_, it) -> it.drained = false);
    }
  }

  /** A person is slower than any prompt move. */
  private void addOperatorsWork(ModelHost host) {
    addEdits(host);
    if (host.replicationBroken) {
      repair("HOST replicates again", host, (_, it) -> it.replicationBroken = false);
    }
    if (host.broken != null && host.running == Command.NONE) {
      repair("HOST's command is repaired", host, (_, it) -> it.broken = null);
    }
    if (mayRejoin(host)) {
      repair(
          "the operator lets HOST rejoin",
          host,
          (next, it) -> next.step(it, new ModelFacts(next, it, 0, 0, Outcome.NONE).rejoining()));
    }
  }

  private boolean mayRejoin(ModelHost host) {
    return !world.model.has(Option.STANDBY_CHECK)
        && host.isAwake()
        && world.isReplicating(host)
        && Objects.requireNonNull(host.last).report().fitness() == Fitness.OUTDATED;
  }

  /** The operator brings the host's file into line with the cluster, one change at a time. */
  private void addEdits(ModelHost host) {
    if (world.isCandidate(host) && !host.hasService) {
      repair("HOST's file gets the service", host, World::addService);
    }
    int wanted =
        world.hosts.stream()
            .filter(peer -> peer != host && world.exists(peer))
            .mapToInt(peer -> 1 << peer.index)
            .sum();
    if (host.listed != wanted) {
      repair("HOST's file gets the right peers", host, (_, it) -> Faults.list(it, wanted));
    }
  }

  private static void revive(ModelHost host) {
    host.healthy = true;
    host.setWritable(host.writable || host.role() == Role.PRIMARY);
  }

  static void start(World world, ModelHost host) {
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

  static List<World.Cut> with(List<World.Cut> cuts, World.Cut more) {
    return Stream.concat(cuts.stream(), Stream.of(more)).toList();
  }

  private void addFault(Fault fault, ModelHost host) {
    // A host that is renamed in the middle of a bid leaves a term that only the operator can clear.
    boolean inTime = fault != Fault.RENAME || prompt.isEmpty();
    if (inTime && world.exists(host) && Faults.canStrike(fault, world, host)) {
      faults.add(
          new Move(fault + " at HOST", host.index, (next, it) -> Faults.strike(fault, next, it)));
    }
  }
}
