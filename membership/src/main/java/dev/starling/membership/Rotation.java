package dev.starling.membership;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Which keys a speaker holds while keys change, and with which it seals for whom. A key that the
 * configuration no longer lists stays accepted until every other member has moved to the newest and
 * a linger has passed since, so no order of steps on the nodes can part two speakers.
 *
 * @param held newest first
 * @param lag who was last seen to need an older key
 */
public record Rotation(List<Held> held, Lag lag) {
  /**
   * Members that lack the newest key. They are remembered beyond their place in the view: who is
   * out of it for a moment needs its key to come back.
   *
   * @param ids the keys that they have announced as their newest, the latest announced first
   * @param nanos when there last was one, or the newest key came
   */
  public record Lag(List<Integer> ids, long nanos) {
    /** Copies the list. */
    public Lag {
      ids = List.copyOf(ids);
    }
  }

  /**
   * A key in use.
   *
   * @param key the key
   * @param sinceNanos when it became the newest, or was taken up
   * @param listed whether the configuration still names it
   */
  public record Held(MasterKey key, long sinceNanos, boolean listed) {}

  /**
   * What a peer's last authentic frame has told.
   *
   * @param newestId the newest key that the peer holds; this speaker may not hold it
   * @param sealedWithId the key of that frame, which both hold or held
   */
  public record Heard(int newestId, int sealedWithId) {}

  /** Copies the list. */
  public Rotation {
    held = List.copyOf(held);
  }

  /** The start: exactly the configured keys. */
  public static Rotation of(Keyring configured, long nowNanos) {
    return new Rotation(
        configured.keys().stream().map(key -> new Held(key, nowNanos, true)).toList(),
        new Lag(List.of(), nowNanos));
  }

  /** All keys that are accepted, newest first. */
  public Keyring ring() {
    return new Keyring(held.stream().map(Held::key).toList());
  }

  /**
   * Takes up changed keys: the listed ones in their order, then those no longer listed. Where that
   * makes too many, the oldest of the latter go at once, and last those that a member needs.
   */
  public Rotation install(Keyring configured, long nowNanos) {
    List<Held> next = new ArrayList<>();
    for (MasterKey key : configured.keys()) {
      boolean becomesNewest = next.isEmpty() && !key.equals(held.getFirst().key());
      long since = becomesNewest ? nowNanos : holding(key).map(Held::sinceNanos).orElse(nowNanos);
      next.add(new Held(key, since, true));
    }
    List<Held> staying =
        held.stream()
            .filter(old -> configured.find(old.key().id()).isEmpty())
            .sorted(Comparator.comparingInt(this::need))
            .limit(Keyring.KEYS_MAX - next.size())
            .toList();
    held.stream()
        .filter(staying::contains)
        .forEach(old -> next.add(new Held(old.key(), old.sinceNanos(), false)));
    boolean moves = !configured.newest().equals(held.getFirst().key());
    return new Rotation(next, moves ? new Lag(lag.ids(), nowNanos) : lag);
  }

  /**
   * Notes who lags, and drops the keys that are no longer listed once nobody needs them.
   *
   * @param newestByMember for each other member the newest key it has announced; 0 for none yet
   * @param lingerNanos how long an old one is kept after the last member has needed it
   */
  public Rotation expire(
      SortedMap<MemberId, Integer> newestByMember, long nowNanos, long lingerNanos) {
    List<MemberId> late = laggards(newestByMember);
    // A newcomer that has announced nothing yet does not make the linger begin anew.
    List<Integer> needed =
        late.stream()
            .map(member -> newestByMember.getOrDefault(member, 0))
            .filter(id -> id != 0)
            .distinct()
            .toList();
    if (!needed.isEmpty()) {
      List<Integer> ids =
          Stream.concat(needed.stream(), lag.ids().stream())
              .distinct()
              .filter(id -> ring().find(id).isPresent())
              .toList();
      return new Rotation(held, new Lag(ids, nowNanos));
    }
    boolean lingered = nowNanos - lag.nanos() - lingerNanos >= 0;
    return lingered && late.isEmpty()
        ? new Rotation(held.stream().filter(Held::listed).toList(), new Lag(List.of(), lag.nanos()))
        : this;
  }

  /** The other members that have not announced this speaker's newest key. */
  public List<MemberId> laggards(SortedMap<MemberId, Integer> newestByMember) {
    int newest = held.getFirst().key().id();
    return newestByMember.entrySet().stream()
        .filter(entry -> entry.getValue() != newest)
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * The keys to seal with for a peer, one copy for each: the newest that it is known to hold; all
   * of them for a peer that has never been heard, or of which no key is known.
   */
  public static List<MasterKey> sealingKeys(Keyring ring, Optional<Heard> heard) {
    return heard
        .flatMap(peer -> ring.find(peer.newestId()).or(() -> ring.find(peer.sealedWithId())))
        .map(List::of)
        .orElse(ring.keys());
  }

  /** Lower for a key that is needed more: the newest, then those of laggards, the latest first. */
  private int need(Held old) {
    if (old.equals(held.getFirst())) {
      return -1;
    }
    int place = lag.ids().indexOf(old.key().id());
    return place < 0 ? Integer.MAX_VALUE : place;
  }

  private Optional<Held> holding(MasterKey key) {
    return held.stream().filter(candidate -> candidate.key().equals(key)).findFirst();
  }
}
