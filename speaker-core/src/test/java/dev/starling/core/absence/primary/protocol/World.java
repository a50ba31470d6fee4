package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Facts.Election;
import dev.starling.core.absence.primary.protocol.Facts.Outcome;
import dev.starling.core.absence.primary.protocol.Facts.StandbyCheck;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.Model.Fault;
import dev.starling.core.absence.primary.protocol.Model.Rule;
import dev.starling.core.absence.primary.protocol.ModelHost.Known;
import dev.starling.core.absence.primary.protocol.ModelHost.Life;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Hosts that run the real {@link PrimaryMachine}, and the network between them. It derives each
 * host's {@link Facts}, and knows what the applications really do.
 *
 * <p>Time passes in ticks. A primary's tolerance ends with the first, the takeover delay with the
 * second, and each pause between two attempts of a command within one.
 */
final class World implements Cloneable {
  static final long TICK_NANOS = 100_000_000_000L;
  private static final long DELAY_NANOS = TICK_NANOS * 14 / 10;

  /** A standby counts as too old when the primary has served this many ticks without it. */
  private static final int BEHIND_TICKS = 4;

  /** A primary has had time to write its peer off after this many ticks. */
  private static final int ALONE_TICKS = 3;

  private static final int STEPS_MAX = 20;

  /** A fault of the network. {@code host} is on one side of it. */
  record Cut(Fault fault, int host, boolean ticked, boolean routerMoved) {}

  final Model model;
  List<ModelHost> hosts = new ArrayList<>();
  List<Cut> cuts = List.of();
  int faults;
  @Nullable Fault firstFault;
  int lastPrimary = -1;

  /** For how long the primary of a pair has had its witness while its peer's host was off. */
  int aloneTicks;

  @Nullable String violation;

  World(Model model) {
    this.model = model;
    for (int i = 0; i < model.hosts(); i++) {
      hosts.add(new ModelHost(i, model.hosts()));
    }
  }

