package dev.starling.membership.seal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The sessions from which authentic frames have come, one for each key and sender. Only a sender
 * with the key can add one. A session that has been forgotten must be proven again.
 */
final class Sessions {
  /** The most sessions kept: four incarnations of a thousand speakers, under two keys. */
  static final int KEPT_MAX = 8192;

  /**
   * How long a session must be idle before it may be forgotten. Its replayed frames are then too
   * old for a new proof, and for the clock tolerance of {@link Opener}.
   */
  static final long IDLE_NANOS = 121_000_000_000L;

  /** The largest burst of key derivations for unknown sessions. */
  private static final int TRIES_MAX = 50;

  /** One more derivation is allowed after each such interval: 500 a second. */
  private static final long TRY_NANOS = 2_000_000;

  private final Map<Id, Session> sessions = new ConcurrentHashMap<>();
  private final Map<Long, Session> bySender = new ConcurrentHashMap<>();

  /** For each proven sender, the highest counter that was too old at the time of the proof. */
  private final Map<Long, Long> floors = new ConcurrentHashMap<>();

  private int tries = TRIES_MAX;
  private long triesSinceNanos;

  record Id(int keyId, long session) {
    // equals and hashCode are written out, because each datagram calls them. A record's generated
    // ones take a microsecond without the JVM's C2 compiler.
    @Override
    public boolean equals(Object other) {
      return other instanceof Id that && session == that.session && keyId == that.keyId;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(session) + keyId;
    }
  }

  /** The derived key and the replay window of a session. */
  static final class Session {
    final SecretKey key;
    final ReplayWindow window;
    private final Map<Integer, SecretKey> others = new ConcurrentHashMap<>();
    private volatile long lastNanos;

    Session(SecretKey key, ReplayWindow window, long nowNanos) {
      this.key = key;
      this.window = window;
      this.lastNanos = nowNanos;
    }

    /**
     * Returns the same sender's key under another master key. It is cached even before an authentic
     * frame has used it, because forged frames could otherwise cause an unlimited number of
     * derivations.
     */
    SecretKey keyUnder(int keyId, Supplier<SecretKey> derivation) {
      return others.computeIfAbsent(keyId, _ -> derivation.get());
    }

    /** Returns this session or {@code other}, whichever has seen the higher counter. */
    Session withHigherCounter(Session other) {
      return other.window.highest() > window.highest() ? other : this;
    }

    /** Records that an authentic frame has arrived. */
    void touch(long nowNanos) {
      lastNanos = nowNanos;
    }
  }

  /** The session, if an authentic frame of it has come. */
  Optional<Session> find(Id id) {
    return Optional.ofNullable(sessions.get(id));
  }

  /** The sender's latest session under any key. A sender uses one counter for all its keys. */
  Optional<Session> findBySender(long session) {
    return Optional.ofNullable(bySender.get(session));
  }

  /** Returns null unless the sender has responded to a challenge. */
  @Nullable Long floorOf(long session) {
    return floors.get(session);
  }

  synchronized void prove(long session, long floor) {
    if (bySender.containsKey(session)) {
      floors.putIfAbsent(session, floor);
    }
  }

  /**
   * Takes one key derivation from the budget for frames of unknown sessions, and returns false if
   * none is left. A flood of forged frames must not cost more than a hundredth of a core. The
   * budget refills one by one, so that a burst cannot lock out a real speaker for a whole second.
   */
  synchronized boolean tryTakeDerivation(long nowNanos) {
    if (tries == TRIES_MAX) {
      triesSinceNanos = nowNanos;
    }
    long regained = Math.max(0, (nowNanos - triesSinceNanos) / TRY_NANOS);
    tries = (int) Math.min(TRIES_MAX, tries + regained);
    triesSinceNanos += regained * TRY_NANOS;
    if (tries == 0) {
      return false;
    }
    tries--;
    return true;
  }

  /**
   * Stores a session after its first authentic frame, and returns the stored one; empty if full.
   */
  synchronized Optional<Session> add(Id id, Session fresh, long nowNanos) {
    Session known = sessions.get(id);
    if (known != null) {
      return Optional.of(known);
    }
    if (sessions.size() >= KEPT_MAX) {
      boolean anyIdle =
          sessions.values().removeIf(session -> nowNanos - session.lastNanos >= IDLE_NANOS);
      if (anyIdle) {
        indexSenders();
      }
    }
    if (sessions.size() >= KEPT_MAX) {
      return Optional.empty();
    }
    sessions.put(id, fresh);
    bySender.put(id.session(), fresh);
    return Optional.of(fresh);
  }

  /** Forgets the sessions of the keys whose ids {@code kept} rejects. */
  synchronized void retainKeys(IntPredicate kept) {
    sessions.keySet().removeIf(id -> !kept.test(id.keyId()));
    sessions.values().forEach(session -> session.others.keySet().removeIf(id -> !kept.test(id)));
    indexSenders();
  }

  /** Rebuilds the index by sender. A sender stays known while it has a session under any key. */
  private void indexSenders() {
    Map<Long, Session> kept = new HashMap<>();
    sessions.forEach(
        (id, session) -> kept.merge(id.session(), session, Session::withHigherCounter));
    bySender.keySet().retainAll(kept.keySet());
    floors.keySet().retainAll(kept.keySet());
    bySender.putAll(kept);
  }
}
