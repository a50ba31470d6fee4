package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Facts.Outcome;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.Model.Fault;
import dev.starling.core.absence.primary.protocol.Model.Option;
import dev.starling.core.absence.primary.protocol.Model.Rule;
import dev.starling.core.absence.primary.protocol.ModelHost.Known;
import dev.starling.core.absence.primary.protocol.ModelHost.Life;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Hosts that run the real {@link PrimaryMachine}, and the network between them. It knows what the
 * applications really do; {@link ModelFacts} tells each host what it can see of that.
 *
 * <p>Time passes in ticks. A primary's tolerance ends with the first, the takeover delay with the
 * second, and each pause between two attempts of a command within one.
 */
final class World implements Cloneable {
  static final long TICK_NANOS = 100_000_000_000L;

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
  boolean usesSpare;

  /** Whether a fault has destroyed the disk of the last primary, so that none may be left. */
  boolean dataIsLost;

  /** The term files at rest, which are the backups. */
  List<Memory> backups = List.of();

  /** For how long the primary of a pair has had its witness while its peer's host was off. */
  int aloneTicks;

  @Nullable String violation;

  World(Model model) {
    this.model = model;
    for (int i = 0; i < model.hosts(); i++) {
      hosts.add(new ModelHost(i, model.hosts()));
    }
    for (ModelHost host : hosts) {
      host.listed = ((1 << (model.has(Option.SPARE) ? spare().index : hosts.size())) - 1);
      host.listed &= ~(1 << host.index);
      host.hasService = isCandidate(host) && !model.has(Option.NEW_SERVICE);
    }
    spare().current = !model.has(Option.SPARE);
  }

  /** Returns the host that {@link Option#SPARE} leaves out of the files. */
  ModelHost spare() {
    return hosts.getLast();
  }

  /** Whether the host belongs to the cluster, as the operator wants it by now. */
  boolean exists(ModelHost host) {
    boolean unused = model.has(Option.SPARE) && host == spare() && !usesSpare;
    return host.renamedTo < 0 && !unused;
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
    key.add(
        numbers.applyAsInt(
            List.of(cuts, faults, first, lastPrimary, usesSpare, dataIsLost, aloneTicks)));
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
    return (host.renamedTo < 0 ? host : hosts.get(host.renamedTo)).kernelRuns()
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
    boolean watching = host.restartsAsPrimary || host.stored.equals(Memory.NONE);
    host.last = Decision.atStart(State.atStart(host.name, host.stored, watching));
    host.kept = host.stored.equals(Memory.NONE) ? 0 : host.kept;
    for (ModelHost peer : hosts) {
      host.kept |= peer != host && host.stored.names(peer.name) ? 1 << peer.index : 0;
    }
    step(host, 0, 0, Outcome.NONE);
    host.restartFile = false;
    host.restartsAsPrimary = false;
  }

  /** A host that has only voted knows nothing of its application, so it starts afresh. */
  void addService(ModelHost host) {
    host.hasService = true;
    if (host.last != null && !host.role().mayWrite()) {
      State state = host.last.state();
      boolean watching = state.watch() == State.Watch.KEPT;
      host.last = Decision.atStart(State.atStart(host.name, state.memory(), watching));
    }
  }

  /** Whether clients reach the application at the service's IP. */
  boolean answers(ModelHost host) {
    return host.last != null
        && (model.lacks(Rule.IP_LAST) ? host.role().leads() : host.last.state().serves());
  }

