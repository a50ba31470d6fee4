package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Facts.Election;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.absence.primary.protocol.PromotionObstacle.Reason;
import dev.starling.core.absence.primary.protocol.Redundancy.Mode;
import dev.starling.core.absence.primary.protocol.State.Resumption;
import dev.starling.core.absence.primary.protocol.State.Watch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one host promotes and demotes the application of one service, such as a database.
 *
 * <p>The election of the IPs has no memory, and takes silence for death. If it promoted by itself,
 * a partition between the primary n1 and n2 would give two primaries, and an n1 that boots with old
 * data would replace its successor. So the election only chooses a host. That host then <i>bids</i>
 * for a <i>term</i>, the next number of a promotion. The members vote, and it stores the term and
 * runs {@code onClaim}. Two invariants hold, which {@code PrimaryCheckerTest} checks for every
 * order of a few faults:
 *
 * <ol>
 *   <li>One writer: no two hosts are the primary at once. See {@link Rivals}.
 *   <li>No way back: a host that has missed a promotion is not promoted until it has been a standby
 *       of the later primary. See {@link TermHistory} and {@link OwnData}.
 * </ol>
 *
 * <p>{@link Clearance} joins these rules into the three facts that each bid and each vote needs.
 *
 * <p>A primary is <i>backed</i> while no rival can be promoted, and <i>sole</i> while its only peer
 * cannot be promoted without its vote. An instance lasts for one {@link #step}, which is a pure
 * function; {@link State} explains the fields.
 */
public final class PrimaryMachine {
  /** After a pause, the heartbeats get this long to show that no peer has taken over. */
  private static final long WAKING_NANOS = 500_000_000L;

  /** A speaker that has inherited a primary gets this many tolerances to meet its peers. */
  private static final int START_TOLERANCES = 3;

  private final Facts facts;
  private final String host;

  private Role role;
  private Memory memory;
  private boolean soleOnDisk;
  private Term bid;
  private long token;
  private long votedToken;
  private @Nullable Memory unproven;
  private long workedCopy;
  private Watch watch;
  private long unbackedNanos;
  private Resumption resumes;
  private Lag lag;
  private Commands commands;
  private Redundancy redundancy;

  private Command command = Command.NONE;
  private PromotionObstacle obstacle = PromotionObstacle.NONE;

  private PrimaryMachine(State state, Facts facts) {
    this.facts = facts;
    host = facts.self().name();
    role = state.role();
    memory = state.memory();
    soleOnDisk = state.soleOnDisk() && (facts.disk().writing() || facts.disk().stored().sole());
    bid = state.candidacy().bid();
    token = state.candidacy().token();
    votedToken = state.candidacy().votedToken();
    unproven = state.candidacy().unproven();
    workedCopy = state.candidacy().workedCopy();
    watch = state.watch();
    unbackedNanos = state.unbackedNanos();
    resumes = state.resumes();
    lag = state.lag();
    redundancy = state.redundancy();
    boolean starts =
        role == Role.STARTING && (facts.election() == Election.UNSETTLED || waitsForHosts());
    commands = state.commands().after(starts ? 0 : facts.time().elapsedNanos());
  }

  /** Returns the next state of a host, and what it must do and say. */
  public static Decision step(State state, Facts facts) {
    var machine = new PrimaryMachine(state, facts);
    machine.takeOutcome();
    machine.inherit();
    machine.watch();
    machine.learn();
    machine.follow();
    machine.lead();
    machine.tellApplication();
    machine.runForPrimary();
    machine.vote();
    machine.tendStandby();
    return machine.decision();
  }

  private Rivals rivals() {
    return new Rivals(facts, memory, watch);
  }

  private TermHistory history() {
    return new TermHistory(facts, proven());
  }

  private OwnData data() {
    return new OwnData(facts, proven(), lag);
  }

  /** Returns the memory without a term of this host in which no client has reached it yet. */
  private Memory proven() {
    return unproven == null
        ? memory
        : memory.withServed(unproven.served()).withCopy(unproven.copy());
  }

  private void run(Command next) {
    command = next;
    commands = commands.running(next);
  }

  private void takeOutcome() {
    switch (facts.outcome()) {
      case NONE -> {}
      case PROMOTED -> promoted();
      case PROMOTION_FAILED -> commands = commands.promotionFailed();
      case DEMOTED -> {
        endLead();
        becomeStandby();
        commands = commands.demoted();
      }
      case DEMOTION_FAILED -> {
        endLead();
        // At a start, only a record can show that the application has been a standby all along.
        boolean unknown =
            role == Role.STARTING
                && facts.self().candidate()
                && (memory.served().number() == 0 || memory.served().isHeldBy(host));
        role = role.mayWrite() || unknown ? Role.UNDEMOTED : Role.STANDBY;
        commands = commands.demotionFailed();
      }
    }
    if (role == Role.UNDEMOTED && facts.self().fenced()) {
      withdrawBid();
      becomeStandby();
    }
  }

  private void promoted() {
    // A restart in place counts as a failure until the checks pass, so its pauses grow.
    commands =
        role == Role.PRIMARY
            ? commands.failed(2 * Commands.RESTART_NANOS)
            : commands.running(Command.NONE).withoutFailures().waiting(Commands.RESTART_NANOS);
    boolean isNewTerm = role == Role.PROMOTING && unproven != null;
    redundancy = isNewTerm ? Redundancy.inNewTerm() : Redundancy.NONE;
    unproven = isNewTerm ? null : unproven;
    role = Role.PRIMARY;
    memory = memory.withServing(true);
    resumes = resumes == Resumption.ALWAYS ? resumes : Resumption.NO;
  }

  /** The commands demote a primary by themselves when an edit removes its service. */
  private void endLead() {
    if (role.leads()) {
      unproven = null;
      bid = Term.NONE;
      memory = memory.withServing(false);
    }
  }

  private void becomeStandby() {
    role = Role.STANDBY;
    unbackedNanos = 0;
    forgetUnprovenTerm();
    memory = memory.withToken(0);
  }

  private void forgetUnprovenTerm() {
    if (unproven != null) {
      memory = proven().withSole(unproven.sole() && memory.sole());
      unproven = null;
    }
  }

  /** A new speaker takes over a primary that its predecessor has left, without a demotion. */
  private void inherit() {
    if (!facts.self().configured() && role == Role.STARTING) {
      role = Role.STANDBY;
    } else if (facts.self().inherited() && role == Role.STARTING && commands.isIdle()) {
      // The previous speaker had no term file, or an edit has just given the service its onClaim.
      role = Role.INHERITED;
      resumes = Resumption.IF_HEALTHY;
      memory = memory.withCopy(memory.served().number()).withServing(true);
    }
  }

  /**
   * A host keeps watch from its last quorum on, until it could miss something. A primary that is
   * sole has written this host off, so the watch begins only when it has taken that back.
   */
  private void watch() {
    Rivals rivals = rivals();
    boolean heard = facts.peers().stream().anyMatch(peer -> peer.silence().hearsUs());
    redundancy = role.mayWrite() ? redundancy : redundancy.ofStandby(facts);
    if (facts.members().stream().anyMatch(ReplicaReport::sole)) {
      watch = Watch.LOST;
    } else if (rivals.hasMajority()) {
      watch = Watch.KEPT;
    } else if (facts.time().pausedNanos() > facts.time().toleranceNanos()
        || redundancy.hasLapsed(facts)) {
      watch = Watch.LOST;
    } else if (!role.mayWrite()
        && !facts.network().reachesClients()
        && memory.served().isHeldBy(host)) {
      // This host has lost its port or its route, and has handed over. The peer may still hear its
      // kernel, and then waits for the notice that only a host without a watch may send.
      watch = Watch.LOST;
    } else if (facts.network().witness() == Witness.SILENT && !heard) {
      watch = watch == Watch.LOST ? watch : withoutWitness();
    } else if (memory.isBlank() && role != Role.INHERITED) {
      // A host without a record waits for all candidates anyway, so it has nothing more to miss.
      watch = Watch.KEPT;
    } else if (watch == Watch.BROKEN && rivals.isHeardByMost()) {
      watch = Watch.KEPT;
    }
  }

  private Watch withoutWitness() {
    if (role.leads()) {
      return Watch.BROKEN;
    }
    // No primary writes off a standby that has a fence, so that one needs no witness.
    return facts.fences() && !role.mayWrite() ? Watch.KEPT : Watch.LOST;
  }

  private void learn() {
    Memory known = proven();
    Memory learned = history().learned(role);
    if (!learned.equals(known)) {
      unproven = null;
      memory = learned;
      resumes = learned.served().isHeldBy(host) ? resumes : Resumption.NO;
    }
  }

  /**
   * Follows the evidence on this host's data. A host that has won a term has proof that the primary
   * has stopped, and ends its probes. If it gives the term back, as with a hung disk, its {@link
   * Lag} begins again together with the probes.
   */
  private void follow() {
    // A host that is outdated needs new evidence anyway, and the last primary needs none.
    boolean matters =
        unproven == null
            && facts.self().configured()
            && !data().isExcused()
            && memory.copy() >= memory.served().number()
            && !memory.served().isHeldBy(host);
    lag = matters ? lag.after(facts, memory, watch) : Lag.NONE;
    if (!role.leads() && unproven == null) {
      memory = memory.withCopy(data().copy(role));
    }
  }

  private Fitness fitness() {
    if (role.leads()) {
      boolean failing = role == Role.PROMOTING && commands.hasGivenUp();
      return data().isOutdated() ? Fitness.OUTDATED : failing ? Fitness.FAILING : Fitness.FIT;
    }
    Fitness ofData = unproven == null || data().isOutdated() ? data().fitness() : Fitness.FIT;
    if (ofData != Fitness.FIT) {
      return ofData;
    }
    if (facts.disk().failing()) {
      return Fitness.NO_DISK;
    }
    return commands.hasGivenUp() ? Fitness.FAILING : Fitness.FIT;
  }

  /** The rule Stay: a primary goes when it is replaced, is told to, or cannot rule a rival out. */
  private void lead() {
    if (rivals().hasSuccessor()) {
      memory = memory.withSole(false);
    } else if (role.leads() && unproven == null && rivals().hasLostItsOnlyRival()) {
      memory = memory.withSole(true);
    }
    if (!role.leads()) {
      return;
    }
    countUnbackedTime();
    boolean healthy = facts.application().healthy();
    if (role == Role.PRIMARY) {
      endResumption(healthy);
    }
    // A move lets a running onClaim end, because only its result tells who has the newest data.
    boolean yields = facts.election() == Election.YIELD && commands.isIdle();
    if (yields || data().isOutdated()) {
      demote(Resumption.NO);
    } else if (unbackedNanos > facts.time().toleranceNanos()) {
      Resumption later =
          healthy || resumes == Resumption.ALWAYS ? Resumption.ALWAYS : Resumption.IF_HEALTHY;
      demote(facts.election() == Election.YIELD_SOON ? Resumption.NO : later);
    } else if (role == Role.PRIMARY && healthy) {
      commands = commands.withoutFailures();
      commands = resumes == Resumption.NO ? commands.waiting(Commands.RESTART_NANOS) : commands;
    } else if (role != Role.INHERITED && commands.isDue() && mayRepeat()) {
      run(Command.PROMOTE);
    }
  }

  /**
   * A primary that has restarted its application goes first until that has had time to pass its
   * checks. It does so for as long again afterwards, until all members rank it as a healthy owner.
   */
  private void endResumption(boolean healthy) {
    boolean recovers = healthy && resumes == Resumption.ALWAYS;
    if (recovers || (resumes != Resumption.NO && commands.isDue())) {
      resumes = recovers ? Resumption.IF_HEALTHY : Resumption.NO;
      commands = commands.waiting(Commands.RESTART_NANOS);
    }
  }

  /** Runs {@code onStandbyChange}, in the order that {@link Redundancy} explains. */
  private void tellApplication() {
    if (role == Role.PRIMARY && facts.disk().stored().served().equals(memory.served())) {
      // The members learn of a term only now. After a power cut it would outdate this host too.
      unproven = null;
    }
    if (role != Role.PRIMARY || !facts.service().hasOnStandbyChange()) {
      redundancy = role.mayWrite() ? Redundancy.NONE : redundancy;
      return;
    }
    redundancy = redundancy.ofPrimary(facts);
    Mode due = commands.isIdle() && unproven == null ? redundancy.due(facts, memory) : Mode.UNKNOWN;
    if (due == Mode.ONLY_COPY && !redundancy.exclusive()) {
      // Only then can no successor have a term that this host does not know.
      if (memory.sole() || rivals().hasMajority()) {
        unproven = memory;
        memory = memory.holding(history().nextTerm());
        redundancy = redundancy.withdrawn();
      }
    } else if (due == Mode.REPLICATED || (due == Mode.ONLY_COPY && history().isStored(rivals()))) {
      redundancy = redundancy.telling(due);
    }
  }

  /** The clearance of its term still holds: the host is chosen, and no rival can be promoted. */
  private boolean mayRepeat() {
    return facts.election() == Election.CHOSEN && unbackedNanos == 0 && !facts.self().leaving();
  }

  /**
   * Counts how long this primary has been unable to rule a rival out. The count begins at 1 ns,
   * since 0 means backed, or with the length of a pause, in which a peer may have taken over.
   */
  private void countUnbackedTime() {
    Facts.Time time = facts.time();
    if (facts.election() != Election.YIELD_SOON && rivals().isBacked()) {
      unbackedNanos = 0;
    } else if (unbackedNanos == 0) {
      unbackedNanos = Math.clamp(time.pausedNanos(), 1, time.toleranceNanos() - WAKING_NANOS);
    } else if (role == Role.INHERITED
        && facts.election() != Election.YIELD_SOON
        && time.pausedNanos() < WAKING_NANOS
        && rivals().holdsThemOff()) {
      unbackedNanos += time.elapsedNanos() / START_TOLERANCES;
    } else {
      unbackedNanos += time.elapsedNanos();
    }
  }

  private void demote(Resumption later) {
    withdrawBid();
    resumes = later;
    memory = memory.withServing(false);
    role = Role.DEMOTING;
    // Its notice will tell the peers that this host waits for a quorum.
    watch = rivals().hasMajority() ? watch : Watch.LOST;
    unbackedNanos = 0;
    run(Command.DEMOTE);
  }

  private void withdrawBid() {
    if (!bid.equals(Term.NONE)) {
      bid = Term.NONE;
      forgetUnprovenTerm();
      memory = role.mayWrite() ? memory : memory.withToken(0);
    }
  }

  /** A chosen host bids, collects the votes, stores its term, and only then runs onClaim. */
  private void runForPrimary() {
    if (!isChosen() || role == Role.PROMOTING || role == Role.PRIMARY) {
      withdrawBid();
      // A host without a record is seldom fit, and so not chosen. The missing hosts are the cause.
      obstacle = memory.isBlank() && facts.self().candidate() ? history().gap() : obstacle;
      return;
    }
    obstacle = objectionToBid();
    if (obstacle.exists() || history().isOutbid(bid)) {
      withdrawBid();
    }
    if (obstacle.exists()) {
      return;
    }
    if (bid.equals(Term.NONE)) {
      bid = history().nextBid();
      token = facts.self().nextToken();
      memory = memory.withPromise(bid);
    }
    obstacle = PromotionObstacle.of(Reason.TERM);
    if (!memory.sole() && !history().isElected(bid, token, rivals())) {
      return;
    }
    if (memory.token() != token) {
      boolean isNew = !bid.equals(memory.served());
      unproven = unproven == null && isNew ? memory : unproven;
      boolean sole = memory.sole() || (isNew && !rivals().hasSuccessor());
      memory = memory.holding(bid).withSole(sole).withToken(token);
    } else if (facts.disk().stored().token() == token) {
      obstacle = PromotionObstacle.NONE;
      bid = Term.NONE;
      // A primary stays one through a restart of its speaker, even if onClaim cannot run twice.
      role = memory.serving() && proven().served().isHeldBy(host) ? Role.PRIMARY : Role.PROMOTING;
      unproven = memory.serving() ? null : unproven;
      run(Command.PROMOTE);
    }
  }

  private boolean isChosen() {
    return facts.election() == Election.CHOSEN
        && facts.self().candidate()
        && !facts.self().leaving();
  }

  private PromotionObstacle objectionToBid() {
    PromotionObstacle objection =
        Clearance.of(host, fitness(), proven().copy(), rivals(), history()).obstacle();
    if (objection.reason() == Reason.FENCE && !redundancy.mayStartFence(facts)) {
      return PromotionObstacle.of(Reason.TIE_LOST);
    }
    if (objection.exists()) {
      return objection;
    }
    if (!commands.isIdle()) {
      return new PromotionObstacle(Reason.DEMOTION, host);
    }
    // Two hosts whose files differ may both be chosen, and would withdraw for each other for ever.
    for (KnownHost peer : facts.peers()) {
      if (peer.hasReported()
          && peer.lastReport().chosen()
          && !role.mayWrite()
          && peer.name().compareTo(host) < 0) {
        return new PromotionObstacle(Reason.TERM, peer.name());
      }
    }
    return PromotionObstacle.NONE;
  }

  /** A voter establishes the bidder's clearance for itself. */
  private void vote() {
    if (role.mayWrite() || !bid.equals(Term.NONE) || memory.sole() || soleOnDisk) {
      return;
    }
    for (KnownHost peer : facts.peers()) {
      ReplicaReport report = peer.lastReport();
      Term term = report.bid();
      if (peer.hasReported()
          && report.bids()
          && (term.number() > memory.promised().number() || term.equals(memory.promised()))
          && !Clearance.of(peer.name(), report.fitness(), report.copy(), rivals(), history())
              .obstacle()
              .exists()) {
        memory = memory.withPromise(term);
        votedToken = report.token();
      }
    }
  }

  /** Runs the first demotion of a speaker, and repeats one that has failed. */
  private void tendStandby() {
    if (!bid.equals(Term.NONE) || !commands.isIdle() || role.leads()) {
      return;
    }
    if (role == Role.STARTING) {
      if (isFirstDemotionDue()) {
        run(Command.DEMOTE);
      }
    } else if (commands.undemoted() && commands.isDue()) {
      run(Command.DEMOTE);
    } else if (commands.isDue()) {
      commands = commands.withoutFailures();
    }
  }

  private boolean isFirstDemotionDue() {
    boolean awaited =
        facts.members().stream()
            .anyMatch(it -> it.isActive() || (it.chosen() && resumes == Resumption.NO));
    boolean outdated = facts.election() != Election.UNSETTLED && data().isOutdated();
    boolean due = facts.election() == Election.YIELD || outdated || commands.isDue();
    return awaited || (due && !waitsForHosts());
  }

  /** While a new service waits for its hosts, a database that already runs here stays as it is. */
  private boolean waitsForHosts() {
    return memory.isBlank() && facts.self().candidate() && history().gap().exists();
  }

  /** Whether this host should have the service before any other, whatever their ranks. */
  private boolean goesFirst() {
    boolean healthy = facts.application().healthy();
    // A primary that could not be demoted takes the service back, since no other host can have it.
    boolean undemoted = role.mayWrite() && commands.undemoted() && memory.served().isHeldBy(host);
    boolean resuming = resumes == Resumption.ALWAYS || (resumes != Resumption.NO && healthy);
    boolean original = facts.service().preferred().isEmpty() && data().isOriginal();
    return (healthy && (undemoted || original)) || (resuming && facts.network().reachesClients());
  }

  private ReplicaReport report() {
    Memory known = proven();
    boolean stored = facts.disk().stored().promised().equals(memory.promised());
    boolean tells = facts.service().hasOnStandbyChange();
    return new ReplicaReport(
        role,
        fitness(),
        facts.self().candidate(),
        // The members demote their applications for a chosen host.
        isChosen() && fitness().allowsPromotion() && !history().gap().exists(),
        bid,
        token,
        new ReplicaReport.Vote(memory.promised(), votedToken, stored),
        known.served(),
        role == Role.PRIMARY ? Math.min(workedCopy, known.copy()) : known.copy(),
        soleOnDisk,
        facts.application().healthy(),
        goesFirst(),
        facts.self().leaving(),
        new ReplicaReport.Copies(
            (tells || known.served().number() == 0) && !role.mayWrite() && data().follows(),
            tells && role.leads() && redundancy.told() != Mode.REPLICATED,
            Redundancy.limitsFencing(facts)));
  }

  private Decision decision() {
    soleOnDisk |= memory.sole();
    if (facts.application().healthy()) {
      workedCopy = role == Role.PROMOTING ? memory.copy() : proven().copy();
    }
    var candidacy = new State.Candidacy(bid, token, votedToken, unproven, workedCopy);
    Rivals rivals = rivals();
    return new Decision(
        new State(
            role,
            memory,
            soleOnDisk,
            candidacy,
            watch,
            unbackedNanos,
            resumes,
            lag,
            commands,
            redundancy),
        report(),
        command,
        obstacle,
        role.leads() && rivals.isBacked(),
        rivals.suspects(),
        obstacle.reason() == Reason.FENCE ? rivals.toFence() : List.of(),
        rivals.retained());
  }
}