  World copy() {
    try {
      var copy = (World) super.clone();
      copy.hosts = hosts.stream().map(ModelHost::copy).toList();
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  List<Integer> key(ToIntFunction<Object> numbers) {
    List<Integer> key = new ArrayList<>();
    hosts.forEach(host -> key.add(host.key(numbers)));
    String first = faults == 1 ? String.valueOf(firstFault) : "";
    key.add(numbers.applyAsInt(List.of(cuts, faults, first, lastPrimary, aloneTicks)));
    return List.copyOf(key);
  }

  // The network.

  private boolean isCut(ModelHost one, ModelHost other, Predicate<Fault> kinds) {
    for (Cut cut : cuts) {
      boolean between =
          cut.host == one.index || cut.host == other.index || cut.fault == Fault.ISOLATED_PORTS;
      if (between && cut.fault != Fault.WITNESS_DIES && kinds.test(cut.fault)) {
        return true;
      }
    }
    return false;
  }

  boolean speakersMeet(ModelHost one, ModelHost other) {
    return one.isAwake() && other.isAwake() && !isCut(one, other, _ -> true);
  }

  boolean hostAnswers(ModelHost asker, ModelHost host) {
    return host.kernelRuns()
        && !isCut(asker, host, it -> it != Fault.FIREWALL && it != Fault.DEAD_PORT_OF_TWO);
  }

  /** Whether the echoes of {@code sender} arrive, directly or through the witness. */
  boolean hearsSpeaker(ModelHost listener, ModelHost sender) {
    boolean viaWitness =
        reachesWitness(listener)
            && reachesWitness(sender)
            && !isCut(listener, sender, it -> it == Fault.SPLIT || it == Fault.SPLIT_WITH_ROUTER);
    return sender.isAwake()
        && !Objects.requireNonNull(sender.last).report().sole()
        && (hostAnswers(listener, sender) || (viaWitness && !model.lacks(Rule.TIE)));
  }

  boolean reachesWitness(ModelHost host) {
    for (Cut cut : cuts) {
      boolean struck = cut.host == host.index;
      boolean lost =
          switch (cut.fault) {
            case WITNESS_DIES -> true;
            case DEAD_PORT, DEAD_PORT_OF_TWO -> struck;
            case SPLIT -> struck && !cut.routerMoved;
            case SPLIT_WITH_ROUTER -> !struck && !cut.routerMoved;
            default -> false;
          };
      if (lost) {
        return false;
      }
    }
    return true;
  }

  boolean hasLease(ModelHost host) {
    boolean alone = true;
    for (ModelHost peer : hosts) {
      if (peer != host && host.known[peer.index].isMember()) {
        alone = false;
        if (speakersMeet(host, peer) && peer.known[host.index].isMember()) {
          return true;
        }
      }
    }
    return alone;
  }

  // The speakers.

  void startSpeaker(ModelHost host) {
    // A speaker that ends while it is cut off loses the time that it had for its demotion.
    host.excused |= writesUnseen(host);
    host.life = Life.RUNNING;
    boolean forgets = model.lacks(Rule.MEMORY);
    host.stored = forgets ? Memory.NONE.withToken(host.stored.token()) : host.stored;
    boolean watching = host.restartFile || host.stored.equals(Memory.NONE);
    State state = State.atStart(host.name, host.stored, watching);
    host.last = Decision.atStart(state);
    host.restartFile = false;
    step(host, 0, 0, Outcome.NONE);
  }

  /** Lets every speaker react to what it can see now. */
  void settle() {
    for (ModelHost host : hosts) {
      replicate(host);
    }
    for (ModelHost host : hosts) {
      if (host.isAwake()) {
        listen(host, 0);
        step(host, 0, 0, Outcome.NONE);
      }
    }
    if (hosts.stream().filter(it -> it.writable && it.kernelRuns() && !it.excused).count() > 1) {
      violation = "two writers";
    }
  }

  private boolean isServing(ModelHost host) {
    return host.index == lastPrimary && host.writable && host.healthy && host.kernelRuns();
  }

  private boolean isReplicating(ModelHost host) {
    return canCopy(host) && isServing(hosts.get(lastPrimary));
  }

  /**
   * Copying takes no time in this model. So it must not matter whether the primary has ended just
   * after a host became its standby, or so shortly before that its report is still on the way.
   */
  private boolean hasJustEnded(ModelHost primary, ModelHost standby) {
    Known known = standby.known[primary.index];
    ReplicaReport report = known.report();
    return known.contact() == Contact.MEMBER
        && speakersMeet(primary, standby)
        && report != null
        && report.role() == Role.PRIMARY
        && report.healthy();
  }

  private boolean canCopy(ModelHost host) {
    return lastPrimary >= 0
        && host.kernelRuns()
        && host.healthy
        && !host.writable
        && !host.replicationBroken
        && hostAnswers(host, hosts.get(lastPrimary));
  }

  private void replicate(ModelHost host) {
    if (isReplicating(host)) {
      host.current = true;
      host.behindTicks = 0;
    }
    host.current |= canCopy(host) && hasJustEnded(hosts.get(lastPrimary), host);
    host.excused &= host.writable || host.role().leads();
  }

  /** A silence counts only while the host has a quorum, or half of the hosts and its witness. */
  private void listen(ModelHost host, int ticks) {
    host.witnessSilent = !reachesWitness(host) && (host.witnessSilent || ticks > 0);
    int members = 1;
    for (ModelHost peer : hosts) {
      members += peer != host && host.known[peer.index].isMember() ? 1 : 0;
    }
    boolean counts =
        2 * members > hosts.size() || (2 * members == hosts.size() && !host.witnessSilent);
    for (ModelHost peer : hosts) {
      Known known = host.known[peer.index];
      if (peer != host && known.contact() == Contact.MISSING) {
        boolean deaf = model.lacks(Rule.PROOF);
        boolean speaks = !counts || (!deaf && hearsSpeaker(host, peer));
        boolean answers = speaks || (!deaf && hostAnswers(host, peer));
        host.known[peer.index] =
            new Known(
                Contact.MISSING,
                known.report(),
                answers ? 0 : Math.min(2, known.hostTicks() + ticks),
                speaks ? 0 : Math.min(2, known.speakerTicks() + ticks));
      }
    }
  }

  void tick() {
    cuts =
        cuts.stream().map(it -> new Cut(it.fault, it.host, isSplit(it), it.routerMoved)).toList();
    ModelHost primary = lastPrimary < 0 ? null : hosts.get(lastPrimary);
    boolean alone =
        hosts.size() == 2
            && primary != null
            && primary.life == Life.RUNNING
            && primary.role() == Role.PRIMARY
            && hosts.get(1 - lastPrimary).life == Life.OFF;
    boolean witnessed = primary != null && reachesWitness(primary);
    boolean counts = aloneTicks == ALONE_TICKS || witnessed;
    aloneTicks = alone && counts && faults > 0 ? Math.min(ALONE_TICKS, aloneTicks + 1) : 0;
    for (ModelHost host : hosts) {
      boolean misses = primary != null && primary != host && isServing(primary) && !primary.excused;
      if (model.checksStandby() && misses && !isReplicating(host)) {
        host.behindTicks = Math.min(BEHIND_TICKS, host.behindTicks + 1);
      }
      host.excused |= (!host.isAwake() || host.role() == Role.UNDEMOTED) && writesUnseen(host);
      host.restartFile = false;
    }
    for (ModelHost host : hosts) {
      if (host.isAwake()) {
        host.diskFails = isWriting(host);
        listen(host, 1);
        step(host, TICK_NANOS, 0, Outcome.NONE);
      } else if (host.last != null) {
        host.missedTicks = Math.min(2, host.missedTicks + 1);
      }
    }
  }

  private boolean writesUnseen(ModelHost host) {
    return host.writable
        && !model.fences()
        && hosts.stream().anyMatch(peer -> peer != host && !hostAnswers(peer, host));
  }

  private static boolean isSplit(Cut cut) {
    return cut.fault == Fault.SPLIT || cut.fault == Fault.SPLIT_WITH_ROUTER;
  }

  void wake(ModelHost host) {
    host.life = Life.RUNNING;
    long nanos = host.missedTicks * TICK_NANOS;
    host.missedTicks = 0;
    step(host, nanos, nanos, Outcome.NONE);
  }

  /** A write that hangs is still under way when the memory has returned to what the disk has. */
  static boolean isWriting(ModelHost host) {
    return host.last != null && (host.diskFails || !host.last.state().memory().equals(host.stored));
  }

  /** Steps the machine until it rests, because its own report feeds its election. */
  void step(ModelHost host, long elapsedNanos, long pausedNanos, Outcome outcome) {
    boolean moves = stepOnce(host, elapsedNanos, pausedNanos, outcome);
    for (int i = 0; moves && i < STEPS_MAX; i++) {
      moves = stepOnce(host, 0, 0, Outcome.NONE);
    }
    if (moves) {
      violation = host.name + " never rests: " + host.last;
    }
  }

  private boolean stepOnce(ModelHost host, long elapsedNanos, long pausedNanos, Outcome outcome) {
    Decision before = Objects.requireNonNull(host.last);
    Decision next =
        PrimaryMachine.step(
            sabotaged(host, before.state()), facts(host, elapsedNanos, pausedNanos, outcome));
    host.tokens += next.state().candidacy().token() == nextToken(host) ? 1 : 0;
    host.last =
        new Decision(
            next.state(),
            next.report(),
            Command.NONE,
            next.obstacle(),
            false,
            List.of(),
            next.toFence());
    if (next.command() != Command.NONE) {
      begin(host, next.command(), before.state().role());
    }
    return !host.last.equals(before);
  }

  private State sabotaged(ModelHost host, State state) {
    Memory memory = state.memory();
    if (model.lacks(Rule.STAY) && memory.sole()) {
      memory = new Memory(memory.promised(), memory.served(), memory.copy(), false, memory.token());
    }
    boolean forgives = model.lacks(Rule.TIE) && reachesWitness(host);
    return new State(
        state.role(),
        memory,
        state.soleOnDisk(),
        state.candidacy(),
        forgives ? State.Watch.KEPT : state.watch(),
        state.unbackedNanos(),
        state.resumes(),
        state.lag(),
        state.commands());
  }

  private void begin(ModelHost host, Command command, Role before) {
    host.running = command;
    if (command == Command.PROMOTE) {
      if (!host.current && !host.excused) {
        violation = host.name + " is promoted, and has missed a promotion";
      } else if (host.behindTicks == BEHIND_TICKS && host.index != lastPrimary) {
        violation = host.name + " is promoted, and lacks writes";
      }
      host.writable |= host.healthy;
    } else if (before == Role.PRIMARY
        && aloneTicks == ALONE_TICKS
        && hosts.get(1 - host.index).life == Life.OFF
        && host.life == Life.RUNNING
        && !host.drained) {
      violation = host.name + " is demoted, and has no rival";
    }
  }

  void promoted(ModelHost host) {
    if (host.excused && !host.current) {
      // The host was paused during the command, and another one has succeeded it meanwhile.
      return;
    }
    if (lastPrimary != host.index) {
      hosts.forEach(each -> each.current = each == host);
      aloneTicks = 0;
    }
    host.behindTicks = 0;
    lastPrimary = host.index;
  }

  private long nextToken(ModelHost host) {
    return 10L * (host.tokens + 1) + host.index;
  }

  private boolean isCandidate(ModelHost host) {
    return host.index < model.candidates();
  }

  private Facts facts(ModelHost host, long elapsedNanos, long pausedNanos, Outcome outcome) {
    boolean leased = hasLease(host);
    List<KnownHost> peers = new ArrayList<>();
    for (ModelHost peer : hosts) {
      if (peer != host) {
        Known known = host.known[peer.index];
        boolean probed = !known.isMember() || !leased;
        var silence =
            new KnownHost.Silence(
                known.hostTicks() * TICK_NANOS,
                known.speakerTicks() * TICK_NANOS,
                probed && !model.lacks(Rule.PROOF) && hostAnswers(host, peer));
        var setup = new KnownHost.Setup(true, model.fences() && isCandidate(peer), true);
        peers.add(
            new KnownHost(
                peer.name, known.contact(), known.report(), isCandidate(peer), setup, silence));
      }
    }
    boolean leaving = host.life == Life.STOPPING;
    boolean fences = model.fences() && isCandidate(host);
    Witness lost = host.witnessSilent ? Witness.SILENT : Witness.LATE;
    boolean deadPort =
        cuts.stream().anyMatch(it -> it.host == host.index && it.fault == Fault.DEAD_PORT_OF_TWO);
    return new Facts(
        new Facts.Self(
            host.name, isCandidate(host), fences, false, leaving, false, nextToken(host)),
        new Facts.Time(elapsedNanos, pausedNanos, DELAY_NANOS),
        peers,
        leased,
        new Facts.Network(reachesWitness(host) ? Witness.ANSWERS : lost, !deadPort),
        election(host, leased),
        new Facts.Application(host.healthy, standbyCheck(host), 0),
        outcome,
        new Facts.Disk(host.stored, isWriting(host), host.diskFails));
  }

  private StandbyCheck standbyCheck(ModelHost host) {
    if (!model.checksStandby() || model.lacks(Rule.FITNESS)) {
      return StandbyCheck.NONE;
    }
    return isReplicating(host) ? StandbyCheck.PASSING : StandbyCheck.FAILING;
  }

  /** Ranks as the real election does: by health, then the present primary, then a fixed order. */
  private Election election(ModelHost host, boolean leased) {
    Map<String, ReplicaReport> reports = new HashMap<>();
    reports.put(host.name, Objects.requireNonNull(host.last).report());
    List<ModelHost> members = new ArrayList<>(List.of(host));
    for (ModelHost peer : hosts) {
      Known known = host.known[peer.index];
      if (peer != host && known.contact() == Contact.JOINING) {
        return Election.UNSETTLED;
      }
      if (peer != host && known.contact() == Contact.MEMBER) {
        reports.put(peer.name, Objects.requireNonNull(known.report()));
        members.add(peer);
      }
    }
    boolean isolated = members.size() == 1 && !reachesWitness(host);
    members.removeIf(it -> !isCandidate(it) || it.drained || it.life == Life.STOPPING);
    members.sort(
        Comparator.comparing(
                (ModelHost it) -> !reports.getOrDefault(it.name, ReplicaReport.NONE).healthy())
            .thenComparing(it -> !reports.getOrDefault(it.name, ReplicaReport.NONE).role().leads())
            .thenComparingInt(it -> it.index));
    String winner =
        Successors.of(reports, "")
            .choose(
                test -> members.stream().map(it -> it.name).filter(test).findFirst().orElse(null));
    if (host.name.equals(winner)) {
      return isolated && !host.last.report().sole() ? Election.OPEN : Election.CHOSEN;
    }
    return !members.contains(host) || (winner != null && leased) ? Election.YIELD : Election.OPEN;
  }
}
