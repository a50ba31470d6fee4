package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Api;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.ClaimOutcome;
import dev.starling.ipam.claims.Claims;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.rules.AddressBook;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes obsolete entries from claims. This is housekeeping: an assignment that meets such an
 * entry removes it too.
 */
final class Releases {
  private static final int QUEUE_MAX = 65_536;
  private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

  private final AddressBook book;
  private final Api api;
  private final IpLocks locks;
  private final LongSupplier clock;
  private final Set<ServiceIp> queue = new LinkedHashSet<>();
  private final Set<ServiceIp> running = new HashSet<>();
  private final Map<ServiceIp, Claim.Holder> unrecorded = new HashMap<>();
  private boolean sweepIsDue;
  private long sweepNanos = Long.MAX_VALUE;

  Releases(AddressBook book, Api api, IpLocks locks, LongSupplier clock) {
    this.book = book;
    this.api = api;
    this.locks = locks;
    this.clock = clock;
  }

  void vacated(ServiceIp ip) {
    if (queue.size() < QUEUE_MAX) {
      queue.add(ip);
    } else {
      sweepLater();
    }
  }

  /**
   * Has the claim of a retained IP name its last Service. An IP that another allocator gave has no
   * claim yet, and the next leader would not know of it.
   */
  void record(ServiceIp ip, Claim.Holder last) {
    if (queue.contains(ip)) {
      unrecorded.put(ip, last);
    }
  }

  /** Returns whether the claim of {@code ip} is about to be reviewed. */
  boolean isDue(ServiceIp ip) {
    return queue.contains(ip) || running.contains(ip);
  }

  /** Lists all claims once, for the entries that an earlier leader left. */
  void sweep() {
    sweepIsDue = true;
  }

  private void sweepLater() {
    sweepNanos = KeyedDeadlines.earlier(sweepNanos, clock.getAsLong() + RETRY_NANOS);
  }

  void run(Calls calls) {
    if (sweepNanos != Long.MAX_VALUE && sweepNanos - clock.getAsLong() <= 0) {
      sweepNanos = Long.MAX_VALUE;
      sweepIsDue = true;
    }
    if (sweepIsDue && calls.hasRoomInBackground()) {
      sweepIsDue = false;
      api.call(new Request.ListClaims(), this::listed);
    }
    for (var each = queue.iterator(); each.hasNext() && calls.hasRoomInBackground(); ) {
      ServiceIp ip = each.next();
      if (book.remembered().has(ip)) {
        each.remove(); // The end of the retention queues it again.
        create(ip, unrecorded.remove(ip));
      } else if (locks.tryLock(List.of(ip))) {
        each.remove();
        unrecorded.remove(ip);
        running.add(ip);
        new Claims(api).release(ip, entry -> explains(ip, entry), outcome -> ended(ip, outcome));
      }
    }
  }

  /* The entry is obsolete from the start, so it allows no write. A conflict is the usual reply. */
  private void create(ServiceIp ip, Claim.@Nullable Holder last) {
    if (last != null && book.users(ip).isEmpty() && locks.tryLock(List.of(ip))) {
      api.call(new Request.CreateClaim(ip, List.of(last)), _ -> locks.unlock(List.of(ip)));
    }
  }

  private void listed(Reply reply) {
    if (!(reply instanceof Reply.Claims(List<Claim> claims))) {
      sweepLater();
      return;
    }
    for (Claim claim : claims) {
      List<Claim.Holder> entries = claim.holders();

      if (entries.isEmpty() || !entries.stream().allMatch(each -> explains(claim.ip(), each))) {
        vacated(claim.ip());
      }
    }
  }

  private boolean explains(ServiceIp ip, Claim.Holder entry) {
    return book.remembered().has(ip)
        || book.users(ip).stream().anyMatch(service -> service.uid().equals(entry.uid()));
  }

  private void ended(ServiceIp ip, ClaimOutcome outcome) {
    running.remove(ip);
    locks.unlock(List.of(ip));
    if (!(outcome instanceof ClaimOutcome.Succeeded)) {
      sweepLater();
    }
  }

  long deadlineNanos() {
    return sweepNanos;
  }
}
