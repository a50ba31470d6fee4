package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.PromotionObstacle.Reason;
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
 *
 * <p>A host without a record may have lost its disk, so it knows nothing, and its vote closes no
 * {@link #gap}. The first term is the case in which no host has a record.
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

  /** Returns why there may have been a promotion that no host on this side knows, if so. */
  PromotionObstacle gap() {
    List<ReplicaReport> members = facts.members();
    long informed = members.stream().filter(it -> !it.isBlank()).count();
    long hosts = 1 + facts.peers().stream().filter(it -> it.contact() != Contact.DISMISSED).count();
    if (!memory.isBlank() && (informed == members.size() || 2 * (informed + 1) > hosts)) {
      return PromotionObstacle.NONE;
    }
    // Each holder has stored its own term, so all candidates together know every promotion.
    boolean isNew = memory.isBlank() && informed == 0;
    boolean excused = facts.self().word() == Facts.Word.FORCE || memory.serving();
    for (KnownHost peer : facts.peers()) {
      if (peer.candidate() && peer.contact() != Contact.DISMISSED && !peer.hasReported()) {
        return PromotionObstacle.about(peer, Reason.NO_RECORD);
      }
      // Only its own speaker can tell whether that host runs the original, and can demote it.
      boolean lacksService = peer.hasReported() && !peer.lastReport().candidate();
      if (isNew && !excused && facts.self().candidate() && peer.candidate() && lacksService) {
        return PromotionObstacle.about(peer, Reason.LACKS_SERVICE);
      }
    }
    return PromotionObstacle.NONE;
  }

  /** Returns the memory with each later term that a member knows to have had a primary. */
  Memory learned(Role role) {
    Memory known = memory;
    for (KnownHost peer : facts.peers()) {
      ReplicaReport report = peer.lastReport();
      Term served = report.served();
      // A member may be outdated itself, so a host without a record needs a second source: a
      // primary that runs, here or there, or the reports of all candidates.
      boolean running = report.role() == Role.PRIMARY || isInherited(served, role);
      boolean reliable = !memory.isBlank() || running || !gap().exists();
      if (!peer.hasReported() || !reliable || served.equals(known.served())) {
        continue;
      }
      boolean sameNumber = served.number() == known.served().number();
      if (sameNumber && isRenamed(known.served().holder(), peer)) {
        known = known.renamed(known.served().holder(), peer.name());
      } else if (served.number() > known.served().number()
          // Two hosts that began without each other have equal numbers. The one that serves wins.
          || (sameNumber && report.role() == Role.PRIMARY && !role.leads())) {
        known = adopt(known, served, role);
      }
    }
    return known;
  }

  /** Whether the member holds the term of a host that is gone, and the files differ on the two. */
  private boolean isRenamed(String holder, KnownHost member) {
    return member.lastReport().served().isHeldBy(member.name())
        && facts.peers().stream()
            .filter(peer -> peer.name().equals(holder) && !peer.isMember())
            .anyMatch(peer -> !peer.setup().listed() || !member.setup().listed());
  }

  /** Whether this host holds the term, and the previous speaker has left its primary running. */
  private boolean isInherited(Term served, Role role) {
    return served.isHeldBy(facts.self().name()) && role == Role.INHERITED;
  }

  private Memory adopt(Memory known, Term served, Role role) {
    boolean own = isInherited(served, role);
    // All candidates take part in the first term, and begin with the same data unless a standby
    // check says otherwise.
    boolean founder =
        known.served().number() == 0
            && known.promised().equals(served)
            && facts.self().candidate()
            && facts.application().standbyCheck() == Facts.StandbyCheck.NONE;
    return known
        .withPromise(served.number() >= known.promised().number() ? served : known.promised())
        .withServed(served)
        .withCopy(own || founder ? served.number() : Math.min(known.copy(), served.number() - 1))
        .withSole(false);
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
    // The holder is this host, or has left the cluster after its successor's promotion.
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
    if (facts.peers().stream().anyMatch(peer -> peer.contact() == Contact.DISMISSED)) {
      return Term.farAfter(highest, host);
    }
    return contested ? nextTerm() : memory.served();
  }

  /** Returns a term after all that any host here knows. */
  Term nextTerm() {
    long highest = promises().stream().mapToLong(Term::number).max().orElseThrow();
    return new Term(Math.max(highest, requiredCopy()) + 1, facts.self().name());
  }

  /** Whether every later quorum has a host whose disk knows the last term of this primary. */
  boolean isStored(Rivals rivals) {
    Memory stored = facts.disk().stored();
    long others =
        facts.members().stream()
            .filter(it -> it.served().equals(memory.served()) && it.vote().stored())
            .count();
    return stored.served().equals(memory.served())
        && ((stored.sole() && memory.sole()) || 2 * (others + 1) > rivals.hosts());
  }

  /** Whether a host has promised this term or a later one to another bidder. */
  boolean isOutbid(Term bid) {
    return promises().stream().anyMatch(it -> it.number() >= bid.number() && !it.equals(bid));
  }

  /**
   * Whether a bid has the votes of a quorum, and half of all hosts have stored it. The old primary
   * of a pair can therefore hand over although its disk hangs. The first term needs the vote of
   * every candidate.
   */
  boolean isElected(Term bid, long token, Rivals rivals) {
    int votes = 1;
    int stored = 1;
    for (KnownHost peer : facts.peers()) {
      ReplicaReport.Vote vote = peer.lastReport().vote();
      if (peer.hasReported() && vote.term().equals(bid) && vote.token() == token) {
        votes++;
        stored += vote.stored() ? 1 : 0;
      } else if (peer.hasReported() && peer.candidate() && memory.served().number() == 0) {
        return false;
      }
    }
    boolean quorum = rivals.hasMajority() ? 2 * votes > rivals.hosts() : votes == rivals.present();
    return quorum && 2 * stored >= rivals.hosts();
  }
}
