package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Api;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.EventNotice;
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
 * Keeps an IP for a Service's name, so that the Service gets it back when it is created again,
 * restored from a backup, or has lost its status. The claims carry this memory to the next leader.
 * Nothing here bears on safety.
 */
final class Restores {
  /** How long an IP waits for its Service. */
  static final Duration RETENTION = Duration.ofMinutes(10);

  /**
   * How long the IP of a deleted Service is no last resort for others. A forced sync takes less.
   */
  static final Duration FIRM_RETENTION = Duration.ofSeconds(30);

  /** How long a Service waits for its claim, if it records a pool but not its IPs. */
  static final Duration WAIT = Duration.ofSeconds(30);

  private static final long LIST_GAP_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int LIST_TRIES = 5;
  private static final int RETENTIONS_MAX = 20_000;

  /** A Service that appeared with an allocator's annotation and without IPs. */
  private record Arrival(long nanos, long listsBefore, boolean told) {}

  private record Retention(ServiceKey key, ServiceIp ip) implements Comparable<Retention> {
    @Override
    public int compareTo(Retention other) {
      int byKey = key.compareTo(other.key);
      return byKey != 0 ? byKey : ip.compareTo(other.ip);
    }
  }

  private final boolean remembering;
  private final AddressBook book;
  private final DueServices agenda;
  private final Releases releases;
  private final Reports reports;
  private final LongSupplier clock;
  private final Map<ServiceKey, Arrival> arrivals = new HashMap<>();
  private final Set<ServiceKey> waiting = new TreeSet<>();
  private final KeyedDeadlines<Retention> retentions = new KeyedDeadlines<>();
  private final KeyedDeadlines<ServiceIp> firmRetentions = new KeyedDeadlines<>();

  /** The retentions that have ended; the latest last. */
  private final SequencedSet<Retention> ended = new LinkedHashSet<>();

  /** Whether there may be claims to retain that no list has shown. */
  private boolean unlisted = true;

  private long listsBegun;
  private long newestList;
  private int openLists;
  private int failedLists;
  private long nextListNanos;

  Restores(
      boolean remembering,
      AddressBook book,
      DueServices agenda,
      Releases releases,
      Reports reports,
      LongSupplier clock) {
    this.remembering = remembering;
    this.book = book;
    this.agenda = agenda;
    this.releases = releases;
    this.reports = reports;
    this.clock = clock;
    nextListNanos = clock.getAsLong();
  }

  boolean isRemembering() {
    return remembering;
  }

  void appeared(Service service) {
    if (service.isPending() && !service.recordedPool().isEmpty()) {
      arrivals.put(service.key(), new Arrival(clock.getAsLong(), listsBegun, false));
    }
  }

  void changed(Service service) {
    if (!service.ips().isEmpty()) {
      forget(service.key());
    }
    for (ServiceIp ip : service.ips()) {
      // The IP now belongs to this name. Only a partner may still come back to it.
      List<ServiceKey> names =
          service.sharingKey().isEmpty() ? book.remembered().on(ip) : List.of(service.key());
      names.forEach(name -> endRetention(new Retention(name, ip)));
    }
  }

  /** {@code before} has given up {@code ip}. Only an IP of the pools is worth a claim. */
  void released(Service before, ServiceIp ip, boolean inPool) {
    if (beginRetention(Claim.Holder.of(before), ip) && inPool) {
      releases.record(ip, Claim.Holder.of(before));
    }
  }

  /** Call it after {@link #released}. */
  void deleted(Service service) {
    for (ServiceIp ip : service.ips()) {
      book.remembered().makeFirm(service.key(), ip);
      if (book.remembered().has(service.key(), ip)) {
        firmRetentions.set(ip, clock.getAsLong() + FIRM_RETENTION.toNanos());
      }
    }
  }

  /** Keeps the IPs of a Service that the allocator leaves alone until {@code untilNanos}. */
  void prolong(ServiceKey key, long untilNanos) {
    for (ServiceIp ip : book.remembered().of(key)) {
      retentions.set(new Retention(key, ip), untilNanos + WAIT.toNanos());
    }
  }

  private void recordEnd(Retention retention) {
    ended.addLast(retention);
    if (ended.size() > RETENTIONS_MAX) {
      ended.removeFirst();
    }
  }

  void forget(ServiceKey key) {
    arrivals.remove(key);
    waiting.remove(key);
  }

