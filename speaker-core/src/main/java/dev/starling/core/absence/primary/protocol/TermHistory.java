package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import java.util.ArrayList;
import java.util.List;

/**
 * Judges the <i>terms</i>, the numbered promotions, that this host and its peers know. This is the
 * rule Memory: a host that has missed a promotion is not promoted, because the writes of the later
 * primary would be lost. {@code PrimaryCheckerTest.eachRuleIsNeeded} shows such a history without
 * it.
 *
 * <p>Suppose that n2 was promoted in term 2 while n1 was off. At least half of the hosts have
 * stored that term, so each later majority has one of them. That voter refuses n1, whose
 * <i>copy</i> of the data is of term 1, until n1 has been a standby of n2.
 *
 * <p>A voter may only know that it has promised term 2 to n2, and not whether n2 has used it. It
 * then assumes that n2 has, unless n2 itself shows the opposite.
 */
record TermHistory(Facts facts, Memory memory) {
  /** Returns the lowest copy that has missed no promotion. */
  long requiredCopy() {
    long required = memory.served().number();
    for (Term promise : promises()) {
      required = isUnused(promise) ? required : Math.max(required, promise.number());
    }
    for (KnownHost peer : facts.peers()) {
      if (peer.report() != null && peer.contact() != Contact.DISMISSED) {
        required = Math.max(required, peer.report().served().number());
      }
    }
    return required;
  }

  private List<Term> promises() {
    List<Term> promises = new ArrayList<>(List.of(memory.promised()));
    for (KnownHost peer : facts.peers()) {
      if (peer.report() != null) {
        promises.add(peer.report().vote().term());
      }
    }
    return promises;
  }

  /** A holder that is in touch speaks for itself: if it has served, its report says so. */
  private boolean isUnused(Term promise) {
    for (KnownHost peer : facts.peers()) {
      if (promise.isHeldBy(peer.name())) {
        ReplicaReport report = peer.report();
        boolean gaveUp =
            report != null
                && !report.isActive()
                && report.vote().term().number() >= promise.number();
        return peer.isMember() || peer.contact() == Contact.DISMISSED || gaveUp;
      }
    }
    // The holder is this host, or the operator has removed it from the cluster.
    return true;
  }

  /** Returns the term of this host's next bid. The last primary keeps its own. */
  Term nextBid() {
    String host = facts.self().name();
    long highest = memory.served().number();
    boolean contested = !memory.served().isHeldBy(host);
    for (Term promise : promises()) {
      contested |= promise.number() >= memory.served().number() && !promise.equals(memory.served());
      highest = Math.max(highest, promise.number());
    }
    boolean partial =
        facts.peers().stream()
            .anyMatch(peer -> peer.contact() == Contact.DISMISSED || !peer.setup().votes());
    if (partial) {
      return Term.farAfter(highest, host);
    }
    return contested ? new Term(Math.max(highest, requiredCopy()) + 1, host) : memory.served();
  }

  /** Whether a host has promised this term or a later one to another bidder. */
  boolean isOutbid(Term bid) {
    return promises().stream().anyMatch(it -> it.number() >= bid.number() && !it.equals(bid));
  }

  /**
   * Whether a bid has the votes of a quorum, and half of all hosts have stored it. The old primary
   * of a pair can therefore hand over although its disk hangs.
   */
  boolean isElected(Term bid, long token, Rivals rivals) {
    int votes = 1;
    int stored = 1;
    for (KnownHost peer : facts.peers()) {
      ReplicaReport report = peer.report();
      if (peer.contact() == Contact.MEMBER && report != null) {
        ReplicaReport.Vote vote = report.vote();
        boolean agrees =
            !peer.setup().votes() || (vote.term().equals(bid) && vote.token() == token);
        votes += agrees ? 1 : 0;
        stored += agrees && (vote.stored() || !peer.setup().votes()) ? 1 : 0;
      }
    }
    boolean quorum = rivals.hasMajority() ? 2 * votes > rivals.hosts() : votes == rivals.present();
    return quorum && 2 * stored >= rivals.hosts();
  }
}
