package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.PromotionObstacle.Reason;
import dev.starling.core.absence.primary.protocol.State.Watch;
import java.util.List;
import java.util.function.Predicate;

/**
 * Judges the other hosts: whether one may be the primary, and whether one may become it. These are
 * the rules Proof, Tie and Stay, which together keep a partition or a hung speaker from giving a
 * database two primaries. {@code PrimaryCheckerTest.eachRuleIsNeeded} shows a bad history without
 * each.
 *
 * <p><b>Proof.</b> Suppose that n1 is the primary. A successor needs the votes of a quorum, and
 * each voter wants its own proof that n1 has stopped. The only proof that n1 does not give or
 * suffer itself is silence: the voter has not heard n1's host for the whole {@code takeoverDelay}.
 *
 * <p><b>Stay.</b> n1 therefore counts the hosts that may not hear it. While those cannot form a
 * quorum it is <i>backed</i>, and stays. Otherwise it demotes itself after 0.7 of the delay, before
 * any has its proof.
 *
 * <p><b>Tie.</b> Exactly half of the hosts are a quorum only with a <i>witness</i>, usually the
 * router, that has answered without a break. While n1 has such a witness, the other half either
 * hears n1 through it or has lost it.
 *
 * @param watch whether this host can have missed a promotion since it last had a quorum
 */
record Rivals(Facts facts, Memory memory, Watch watch) {
  /** A host that was heard this recently still answers. */
  private static final long ANSWERS_NANOS = 1_000_000_000L;

  private int count(Predicate<KnownHost> test) {
    int count = 0;
    for (KnownHost peer : facts.peers()) {
      count += test.test(peer) ? 1 : 0;
    }
    return count;
  }

  /** Returns how many hosts count for a quorum, this one included. */
  int hosts() {
    return 1 + count(peer -> peer.contact() != Contact.DISMISSED);
  }

  /** Returns how many of them are in touch with this one, and have reported. */
  int present() {
    return 1 + count(peer -> facts.leased() && peer.contact() == Contact.MEMBER);
  }

  boolean hasMajority() {
    return 2 * present() > hosts();
  }

  /** Whether the bidder is this host, and no other can have been promoted without its vote. */
  boolean isUnopposed(String bidder) {
    return memory.sole() && bidder.equals(facts.self().name());
  }

  /** Returns why this side may not promote {@code bidder}, or no obstacle. */
  PromotionObstacle quorum(String bidder) {
    boolean unopposed = isUnopposed(bidder);
    if (!facts.leased() || (!unopposed && 2 * present() < hosts())) {
      return PromotionObstacle.of(Reason.NO_QUORUM);
    }
    return unopposed || hasMajority() ? PromotionObstacle.NONE : tie();
  }

  /** The rule Proof: returns why a peer other than {@code bidder} may still be the primary. */
  PromotionObstacle proof(String bidder) {
    return facts.peers().stream()
        .filter(peer -> !peer.name().equals(bidder))
        .map(peer -> PromotionObstacle.about(peer, proof(peer)))
        .filter(PromotionObstacle::exists)
        .findFirst()
        .orElse(PromotionObstacle.NONE);
  }

  private Reason proof(KnownHost peer) {
    return switch (peer.contact()) {
      case JOINING -> Reason.DEMOTION;
      case MEMBER -> proofOfMember(peer);
      case MISSING -> isSuspect(peer) ? proofOfSilence(peer) : Reason.NONE;
      case STOPPED, DISMISSED -> Reason.NONE;
    };
  }

  /**
   * An application may have booted as a primary, so a new speaker first runs its demotion. After a
   * failed demotion, failing checks prove nothing: a hung database writes on for its open sessions.
   */
  private Reason proofOfMember(KnownHost peer) {
    ReplicaReport report = peer.lastReport();
    if (report.role() == Role.UNDEMOTED) {
      return facts.fences() && mayBeFenced(peer) ? Reason.FENCE : Reason.DEMOTION_FAILED;
    }
    boolean busy = report.isActive() || report.sole() || report.role() == Role.STARTING;
    return busy ? Reason.DEMOTION : Reason.NONE;
  }

  /** Returns the missing hosts that may be the primary. */
  List<String> suspects() {
    return facts.peers().stream()
        .filter(peer -> peer.contact() == Contact.MISSING && isSuspect(peer))
        .map(KnownHost::name)
        .toList();
  }

  /**
   * Whether a missing peer may be the primary. After a boot only the disk can tell. A later primary
   * has had its proof, so a host that is up for repairs blocks no further move.
   */
  private boolean isSuspect(KnownHost peer) {
    ReplicaReport report = peer.report();
    if (report == null) {
      return isLastPrimary(peer) || (memory.isBlank() && peer.candidate());
    }
    long term = Math.max(report.bid().number(), report.served().number());
    boolean renamed = memory.served().number() == term && report.served().isHeldBy(peer.name());
    boolean succeeded = (memory.served().number() > term || renamed) && !isLastPrimary(peer);
    return (report.isActive() || report.sole()) && !succeeded;
  }

  private boolean isLastPrimary(KnownHost peer) {
    return memory.names(peer.name());
  }

  private Reason proofOfSilence(KnownHost peer) {
    if (!peer.setup().listed()) {
      // Without the settings this host may lack the peer's address, for probes and for the fence.
      return Reason.UNLISTED;
    }
    if (facts.fences()) {
      return Reason.FENCE;
    }
    long silentNanos = peer.silence().hostNanos();
    if (silentNanos >= facts.time().delayNanos()) {
      return Reason.NONE;
    }
    return silentNanos < ANSWERS_NANOS ? Reason.HOST_ANSWERS : Reason.SILENCE;
  }

