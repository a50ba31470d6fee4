package dev.starling.core.health.linkcheck;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.List;

/*
 * UNPROVEN  new, or its carrier has returned  -- answers, or no peer has evidence --> IN_SERVICE
 *                                             -- silent, and a peer has evidence  --> DEAD
 * IN_SERVICE  -- silent, a peer then proves the segment alive, and still silent   --> DEAD
 * DEAD        -- answers for a second                                             --> IN_SERVICE
 *
 * Silence alone changes nothing. When a router is switched off, each node notices at its own time,
 * and a node that acted on that would hand its IPs to one that has merely not noticed yet.
 */
/** Decides whether one link reaches its segment. */
final class PathCheck {
  /** The time between two probes of the neighbour that detects a dead path. */
  static final long INTERVAL_NANOS = 250_000_000L;

  /** The time between two probes of a neighbour whose reply is not urgent. */
  static final long SLOW_NANOS = 1_000_000_000L;

  /** How long a dead link must answer before it serves again, so that a bad one does not flap. */
  static final long RECOVERY_NANOS = 1_000_000_000L;

  /** How long only the witness must be silent. A busy router drops ARP requests first. */
  static final long WITNESS_PATIENCE_NANOS = 2_000_000_000L;

  /** How long a link must be silent before that is reported: its peers may yet prove it dead. */
  static final long SILENT_REPORT_NANOS = 2_000_000_000L;

  /** The same if only its witness is silent. */
  static final long WITNESS_REPORT_NANOS = 5_000_000_000L;

  /** Each member adds this to the interval, so that a witness gets 40 probes a second at most. */
  private static final long PER_MEMBER_NANOS = 25_000_000L;

  private enum State {
    UNPROVEN,
    IN_SERVICE,
    DEAD
  }

  private final NeighbourProbe witnesses;
  private final NeighbourProbe peers;
  private State state = State.UNPROVEN;
  private boolean heartbeats;
  private boolean everAnswered;
  private boolean peersFaltered;
  private boolean peerAnsweredLately;
  private boolean witnessAnsweredLately;
  private long verifiedNanos = NEVER;
  private Reach challengedAt = Reach.NONE;
  private long challengeNanos;
  private long challenge;
  private long counter;
  private final Proof peerProof = new Proof();
  private final Proof witnessProof = new Proof();
  private long verdictNanos = NEVER;

  /** Whether the witness has ignored this node for the whole patience, while it answered a peer. */
  private boolean patienceOver;

  /** The peers' highest challenge, and the highest one that a reply has followed. */
  private static final class Proof {
    long asked;
    long given;

    void ask(long challenge, NeighbourProbe probe) {
      if (challenge > asked && probe.answers()) {
        probe.hurry();
      }
      asked = Math.max(asked, challenge);
    }
  }

  PathCheck(String link) {
    witnesses = new NeighbourProbe(link);
    peers = new NeighbourProbe(link);
  }

  Reach reach() {
    return witnesses.answers()
        ? Reach.WITNESS
        : heartbeats || peers.answers() ? Reach.PEER : Reach.NONE;
  }

  boolean isUnproven() {
    return state == State.UNPROVEN;
  }

  boolean isDead() {
    return state == State.DEAD;
  }

  /** Whether the link has stayed in service for a while although its best neighbours are silent. */
  boolean isSilent(long nowNanos) {
    long patience = reach() == Reach.NONE ? SILENT_REPORT_NANOS : WITNESS_REPORT_NANOS;
    return state == State.IN_SERVICE
        && challenge > 0
        && nowNanos - challengeNanos >= patience
        && (everAnswered || witnesses.hasTargets());
  }

  /** Whether the link has its verdict, and only a probe or a reply can change that. */
  boolean isSteady(long nowNanos) {
    return state != State.UNPROVEN
        && verdictNanos == NEVER
        && (challenge == 0 || nowNanos - challengeNanos >= WITNESS_REPORT_NANOS);
  }

  /** Whether neighbours have answered before, and none does. */
  boolean isUnanswered() {
    return everAnswered
        && !witnesses.answers()
        && !peers.answers()
        && witnesses.hasVerdict()
        && peers.hasVerdict();
  }

  List<ServiceIp> witnesses() {
    return witnesses.targets();
  }

  /** Whether a peer's host answers, and has done so since {@link #verify}. */
  boolean peerAnswers() {
    return peerAnsweredLately && peers.answers();
  }

  boolean peersHaveFallenSilent() {
    return peers.hasFallenSilent();
  }

  /** Whether a witness answers, and has done so since {@link #verify}. */
  boolean witnessAnswers() {
    return witnessAnsweredLately && witnesses.answers();
  }

  /** Probes at once. Earlier replies do not count for a speaker that has just lost its peers. */
  void verify(long nowNanos) {
    verifiedNanos = nowNanos;
    witnessAnsweredLately = false;
    witnesses.hurry();
    peerAnsweredLately = false;
    peers.hurry();
  }

  LinkReport report(String name, List<LinkAddress> addresses) {
    return new LinkReport(
        name, addresses, reach(), everAnswered, challenge, peerProof.given, witnessProof.given);
  }

