package dev.starling.core.absence.primary;

import dev.starling.core.Effect;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.protocol.Facts;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the term file up to date, and knows what has reached the disk. A <i>term</i> numbers a
 * promotion of a primary.
 *
 * <p>Suppose that n2 is promoted while n1 is off, and then all hosts lose their power. Without the
 * file nobody would remember that, and n1 could be promoted with its old data ({@code
 * PrimarySimTest.theFormerPrimaryIsNotPromotedAfterAPowerCutOfAllHosts}). A write takes time, so
 * the state machine asks {@link #disk} what a boot would read, and runs {@code onClaim} only once
 * its term is there.
 *
 * <p>A write that hangs makes this host unfit, so that another one gets the service. An unreadable
 * file counts as an unknown history, and not as a first start.
 */
final class StoredTerms {
  /** A write that takes longer lets another host have the service. */
  private static final long PATIENCE_MIN_NANOS = 3_000_000_000L;

  private static final long PATIENCE_MAX_NANOS = 60_000_000_000L;

  private static final Memory DAMAGED =
      new Memory(Term.UNKNOWN, Term.UNKNOWN, /* copy= */ 0, /* sole= */ false, /* token= */ 0);

  /** The IPs of one service have equal memories, unless an edit has just joined them. */
  static final Comparator<Memory> AGE =
      Comparator.comparing((Memory it) -> it.token() != 0)
          .thenComparingLong(it -> it.promised().number())
          .thenComparingLong(Memory::copy);

  private Map<ServiceIp, Memory> stored = Map.of();
  private Map<ServiceIp, Memory> wanted = Map.of();
  private boolean damaged;
  private long version;
  private long writingSinceNanos = Instants.NEVER;
  private long patienceNanos = PATIENCE_MIN_NANOS;

  void loaded(PrimaryReport.Loaded file) {
    stored = file.memories();
    wanted = stored;
    damaged = file.damaged();
  }

  /** Returns the IPs that the disk has. */
  Set<ServiceIp> ips() {
    return stored.keySet();
  }

  /** Returns the memory with which a service starts on this speaker. */
  Memory initial(List<ServiceIp> ips) {
    return newest(wanted, ips).orElse(damaged ? DAMAGED : Memory.NONE);
  }

  boolean knows(List<ServiceIp> ips) {
    return ips.stream().anyMatch(wanted::containsKey);
  }

  private static Optional<Memory> newest(Map<ServiceIp, Memory> memories, List<ServiceIp> ips) {
    return ips.stream().map(memories::get).filter(Objects::nonNull).max(AGE);
  }

  void store(Map<ServiceIp, Memory> memories, long nowNanos, StepEffects out) {
    if (!memories.equals(wanted)) {
      wanted = memories;
      writingSinceNanos = Instants.earlier(writingSinceNanos, nowNanos);
      out.frame(new Effect.ServePrimaries(new PrimaryRequest.Store(++version, memories)));
    }
  }

  /** A disk that is always slow would never finish a promotion, so the patience follows it. */
  void stored(long confirmed, long nowNanos) {
    if (confirmed == version && isWriting()) {
      long tookNanos = nowNanos - writingSinceNanos;
      patienceNanos = Math.clamp(3 * tookNanos, PATIENCE_MIN_NANOS, PATIENCE_MAX_NANOS);
      stored = wanted;
      writingSinceNanos = Instants.NEVER;
    }
  }

  boolean isWriting() {
    return writingSinceNanos != Instants.NEVER;
  }

  boolean isFailing(long nowNanos) {
    return isWriting() && nowNanos - writingSinceNanos >= patienceNanos;
  }

  Facts.Disk disk(List<ServiceIp> ips, long nowNanos) {
    return new Facts.Disk(
        newest(stored, ips).orElse(Memory.NONE), isWriting(), isFailing(nowNanos));
  }
}