  /** Lets every speaker react to what it can see now. */
  void settle() {
    for (ModelHost host : hosts) {
      admitClients(host);
    }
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

  boolean isReplicating(ModelHost host) {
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
        && report.healthy()
        && !report.copies().alone();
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
    ModelHost primary = lastPrimary < 0 ? host : hosts.get(lastPrimary);
    if (model.has(Option.SYNCHRONOUS) && primary != host && !primary.waits) {
      // Even a standby that streams lacks the last commits of a primary that does not wait for it.
      host.current &= !isServing(primary) || primary.excused;
    } else if (isReplicating(host)) {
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
    int all = 1;
    for (ModelHost peer : hosts) {
      members += peer != host && host.known[peer.index].isMember() ? 1 : 0;
      all += peer != host && host.counts(peer) ? 1 : 0;
    }
    boolean counts = 2 * members > all || (2 * members == all && !host.witnessSilent);
    int ticksMax = !model.fences() ? 2 : model.has(Option.SYNCHRONOUS) ? 4 : 3;
    for (ModelHost peer : hosts) {
      Known known = host.known[peer.index];
      if (peer != host && known.contact() == Contact.MISSING && host.counts(peer)) {
        boolean deaf = model.lacks(Rule.PROOF);
        boolean speaks = !counts || (!deaf && hearsSpeaker(host, peer));
        boolean answers = speaks || (!deaf && hostAnswers(host, peer));
        host.known[peer.index] =
            new Known(
                Contact.MISSING,
                known.report(),
                answers ? 0 : Math.min(ticksMax, known.hostTicks() + ticks),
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
            && primary.hasService
            && hosts.get(1 - lastPrimary).life == Life.OFF;
    boolean witnessed = primary != null && reachesWitness(primary);
    boolean counts = aloneTicks == ALONE_TICKS || witnessed;
    aloneTicks = alone && counts && faults > 0 ? Math.min(ALONE_TICKS, aloneTicks + 1) : 0;
    for (ModelHost host : hosts) {
      boolean misses = primary != null && primary != host && isServing(primary) && !primary.excused;
      if (misses && host.current && !hosts.get(lastPrimary).waits && !isReplicating(host)) {
        host.behindTicks = Math.min(BEHIND_TICKS, host.behindTicks + 1);
      }
      host.excused |= (!host.isAwake() || host.role() == Role.UNDEMOTED) && writesUnseen(host);
      host.restartFile = false;
      host.restartsAsPrimary = false;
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
    step(host, new ModelFacts(this, host, elapsedNanos, pausedNanos, outcome));
  }

  void step(ModelHost host, ModelFacts first) {
    boolean moves = stepOnce(host, first);
    for (int i = 0; moves && i < STEPS_MAX; i++) {
      moves = stepOnce(host, new ModelFacts(this, host, 0, 0, Outcome.NONE));
    }
    if (moves) {
      violation = host.name + " never rests: " + host.last;
    }
  }

  private boolean stepOnce(ModelHost host, ModelFacts seen) {
    Decision before = Objects.requireNonNull(host.last);
    Decision next = PrimaryMachine.step(seen.sabotaged(before.state()), seen.facts());
    host.tokens += next.state().candidacy().token() == seen.nextToken() ? 1 : 0;
    storeIfUnobservable(host, next.state().memory());
    host.kept = 0;
    for (ModelHost peer : hosts) {
      host.kept |= next.retained().contains(peer.name) ? 1 << peer.index : 0;
      if (!host.counts(peer)) {
        host.known[peer.index] = Known.NOTHING;
      }
    }
    host.last =
        new Decision(
            next.state(),
            next.report(),
            Command.NONE,
            next.obstacle(),
            false,
            List.of(),
            next.toFence(),
            List.of());
    if (next.command() != Command.NONE) {
      begin(host, next.command(), before.state().role());
    }
    Redundancy redundancy = next.state().redundancy();
    host.waits &= redundancy.running() != Redundancy.Mode.ONLY_COPY;
    host.waits &= !model.lacks(Rule.ONLY_COPY) || redundancy.aloneNanos() == 0;
    return !host.last.equals(before);
  }

  /** Only a boot reads some fields, so their writes need no order once no fault is left. */
  private void storeIfUnobservable(ModelHost host, Memory next) {
    Memory rest = next.withCopy(host.stored.copy()).withServing(host.stored.serving());
    boolean calm = faults == model.faults() && host.life == Life.RUNNING && !host.diskHangs;
    if (calm && !host.diskFails && rest.equals(host.stored)) {
      host.store(next);
    }
  }

  private void begin(ModelHost host, Command command, Role before) {
    host.running = command;
    if (command == Command.PROMOTE) {
      boolean hasData = !model.has(Option.SHARED_DISK) && hosts.stream().anyMatch(it -> it.current);
      if (hasData && !host.current && !host.excused) {
        violation = host.name + " is promoted, and has missed a promotion";
      } else if (hasData && host.behindTicks == BEHIND_TICKS && host.index != lastPrimary) {
        violation = host.name + " is promoted, and lacks writes";
      }
      host.writable |= host.healthy && host.broken == null;
    } else if (before == Role.PRIMARY
        && aloneTicks == ALONE_TICKS
        && hosts.get(1 - host.index).life == Life.OFF
        && host.life == Life.RUNNING
        && host.hasService
        && !host.drained) {
      violation = host.name + " is demoted, and has no rival";
    }
  }

  /** Clients write as soon as they reach a writable application, whatever its commands report. */
  private void admitClients(ModelHost host) {
    // An excused host may have been paused during its command, and has a successor by now.
    if (!host.writable || !host.kernelRuns() || !answers(host) || (host.excused && !host.current)) {
      return;
    }
    host.hasClients = true;
    host.behindTicks = 0;
    if (lastPrimary == host.index) {
      return;
    }
    if (lastPrimary >= 0 && !model.has(Option.SHARED_DISK)) {
      // The old primary follows the new one only once the operator has rebuilt it.
      hosts.get(lastPrimary).replicationBroken = exists(hosts.get(lastPrimary));
    }
    hosts.forEach(each -> each.current = each == host);
    hosts.forEach(each -> each.waits = false);
    host.replicationBroken = false;
    aloneTicks = 0;
    lastPrimary = host.index;
  }

  boolean isCandidate(ModelHost host) {
    return host.index < model.candidates();
  }
}
