package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Api;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Family;
import dev.starling.ipam.model.Notice;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.rules.AddressBook;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Matches Services and claims that a backup brings back, in either order. A restored Service has a
 * new uid and no status, so only its name links it to its claim. Nothing here bears on safety.
 */
final class Restores {
  /** How long a claim waits for its Service. */
  static final Duration HOLD = Duration.ofMinutes(10);

  /** How long a Service waits for its claim, if it records a pool but not its IPs. */
  static final Duration WAIT = Duration.ofSeconds(30);

  private static final long LIST_GAP_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int HOLDS_MAX = 20_000;

  /** A Service that appeared with an allocator's annotation and without IPs. */
  private record Arrival(long nanos, long listsBefore, boolean told) {}

  private final AddressBook book;
  private final Agenda agenda;
  private final Releases releases;
  private final Reports reports;
  private final LongSupplier clock;
  private final Map<ServiceKey, Arrival> arrivals = new HashMap<>();
  private final Set<ServiceKey> waiting = new TreeSet<>();
  private final Timers<ServiceKey> holds = new Timers<>();

  /** The Services that were deleted, or whose holds have ended; the latest last. */
  private final SequencedSet<ServiceKey> ended = new LinkedHashSet<>();

  /** Whether there may be claims to hold that no list has shown. */
  private boolean unlisted = true;

  private long listsBegun;
  private long newestList;
  private int openLists;
  private long nextListNanos;

  Restores(
      AddressBook book, Agenda agenda, Releases releases, Reports reports, LongSupplier clock) {
    this.book = book;
    this.agenda = agenda;
    this.releases = releases;
    this.reports = reports;
    this.clock = clock;
    nextListNanos = clock.getAsLong();
  }

  void appeared(Service service) {
    if (service.isPending() && !service.recordedPool().isEmpty()) {
      arrivals.put(service.key(), new Arrival(clock.getAsLong(), listsBegun, false));
    }
  }

  void changed(Service service) {
    if (!service.ips().isEmpty()) {
      forget(service.key());
      endHold(service.key(), service.ips());
    }
  }

  void removed(ServiceKey key) {
    forget(key);
    recordEnd(key);
  }

  private void recordEnd(ServiceKey key) {
    ended.addLast(key);
    if (ended.size() > HOLDS_MAX) {
      ended.removeFirst();
    }
  }

  private void forget(ServiceKey key) {
    arrivals.remove(key);
    waiting.remove(key);
  }

  private void endHold(ServiceKey key, List<ServiceIp> kept) {
    holds.cancel(key);
    for (ServiceIp ip : book.holds().remove(key)) {
      recordEnd(key);
      // The hold has also kept the obsolete entries of other Services.
      releases.vacated(ip);
      if (!kept.contains(ip)) {
        agenda.addressesChanged();
      }
    }
  }

  /** Returns whether the Service must wait for a list. It is then decided again after that. */
  boolean await(Service service) {
    boolean waits =
        service.ips().isEmpty() && !service.requestsIps() && (unlisted || lacksClaim(service));
    if (waits) {
      waiting.add(service.key());
    }
    return waits;
  }

  private boolean lacksClaim(Service service) {
    Arrival arrival = arrivals.get(service.key());
    if (arrival == null || service.recordedPool().isEmpty()) {
      return false;
    }
    List<Family> claimed = book.holds().of(service.key()).stream().map(Family::of).toList();
    boolean listed = newestList > arrival.listsBefore;
    boolean recorded = !service.recordedIps().isEmpty();
    // Without a list or a record of its own, the Service would certainly lose its IP.
    Duration limit = listed || recorded ? WAIT : HOLD;
    if (claimed.containsAll(service.spec().families())
        || (listed && recorded)
        || clock.getAsLong() - arrival.nanos >= limit.toNanos()) {
      return false;
    }
    if (listed && !arrival.told) {
      arrivals.put(service.key(), new Arrival(arrival.nanos, arrival.listsBefore, true));
      String text =
          "The Service has an allocator's annotation but no IP, as after a restore."
              + " It waits up to "
              + WAIT.toSeconds()
              + " s for the Lease that names its IP";
      reports.post(Notice.about(service, false, "AwaitingClaim", text));
    }
    return true;
  }

  /** Returns the number of a list of the claims that begins now. */
  long listing() {
    openLists++;
    return ++listsBegun;
  }

  /* A list that fails stops only the Services that look restored. */
  void listed(long number, Reply reply) {
    openLists--;
    unlisted = false;
    nextListNanos = clock.getAsLong() + LIST_GAP_NANOS;
    if (reply instanceof Reply.Claims(List<Claim> claims)) {
      newestList = Math.max(newestList, number);
      claims.forEach(this::hold);
    }
    waiting.forEach(agenda::now);
    waiting.clear();
  }

  /** Takes in a single claim. If that is a restored one, others may have come with it. */
  void read(Claim claim) {
    unlisted |= hold(claim);
  }

  private boolean hold(Claim claim) {
    boolean begun = false;
    for (Claim.Holder entry : claim.holders()) {
      Service service = book.get(entry.key());
      boolean awaited = service == null || isRestored(service, entry);
      // A claim that shows up after its release has been restored.
      boolean leftOver = ended.contains(entry.key()) && releases.isDue(claim.ip());
      if (awaited
          && !leftOver
          && book.holds().size() < HOLDS_MAX
          && book.holds().add(entry.key(), claim.ip())) {
        holds.set(entry.key(), clock.getAsLong() + HOLD.toNanos());
        begun = true;
      }
    }
    return begun;
  }

  /* An allocator may have renewed the entry, and ended before it wrote the status. */
  private static boolean isRestored(Service service, Claim.Holder entry) {
    return service.isPending()
        && (!service.uid().equals(entry.uid()) || !service.recordedPool().isEmpty());
  }

  void expire() {
    holds.fire(clock.getAsLong(), key -> endHold(key, List.of()));
  }

  void run(Calls calls, Api api) {
    if (wantsList() && (unlisted || nextListNanos - clock.getAsLong() <= 0) && calls.hasRoom()) {
      api.call(new Request.ListClaims(), _ -> {});
    }
  }

  private boolean wantsList() {
    return !waiting.isEmpty() && openLists == 0;
  }

  long deadlineNanos() {
    // A list that is overdue lacks room, and the reply or timer that makes room causes a poll.
    boolean later = wantsList() && nextListNanos - clock.getAsLong() > 0;
    return Timers.earlier(holds.deadlineNanos(), later ? nextListNanos : Long.MAX_VALUE);
  }
}