  /** The rule Tie: returns why the other half of the hosts may be a quorum too. */
  private PromotionObstacle tie() {
    if (watch != Watch.KEPT) {
      return PromotionObstacle.of(Reason.TIE_LOST);
    }
    if (count(peer -> peer.isOut() && peer.contact() != Contact.DISMISSED) > 0) {
      return PromotionObstacle.NONE;
    }
    for (KnownHost peer : facts.peers()) {
      Reason reason = peer.contact() == Contact.MISSING ? tieWith(peer) : Reason.NONE;
      if (reason != Reason.NONE) {
        return new PromotionObstacle(reason, peer.name());
      }
    }
    return count(peer -> peer.contact() == Contact.JOINING) > 0
        ? PromotionObstacle.of(Reason.TERM)
        : PromotionObstacle.NONE;
  }

  private Reason tieWith(KnownHost peer) {
    if (facts.fences() && peer.setup().listed()) {
      return count(this::mayBeFenced) > 0 ? Reason.FENCE : Reason.NO_QUORUM;
    }
    Witness witness = facts.network().witness();
    if (witness == Witness.NONE || !peer.setup().observable()) {
      return Reason.NO_TIEBREAKER;
    }
    Reason silence = proofOfSilence(peer);
    return silence == Reason.NONE && witness != Witness.ANSWERS ? Reason.SILENCE : silence;
  }

  /** Only a host that may be the last primary is fenced. See {@link Decision#mayBeFenced}. */
  private boolean mayBeFenced(KnownHost peer) {
    if (!peer.setup().listed()) {
      return false;
    }
    if (peer.hasReported()) {
      return peer.lastReport().role() == Role.UNDEMOTED && isLastPrimary(peer);
    }
    boolean inTheWay = isSuspect(peer) || (!hasMajority() && memory.served().isHeldBy(peer.name()));
    return peer.contact() == Contact.MISSING && inTheWay;
  }

  /**
   * Returns the hosts to fence. A missing speaker that is still heard on some path either serves,
   * or will confirm its demotion, so it is spared.
   */
  List<String> toFence() {
    return facts.peers().stream()
        .filter(this::mayBeFenced)
        .filter(
            peer -> peer.isMember() || peer.silence().speakerNanos() > facts.time().fenceNanos())
        .map(KnownHost::name)
        .toList();
  }

  /**
   * Returns the hosts outside the settings that must still count. Suppose that an edit takes the
   * running n2 out of n1's file alone. n1 would be its own majority, and would stay the primary in
   * a split in which n2 is promoted. So n2 counts until it cannot be or become a primary without
   * n1.
   */
  List<String> retained() {
    boolean outvoted = hasMajority() || memory.sole();
    return facts.peers().stream()
        .filter(peer -> !peer.setup().listed())
        // Before the first term, a host that was never heard is a typing error in the settings.
        .filter(peer -> peer.report() != null || !memory.isBlank())
        .filter(
            peer ->
                isLastPrimary(peer)
                    || (peer.contact() == Contact.MISSING && isSuspect(peer))
                    || !(peer.isOut() || outvoted))
        .map(KnownHost::name)
        .toList();
  }

  /** The rule Stay: whether no rival can be promoted while this host is the primary. */
  boolean isBacked() {
    if (memory.sole() || 2 * (1 + count(it -> facts.leased() && it.isMember())) > hosts()) {
      return true;
    }
    // n1's port is dead, and it still hears n2 on a second network. n2 can do nothing without
    // proof, so n1 gives way.
    if (!facts.network().reachesClients()
        && count(peer -> peer.candidate() && peer.silence().hearsUs()) > 0) {
      return false;
    }
    // A rival with a fence is promoted only after this host has lost its power.
    if (count(peer -> peer.candidate() && !peer.setup().fences()) == 0) {
      return true;
    }
    return watch == Watch.KEPT && holdsThemOff();
  }

  /** Whether the hosts that may not hear this one are no quorum at this moment. */
  boolean holdsThemOff() {
    Witness witness = facts.network().witness();
    boolean winsTie = witness == Witness.ANSWERS || witness == Witness.NONE;
    return isHeardByMost() || (2 * count(this::isDeaf) == hosts() && winsTie);
  }

  boolean isHeardByMost() {
    return 2 * count(this::isDeaf) < hosts();
  }

  private boolean isDeaf(KnownHost peer) {
    return peer.contact() != Contact.DISMISSED
        && !(facts.leased() && peer.isMember())
        && !peer.silence().hearsUs();
  }

  /**
   * Whether the only peer of this primary cannot be promoted until the two have met again. A peer
   * that has been silent beside an answering witness is dead or has lost the witness, and either
   * ends its watch. A peer with a fence needs no witness, but may limit its fencing.
   */
  boolean hasLostItsOnlyRival() {
    if (facts.peers().size() != 1 || watch != Watch.KEPT) {
      return false;
    }
    KnownHost peer = facts.peers().getFirst();
    long spareNanos = peer.silence().hostNanos() - facts.time().delayNanos();
    boolean outlasted =
        peer.setup().fences()
            ? peer.lastReport().copies().limitsFencing()
                && Redundancy.limitsFencing(facts)
                && spareNanos >= Redundancy.fenceEndNanos(facts.time())
            : facts.network().witness() == Witness.ANSWERS && spareNanos >= 0;
    return peer.isOut() || (peer.contact() == Contact.MISSING && outlasted);
  }

  /** Whether a host that could succeed this one is in touch with it. */
  boolean hasSuccessor() {
    return facts.leased()
        && count(it -> it.candidate() && it.hasReported() && !it.lastReport().leaving()) > 0;
  }
}
