package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Facts.Election;
import dev.starling.core.absence.primary.protocol.Facts.StandbyCheck;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.PromotionObstacle.Reason;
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
 *       of the later primary. See {@link TermHistory}.
 * </ol>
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

  /** A failing standby check counts no sooner, so that the primary's death is known by then. */
  private static final long LAG_MIN_NANOS = 3_000_000_000L;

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
  private boolean resumes;
  private State.Lag lag;
  private Commands commands;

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
    boolean starts = role == Role.STARTING && facts.election() == Election.UNSETTLED;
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

  /** Returns the memory without a term of this host in which nothing has served yet. */
  private Memory proven() {
    return unproven == null ? memory : withCopy(unproven.served(), unproven.copy());
  }

  private Memory withCopy(Term served, long copy) {
    return new Memory(memory.promised(), served, copy, memory.sole(), memory.token());
  }

  private void promise(Term term) {
    memory = new Memory(term, memory.served(), memory.copy(), memory.sole(), memory.token());
  }

  private void setSole(boolean sole) {
    memory = new Memory(memory.promised(), memory.served(), memory.copy(), sole, memory.token());
  }

  private void run(Command next) {
    command = next;
    commands = commands.running(next);
  }

  private void takeOutcome() {
    switch (facts.outcome()) {
      case NONE -> {}
      case PROMOTED -> {
        // A restart in place counts as a failure until the checks pass, so its pauses grow.
        commands =
            role == Role.PRIMARY
                ? commands.failed(2 * Commands.RESTART_NANOS)
                : commands.running(Command.NONE).withoutFailures().waiting(Commands.RESTART_NANOS);
        role = Role.PRIMARY;
        unproven = null;
        resumes = false;
      }
      case PROMOTION_FAILED -> commands = commands.promotionFailed();
      case DEMOTED -> {
        endLead();
        becomeStandby();
        commands = commands.demoted();
      }
      case DEMOTION_FAILED -> {
        endLead();
        // A demotion that fails at a start blocks nobody: this host has no IP, and may be old.
        role = role.mayWrite() ? Role.UNDEMOTED : Role.STANDBY;
        commands = commands.demotionFailed();
      }
    }
  }

  /** The commands demote a primary by themselves when an edit removes its service. */
  private void endLead() {
    if (role.leads()) {
      unproven = null;
      bid = Term.NONE;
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
      memory = proven();
      setSole(unproven.sole() && memory.sole());
      unproven = null;
    }
  }

  /** A new speaker takes over a primary that its predecessor has left, without a demotion. */
  private void inherit() {
    if (!facts.self().candidate() && role == Role.STARTING) {
      role = Role.STANDBY;
    } else if (facts.self().inherited() && role == Role.STARTING && commands.isIdle()) {
      // The previous speaker had no term file, as in release 0.4, or kept it in another folder.
      role = Role.INHERITED;
      resumes = true;
      memory = withCopy(memory.served(), memory.served().number());
    }
  }

  /**
   * A host keeps watch from its last quorum on, until it could miss something. A primary that is
   * sole has written this host off, so the watch begins only when it has taken that back.
   */
  private void watch() {
    Rivals rivals = rivals();
    boolean heard = facts.peers().stream().anyMatch(peer -> peer.silence().hearsUs());
    if (members().stream().anyMatch(ReplicaReport::sole)) {
      watch = Watch.LOST;
    } else if (rivals.hasMajority()) {
      watch = Watch.KEPT;
    } else if (facts.time().pausedNanos() > facts.time().toleranceNanos()) {
      watch = Watch.LOST;
    } else if (heard
        && !role.mayWrite()
        && !facts.network().reachesClients()
        && memory.served().isHeldBy(host)) {
      // This host's port has died just as it handed over. The peer still hears it on another
      // network, and waits for the notice that only a host without a watch may send.
      watch = Watch.LOST;
    } else if (facts.network().witness() == Witness.SILENT && !heard) {
      watch = watch == Watch.LOST ? watch : withoutWitness();
    } else if (memory.equals(Memory.NONE) && role != Role.INHERITED) {
      // A host that has never seen a primary has nothing to miss.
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
    return facts.self().fences() && !role.mayWrite() ? Watch.KEPT : Watch.LOST;
  }

  private List<ReplicaReport> members() {
    return facts.peers().stream()
        .filter(peer -> peer.contact() == Contact.MEMBER)
        .<ReplicaReport>mapMulti((peer, sink) -> sink.accept(reportOf(peer)))
        .toList();
  }

  private static ReplicaReport reportOf(KnownHost peer) {
    return peer.report() == null ? ReplicaReport.NONE : peer.report();
  }

  /** Stores each later term that a member knows to have had a primary. */
  private void learn() {
    for (ReplicaReport report : members()) {
      Term served = report.served();
      Memory known = proven();
      // Two hosts that began without each other have equal numbers. The one that serves wins.
      boolean replaces =
          served.number() == known.served().number()
              && !served.equals(known.served())
              && report.role() == Role.PRIMARY
              && !role.leads();
      if (served.number() > known.served().number() || replaces) {
        boolean own = served.isHeldBy(host) && role == Role.INHERITED;
        unproven = null;
        memory =
            withCopy(served, own ? served.number() : Math.min(known.copy(), served.number() - 1));
        promise(served.number() >= memory.promised().number() ? served : memory.promised());
        setSole(false);
        resumes &= own;
      }
    }
    if (facts.self().forced() && unproven == null) {
      memory = withCopy(memory.served(), Math.max(memory.copy(), history().requiredCopy()));
    }
  }

  /**
   * The rule Fitness. A standby's check also fails when the primary dies, and often before the
   * primary's own checks do. The failure therefore counts only if the primary is still heard to be
   * healthy after that time, or if this host could not have heard it.
   *
   * <p>A host that has won a term has proof that the primary has stopped, and ends its probes. If
   * it gives the term back, as with a hung disk, that time begins again together with the probes.
   */
  private void follow() {
    Facts.Application application = facts.application();
    boolean excused = facts.self().forced() || unproven != null;
    if (application.standbyCheck() != StandbyCheck.FAILING || excused) {
      lag = new State.Lag(/* failingNanos= */ 0, /* behind= */ false);
    } else {
      long limitNanos =
          Math.max(Math.max(LAG_MIN_NANOS, facts.time().delayNanos()), application.lagNanos());
      long failingNanos = Math.min(lag.failingNanos() + facts.time().elapsedNanos(), limitNanos);
      boolean missed =
          watch == Watch.LOST
              || facts.peers().stream().anyMatch(it -> isHeardToServe(it, limitNanos / 2));
      lag = new State.Lag(failingNanos, lag.behind() || (failingNanos == limitNanos && missed));
    }
    boolean copies =
        facts.self().candidate()
            && role == Role.STANDBY
            && application.healthy()
            && application.standbyCheck() != StandbyCheck.FAILING;
    for (ReplicaReport report : members()) {
      boolean serves = report.role() == Role.PRIMARY && report.served().equals(memory.served());
      // Nothing can be copied from an application that is down. But one that was down when it was
      // promoted, and has been ever since, has nothing that this host lacks.
      boolean hasAll = report.healthy() || report.copy() <= memory.copy();
      if (copies && serves && hasAll && !report.sole() && facts.leased()) {
        memory = withCopy(memory.served(), memory.served().number());
      }
    }
  }

  /** Whether the peer is the last primary, and may have served just now. */
  private boolean isHeardToServe(KnownHost peer, long withinNanos) {
    ReplicaReport report = reportOf(peer);
    // A primary that has been replaced is not probed, so its silence never grows.
    boolean replaced = report.served().number() < memory.served().number();
    boolean heard =
        peer.isMember()
            ? facts.leased()
            : peer.contact() == Contact.MISSING && peer.silence().hostNanos() < withinNanos;
    return heard && !replaced && report.role() == Role.PRIMARY && report.healthy();
  }

  private Fitness fitness() {
    Memory known = proven();
    if (known.copy() < history().requiredCopy()) {
      return Fitness.OUTDATED;
    }
    if (role == Role.PRIMARY || role == Role.INHERITED) {
      return Fitness.FIT;
    }
    boolean original = known.served().isHeldBy(host) || known.served().equals(Term.NONE);
    if (lag.behind() && !original && role != Role.PROMOTING) {
      return Fitness.BEHIND;
    }
    if (facts.disk().failing() && !role.leads()) {
      return Fitness.NO_DISK;
    }
    return commands.hasGivenUp() ? Fitness.FAILING : Fitness.FIT;
  }

  /** The rule Stay: a primary goes when it is replaced, is told to, or cannot rule a rival out. */
  private void lead() {
    if (rivals().hasSuccessor()) {
      setSole(false);
    } else if (role.leads() && unproven == null && rivals().hasLostItsOnlyRival()) {
      setSole(true);
    }
    if (!role.leads()) {
      return;
    }
    countUnbackedTime();
    // A move lets a running onClaim end, because only its result tells who has the newest data.
    boolean yields = facts.election() == Election.YIELD && commands.isIdle();
    if (yields || fitness() == Fitness.OUTDATED) {
      resumes = false;
      demote();
    } else if (unbackedNanos > facts.time().toleranceNanos()) {
      resumes = facts.election() != Election.YIELD_SOON;
      demote();
    } else if (role == Role.PRIMARY && facts.application().healthy()) {
      commands = commands.withoutFailures().waiting(Commands.RESTART_NANOS);
    } else if (role != Role.INHERITED && commands.isDue() && mayRepeat()) {
      run(Command.PROMOTE);
    }
  }

  /** The host is still the election's choice, so no other one can take over. */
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
        && time.pausedNanos() < WAKING_NANOS
        && rivals().holdsThemOff()) {
      unbackedNanos += time.elapsedNanos() / START_TOLERANCES;
    } else {
      unbackedNanos += time.elapsedNanos();
    }
  }

  private void demote() {
    if (commands.running() == Command.PROMOTE) {
      // The command may have made a primary before it is killed.
      unproven = null;
    }
    withdrawBid();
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
      promise(bid);
    }
    obstacle = PromotionObstacle.of(Reason.TERM);
    if (!memory.sole() && !history().isElected(bid, token, rivals())) {
      return;
    }
    if (memory.token() != token) {
      boolean isNew = !bid.equals(memory.served());
      unproven = unproven == null && isNew ? memory : unproven;
      boolean sole = memory.sole() || (isNew && !rivals().hasSuccessor());
      memory = new Memory(bid, bid, bid.number(), sole, token);
    } else if (facts.disk().stored().token() == token) {
      obstacle = PromotionObstacle.NONE;
      bid = Term.NONE;
      role = Role.PROMOTING;
      run(Command.PROMOTE);
    }
  }

  private boolean isChosen() {
    return facts.election() == Election.CHOSEN
        && facts.self().candidate()
        && !facts.self().leaving();
  }

  private PromotionObstacle objectionToBid() {
    if (!fitness().allowsPromotion()) {
      return PromotionObstacle.of(Reason.UNFIT);
    }
    PromotionObstacle objection = rivals().objection(host);
    if (objection.exists()) {
      return objection;
    }
    if (!commands.isIdle()) {
      return new PromotionObstacle(Reason.DEMOTION, host);
    }
    // Two hosts whose files differ may both be chosen, and would withdraw for each other for ever.
    for (KnownHost peer : facts.peers()) {
      if (peer.contact() == Contact.MEMBER
          && reportOf(peer).chosen()
          && !role.mayWrite()
          && peer.name().compareTo(host) < 0) {
        return new PromotionObstacle(Reason.TERM, peer.name());
      }
    }
    return PromotionObstacle.NONE;
  }

  /** A voter checks for itself that the bidder has missed nothing, and that no rival writes. */
  private void vote() {
    if (role.mayWrite() || !bid.equals(Term.NONE) || memory.sole() || soleOnDisk) {
      return;
    }
    for (KnownHost peer : facts.peers()) {
      ReplicaReport report = reportOf(peer);
      Term term = report.bid();
      if (peer.contact() == Contact.MEMBER
          && report.bids()
          && (term.number() > memory.promised().number() || term.equals(memory.promised()))
          && report.copy() >= history().requiredCopy()
          && !rivals().objection(peer.name()).exists()) {
        promise(term);
        votedToken = report.token();
      }
    }
  }

  /** Runs the first demotion of a speaker, and repeats one that has failed. */
  private void tendStandby() {
    if (role == Role.UNDEMOTED && !facts.application().healthy() && commands.isIdle()) {
      // An application that fails its checks is dead, so it need not be demoted.
      withdrawBid();
      becomeStandby();
      commands = commands.demoted();
    }
    if (!bid.equals(Term.NONE) || !commands.isIdle() || role.leads()) {
      return;
    }
    if (role == Role.STARTING) {
      boolean awaited =
          members().stream().anyMatch(it -> it.isActive() || (it.chosen() && !resumes));
      if (awaited || facts.election() == Election.YIELD || commands.isDue()) {
        run(Command.DEMOTE);
      }
    } else if (commands.undemoted() && commands.isDue()) {
      run(Command.DEMOTE);
    } else if (commands.isDue()) {
      commands = commands.withoutFailures();
    }
  }

  private Decision decision() {
    soleOnDisk |= memory.sole();
    Memory known = proven();
    if (facts.application().healthy()) {
      workedCopy = role == Role.PROMOTING ? memory.copy() : known.copy();
    }
    boolean stored = facts.disk().stored().promised().equals(memory.promised());
    // A primary that could not be demoted takes the service back, since no other host can have it.
    boolean goesFirst =
        (role.mayWrite() && commands.undemoted() && facts.application().healthy())
            || (resumes && facts.application().healthy() && facts.network().reachesClients());
    var report =
        new ReplicaReport(
            role,
            fitness(),
            isChosen(),
            bid,
            token,
            new ReplicaReport.Vote(memory.promised(), votedToken, stored),
            known.served(),
            role == Role.PRIMARY ? Math.min(workedCopy, known.copy()) : known.copy(),
            soleOnDisk,
            facts.application().healthy(),
            goesFirst,
            facts.self().leaving());
    var candidacy = new State.Candidacy(bid, token, votedToken, unproven, workedCopy);
    var state =
        new State(
            role, memory, soleOnDisk, candidacy, watch, unbackedNanos, resumes, lag, commands);
    List<String> toFence = obstacle.reason() == Reason.FENCE ? rivals().toFence() : List.of();
    return new Decision(
        state,
        report,
        command,
        obstacle,
        role.leads() && rivals().isBacked(),
        rivals().suspects(),
        toFence);
  }
}