  private boolean beginRetention(Claim.Holder holder, ServiceIp ip) {
    if (!remembering || book.remembered().size() >= RETENTIONS_MAX) {
      return false;
    }
    book.remembered().add(holder.key(), ip, holder.version());
    retentions.set(new Retention(holder.key(), ip), clock.getAsLong() + RETENTION.toNanos());
    return true;
  }

  private void endRetention(Retention retention) {
    retentions.cancel(retention);
    if (book.remembered().remove(retention.key, retention.ip)) {
      recordEnd(retention);
      // The retention has also kept the obsolete entries of other Services.
      releases.vacated(retention.ip);
      // A Service that has waited for a firm retention may now take a lesser choice.
      if (book.holders(retention.ip).isEmpty() || firmRetentions.isSet(retention.ip)) {
        agenda.addressesChanged();
      }
    }
  }

  /** Returns whether the Service must wait for a list. It is then decided again after that. */
  boolean await(Service service) {
    boolean waits =
        service.ips().isEmpty() && !service.requestsIps() && (unlisted || lacksClaim(service));
    if (waits) {
      if (!unlisted) {
        reportWaitOnce(service);
      }
      waiting.add(service.key());
    }
    return waits;
  }

  private boolean lacksClaim(Service service) {
    Arrival arrival = arrivals.get(service.key());
    if (arrival == null || service.recordedPool().isEmpty()) {
      return false;
    }
    List<AddressFamily> claimed =
        book.remembered().of(service.key()).stream().map(AddressFamily::of).toList();
    boolean listed = newestList > arrival.listsBefore;
    boolean recorded = !service.recordedIps().isEmpty();
    // Without a list or a record of its own, the Service would certainly lose its IP.
    Duration limit = listed || recorded ? WAIT : RETENTION;
    return !claimed.containsAll(service.spec().families())
        && !(listed && recorded)
        && clock.getAsLong() - arrival.nanos < limit.toNanos();
  }

  private void reportWaitOnce(Service service) {
    Arrival arrival = arrivals.get(service.key());
    if (arrival != null && newestList > arrival.listsBefore && !arrival.told) {
      arrivals.put(service.key(), new Arrival(arrival.nanos, arrival.listsBefore, true));
      String text =
          "The Service has an allocator's annotation but no IP, as after a restore."
              + " It waits up to "
              + WAIT.toSeconds()
              + " s for the Lease that names its IP";
      reports.post(EventNotice.about(service, false, "AwaitingClaim", text));
    }
  }

  /** Returns the number of a list of the claims that begins now. */
  long listing() {
    openLists++;
    return ++listsBegun;
  }

  /* A list that keeps failing stops only the Services that look restored. */
  void listed(long number, Reply reply) {
    openLists--;
    failedLists = reply instanceof Reply.Claims ? 0 : Math.min(failedLists + 1, LIST_TRIES);
    unlisted &= failedLists > 0 && failedLists < LIST_TRIES;
    nextListNanos = clock.getAsLong() + LIST_GAP_NANOS;
    if (reply instanceof Reply.Claims(List<Claim> claims)) {
      newestList = Math.max(newestList, number);
      claims.forEach(this::retain);
    }
    waiting.forEach(agenda::now);
    waiting.clear();
  }

  /** Takes in a single claim. If that is a restored one, others may have come with it. */
  void read(Claim claim) {
    unlisted |= retain(claim);
  }

  private boolean retain(Claim claim) {
    boolean begun = false;
    for (Claim.Holder entry : claim.holders()) {
      Service service = book.get(entry.key());
      // Even a current entry counts: an allocator may have renewed it, and ended before the status.
      boolean awaited = service == null || service.isPending();
      // A claim that shows up after its release has been restored.
      boolean leftOver =
          ended.contains(new Retention(entry.key(), claim.ip())) && releases.isDue(claim.ip());
      if (awaited && !leftOver && !book.remembered().has(entry.key(), claim.ip())) {
        begun |= beginRetention(entry, claim.ip());
      }
    }
    return begun;
  }

  void expire() {
    retentions.fire(clock.getAsLong(), this::endRetention);
    firmRetentions.fire(
        clock.getAsLong(),
        ip -> {
          if (book.remembered().loosen(ip)) {
            agenda.addressesChanged();
          }
        });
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
    long retention =
        KeyedDeadlines.earlier(retentions.deadlineNanos(), firmRetentions.deadlineNanos());
    return KeyedDeadlines.earlier(retention, later ? nextListNanos : Long.MAX_VALUE);
  }
}