  void answered(ServiceIp from, MacAddress mac, long arrivedNanos) {
    boolean lately = verifiedNanos == NEVER || arrivedNanos - verifiedNanos >= 0;
    if (peers.answered(from, mac)) {
      everAnswered = true;
      peerAnsweredLately |= lately;
      peerProof.given = peerProof.asked;
    }
    if (witnesses.answered(from, mac)) {
      everAnswered = true;
      witnessAnsweredLately |= lately;
      witnessProof.given = witnessProof.asked;
    }
  }

  /** The link is down. A switch may give it a carrier long before it forwards again. */
  void down() {
    witnesses.target(List.of());
    peers.target(List.of());
    heartbeats = false;
    enter(State.UNPROVEN);
  }

  /**
   * Sends the probes that are due, and judges the link.
   *
   * @param carriesHeartbeats whether the members' heartbeats prove the link
   */
  void update(
      List<ServiceIp> witnessTargets,
      Segment segment,
      boolean carriesHeartbeats,
      long nowNanos,
      StepEffects out) {
    heartbeats = carriesHeartbeats;
    witnesses.target(witnessTargets);
    peers.target(segment.targets());
    counter = Math.max(counter, segment.highestCounter());
    peerProof.ask(segment.challengeBelow(Reach.PEER), peers);
    witnessProof.ask(segment.challengeBelow(Reach.WITNESS), witnesses);
    probe(segment, nowNanos, out);
    switch (state) {
      case UNPROVEN -> judgeUnproven(segment);
      case IN_SERVICE -> judgeInService(segment, nowNanos, out);
      case DEAD -> judgeDead(segment, nowNanos);
    }
  }

  private void probe(Segment segment, long nowNanos, StepEffects out) {
    boolean peersAreUrgent = peers.answers() || reach() == Reach.NONE;
    peers.update(peersAreUrgent ? INTERVAL_NANOS : SLOW_NANOS, nowNanos, out);
    if (peers.isFaltering() && !peersFaltered) {
      witnesses.hurry();
    }
    peersFaltered = peers.isFaltering();
    boolean detects =
        !(heartbeats || peers.answers()) || verdictNanos != NEVER || segment.members() == 1;
    long shared = PER_MEMBER_NANOS * segment.members();
    witnesses.update(
        detects ? Math.max(INTERVAL_NANOS, shared) : Math.max(SLOW_NANOS, 2 * shared),
        nowNanos,
        out);
  }

  /** Whether a better neighbour exists than the best one that answers. */
  private boolean fallsShort() {
    return witnesses.hasTargets()
        ? !witnesses.answers()
        : peers.hasTargets() && reach() == Reach.NONE;
  }

  private boolean hasVerdicts() {
    return witnesses.hasVerdict() && (peers.hasVerdict() || heartbeats);
  }

  private void judgeUnproven(Segment segment) {
    if (heartbeats || (reach() != Reach.NONE && !fallsShort())) {
      enter(State.IN_SERVICE);
    } else if (segment.complete() && hasVerdicts()) {
      boolean usedToAnswer = reach() == Reach.NONE && (everAnswered || segment.everAnswered());
      enter(
          fallsShort() && (usedToAnswer || segment.exceeds(reach()))
              ? State.DEAD
              : State.IN_SERVICE);
    }
  }

  private void judgeInService(Segment segment, long nowNanos, StepEffects out) {
    Reach reach = reach();
    if (!fallsShort() || (challenge > 0 && reach != challengedAt)) {
      challenge = 0;
      verdictNanos = NEVER;
    }
    patienceOver &= challenge > 0 && segment.exceeds(reach);
    if (challenge == 0 && fallsShort() && hasVerdicts()) {
      challenge = ++counter;
      challengedAt = reach;
      challengeNanos = nowNanos;
    }
    boolean patient = reach != Reach.NONE && !patienceOver;
    if (challenge == 0 || !segment.refutes(reach, challenge)) {
      verdictNanos = NEVER;
    } else if (verdictNanos == NEVER) {
      // The segment may have returned just now, as when a router has booted.
      verdictNanos = nowNanos + (patient ? WITNESS_PATIENCE_NANOS : 0);
      witnesses.hurry();
      peers.hurry();
      probe(segment, nowNanos, out);
    } else if (Instants.hasCome(verdictNanos, nowNanos) && patient) {
      // The proof is old by now, and a late peer may not have noticed that the router has gone.
      challenge = ++counter;
      patienceOver = true;
      verdictNanos = NEVER;
    } else if (Instants.hasCome(verdictNanos, nowNanos) && hasVerdicts()) {
      enter(State.DEAD);
    }
  }

  /* A dead link stays dead when the peers lose their evidence: it would only get the IPs back. */
  private void judgeDead(Segment segment, long nowNanos) {
    if (!witnesses.hasTargets() && !peers.hasTargets()) {
      enter(State.IN_SERVICE);
    } else if (fallsShort() && (reach() == Reach.NONE || segment.exceeds(reach()))) {
      verdictNanos = NEVER;
    } else if (verdictNanos == NEVER) {
      verdictNanos = nowNanos + RECOVERY_NANOS;
    } else if (Instants.hasCome(verdictNanos, nowNanos)) {
      enter(State.IN_SERVICE);
    }
  }

  private void enter(State next) {
    state = next;
    challenge = 0;
    verdictNanos = NEVER;
  }

  /** Returns the time of the next probe. A verdict needs no deadline: it follows the probes. */
  long deadlineNanos() {
    return Instants.earlier(witnesses.deadlineNanos(), peers.deadlineNanos());
  }
}
