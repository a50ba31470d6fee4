package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Facts.StandbyCheck;
import dev.starling.core.absence.primary.protocol.Facts.Word;
import java.util.List;

/**
 * Judges whether this host has the newest data of a service. Starling cannot see the data, so it
 * wants evidence: the host was the last primary, or has been a standby of that one ever since.
 *
 * <p>Suppose that the old primary n1 returns after a failover, and its database starts with old
 * data. It passes its health checks, but only a standby check or the operator can tell that it
 * copies from n2. If health were enough, the next failover would lose all of n2's writes.
 *
 * @param memory without a term of this host in which no client has reached it yet
 */
record OwnData(Facts facts, Memory memory, Lag lag) {
  /** Whether the host has missed a promotion, as far as anybody here knows. */
  boolean isOutdated() {
    return memory.copy() < new TermHistory(facts, memory).requiredCopy();
  }

  /** Returns whether the data of a host that does not lead allows its promotion. */
  Fitness fitness() {
    if (isOutdated()) {
      return Fitness.OUTDATED;
    }
    if (memory.served().number() == 0) {
      return mayBeFirst() ? Fitness.FIT : Fitness.OUTDATED;
    }
    return isBehind() ? Fitness.BEHIND : Fitness.FIT;
  }

  private boolean isBehind() {
    return lag.verdict() != Lag.Verdict.CURRENT;
  }

  /** Whether the data does not matter: there is none, or the operator accepts its loss. */
  boolean isExcused() {
    return !facts.service().replicated() || facts.self().word() == Word.FORCE;
  }

  private boolean hasCheck() {
    return facts.application().standbyCheck() != StandbyCheck.NONE;
  }

  /**
   * Whether this host may be the first primary. Its standby check fails both if it has the original
   * and if its replication is broken, so the other hosts' checks or {@code prefer} must tell which.
   */
  private boolean mayBeFirst() {
    boolean copies = hasCheck() && lag.verdict() == Lag.Verdict.CURRENT;
    if (isExcused() || copies || otherCandidates().isEmpty() || isOriginal()) {
      return true;
    }
    String preferred = facts.service().preferred();
    if (!hasCheck()) {
      return preferred.isEmpty() || preferred.equals(facts.self().name());
    }
    // A host that forgets its terms would take each boot for the first start, and overrule its
    // check.
    return facts.disk().durable() && preferred.equals(facts.self().name());
  }

  /** Whether all other candidates of a new service copy, so that their source is this host. */
  boolean isOriginal() {
    return memory.served().number() == 0
        && facts.application().standbyCheck() == StandbyCheck.FAILING
        && !otherCandidates().isEmpty()
        && otherCandidates().stream()
            .allMatch(peer -> peer.hasReported() && peer.lastReport().copies().follows());
  }

  private List<KnownHost> otherCandidates() {
    return facts.peers().stream().filter(KnownHost::candidate).toList();
  }

  /** Whether the application is healthy, and shows that it copies from a primary. */
  boolean follows() {
    boolean shown =
        hasCheck()
            ? facts.application().standbyCheck() == StandbyCheck.PASSING
            : facts.self().word() == Word.REJOIN;
    return facts.self().candidate() && facts.application().healthy() && shown;
  }

  /** Returns the {@link Memory#copy} of a host that does not lead, after this step's evidence. */
  long copy(Role role) {
    long term = memory.served().number();
    if (isExcused()) {
      return Math.max(memory.copy(), new TermHistory(facts, memory).requiredCopy());
    }
    if (role == Role.STANDBY && follows() && facts.members().stream().anyMatch(this::isSource)) {
      return term;
    }
    // Without a check nothing would show when the standby has caught up, so it stays outdated.
    return !hasCheck() && isBehind() && term > 0
        ? Math.min(memory.copy(), term - 1)
        : memory.copy();
  }

  /** Whether the member is the primary of the last term, and a standby has all that it confirms. */
  private boolean isSource(ReplicaReport report) {
    // Nothing can be copied from an application that is down. But one that was down when it was
    // promoted, and has been ever since, has nothing that this host lacks.
    boolean hasAll = report.healthy() || report.copy() <= memory.copy();
    return facts.leased()
        && report.role() == Role.PRIMARY
        && report.served().equals(memory.served())
        && hasAll
        && !report.sole()
        && !report.copies().alone();
  }
}
