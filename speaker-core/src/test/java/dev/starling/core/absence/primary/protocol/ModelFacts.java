package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Facts.Election;
import dev.starling.core.absence.primary.protocol.Facts.Outcome;
import dev.starling.core.absence.primary.protocol.Facts.StandbyCheck;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.Model.Fault;
import dev.starling.core.absence.primary.protocol.Model.Option;
import dev.starling.core.absence.primary.protocol.Model.Rule;
import dev.starling.core.absence.primary.protocol.ModelHost.Known;
import dev.starling.core.absence.primary.protocol.ModelHost.Life;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What one host of a {@link World} sees in one step. A {@link Rule} is turned off here, by a lie to
 * the real machine.
 */
final class ModelFacts {
  private static final long DELAY_NANOS = World.TICK_NANOS * 14 / 10;

  private final World world;
  private final Model model;
  private final ModelHost host;
  private final Facts.Time time;
  private final Outcome outcome;
  private Facts.Word word = Facts.Word.NONE;
  private Redundancy.Outcome standbyChange = Redundancy.Outcome.NONE;

  ModelFacts(World world, ModelHost host, long elapsedNanos, long pausedNanos, Outcome outcome) {
    this.world = world;
    this.host = host;
    this.outcome = outcome;
    model = world.model;
    boolean fences = model.fences() && world.isCandidate(host);
    time = new Facts.Time(elapsedNanos, pausedNanos, DELAY_NANOS, fences ? World.TICK_NANOS : 0);
  }

  ModelFacts rejoining() {
    word = Facts.Word.REJOIN;
    return this;
  }

  ModelFacts afterStandbyChange(boolean succeeded) {
    standbyChange = succeeded ? Redundancy.Outcome.SUCCEEDED : Redundancy.Outcome.FAILED;
    return this;
  }

  long nextToken() {
    return 10L * (host.tokens + 1) + host.index;
  }

  State sabotaged(State state) {
    boolean forgives = model.lacks(Rule.TIE) && world.reachesWitness(host);
    return new State(
        state.role(),
        model.lacks(Rule.STAY) ? state.memory().withSole(false) : state.memory(),
        state.soleOnDisk(),
        state.candidacy(),
        forgives ? State.Watch.KEPT : state.watch(),
        state.unbackedNanos(),
        state.resumes(),
        state.lag(),
        state.commands(),
        state.redundancy());
  }

  Facts facts() {
    boolean leased = world.hasLease(host);
    List<KnownHost> peers =
        world.hosts.stream()
            .filter(peer -> peer != host && isSeen(peer))
            .map(peer -> knownHost(peer, leased))
            .toList();
    Witness lost = host.witnessSilent ? Witness.SILENT : Witness.LATE;
    boolean deadPort =
        world.cuts.stream()
            .anyMatch(it -> it.host() == host.index && it.fault() == Fault.DEAD_PORT_OF_TWO);
    return new Facts(
        self(),
        new Facts.Service(
            !model.has(Option.SHARED_DISK),
            model.has(Option.PREFER) ? "n1" : "",
            model.has(Option.SYNCHRONOUS) && host.hasService),
        time,
        peers,
        leased,
        new Facts.Network(world.reachesWitness(host) ? Witness.ANSWERS : lost, !deadPort),
        election(leased),
        new Facts.Application(host.healthy || !host.hasService, standbyCheck(), 0),
        outcome,
        standbyChange,
        new Facts.Disk(host.stored, World.isWriting(host), host.diskFails, true));
  }

  private boolean isSeen(ModelHost peer) {
    boolean blank = Objects.requireNonNull(host.last).state().memory().isBlank();
    if (model.lacks(Rule.RECORD) && blank) {
      return host.known[peer.index].isMember() && peer.hasService;
    }
    return model.lacks(Rule.ROSTER) ? host.lists(peer) : host.counts(peer);
  }

  private Facts.Self self() {
    return new Facts.Self(
        host.name,
        host.hasService,
        host.hasService,
        false,
        host.restartFile,
        host.life == Life.STOPPING,
        model.lacks(Rule.DEMOTION) && !host.healthy,
        model.lacks(Rule.EVIDENCE) ? Facts.Word.REJOIN : word,
        nextToken());
  }

  private KnownHost knownHost(ModelHost peer, boolean leased) {
    Known known = host.known[peer.index];
    boolean probed = !known.isMember() || !leased;
    var silence =
        new KnownHost.Silence(
            known.hostTicks() * World.TICK_NANOS,
            known.speakerTicks() * World.TICK_NANOS,
            probed && !model.lacks(Rule.PROOF) && world.hostAnswers(host, peer));
    boolean candidate = world.isCandidate(peer);
    var setup = new KnownHost.Setup(host.lists(peer), true, model.fences() && candidate);
    return new KnownHost(peer.name, known.contact(), known.report(), candidate, setup, silence);
  }

  private StandbyCheck standbyCheck() {
    if (!model.has(Option.STANDBY_CHECK) || !host.hasService) {
      return StandbyCheck.NONE;
    }
    boolean passes = world.isReplicating(host) || (model.lacks(Rule.FITNESS) && !host.writable);
    return passes ? StandbyCheck.PASSING : StandbyCheck.FAILING;
  }

  /** Ranks as the real election does: by health, then the present primary, then a fixed order. */
  private Election election(boolean leased) {
    Map<String, ReplicaReport> reports = new HashMap<>();
    reports.put(host.name, Objects.requireNonNull(host.last).report());
    List<ModelHost> members = new ArrayList<>(List.of(host));
    for (ModelHost peer : world.hosts) {
      Known known = host.known[peer.index];
      if (peer != host && known.contact() == Contact.JOINING) {
        return Election.UNSETTLED;
      }
      if (peer != host && known.contact() == Contact.MEMBER && isSeen(peer)) {
        reports.put(peer.name, Objects.requireNonNull(known.report()));
        members.add(peer);
      }
    }
    boolean isolated = members.size() == 1 && !world.reachesWitness(host);
    members.removeIf(it -> !it.hasService || it.drained || it.life == Life.STOPPING);
    int direction = model.has(Option.NEW_SERVICE) && !model.has(Option.PREFER) ? -1 : 1;
    members.sort(
        Comparator.comparing(
                (ModelHost it) -> !reports.getOrDefault(it.name, ReplicaReport.NONE).healthy())
            .thenComparing(it -> !reports.getOrDefault(it.name, ReplicaReport.NONE).role().leads())
            .thenComparingInt(it -> direction * it.index));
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
