package dev.starling.ipam.claims;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim.Holder;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.rules.Sharing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/*
 * Why no IP is given twice. A status gains an IP only by a write on condition of the Service's
 * version r, after the IP's claim has the entry (Service, r). An entry is removed only after a read
 * of the Service, made after the read of the claim, has shown it without the IP and past r; and
 * only on condition that the claim is unchanged. So while a write can still succeed its entry
 * cannot go, and afterwards the status keeps it. Neither a clock nor a quorum is involved.
 */

/** Adds entries to the claim of an IP, and removes those that are obsolete. */
public final class Claims {
  private final Api api;
  private final BiPredicate<Service, Service> mayShare;

  /** Creates claims for releasing only. */
  public Claims(Api api) {
    this(api, (_, _) -> false);
  }

  /** {@code mayShare} says whether a Service may have an IP of another. */
  public Claims(Api api, BiPredicate<Service, Service> mayShare) {
    this.mayShare = mayShare;
    this.api = api;
  }

  /**
   * Enters {@code service} at its version into the claim of {@code ip}.
   *
   * @param cached the Services that have the IP according to the cache. An IP that an earlier
   *     allocator assigned has no claim, so its holders are checked and entered too
   */
  public void acquire(
      ServiceIp ip, Service service, List<Service> cached, Consumer<ClaimOutcome> then) {
    if (!cached.isEmpty()) {
      join(ip, service, cached, then);
      return;
    }
    api.call(
        new Request.CreateClaim(ip, List.of(Holder.of(service))),
        reply -> {
          if (reply instanceof Reply.Conflict) {
            join(ip, service, cached, then);
          } else {
            then.accept(ClaimOutcome.of(reply));
          }
        });
  }

  private void join(
      ServiceIp ip, Service service, List<Service> cached, Consumer<ClaimOutcome> then) {
    read(
        ip,
        then,
        claim -> {
          List<Holder> entries = new ArrayList<>(claim == null ? List.of() : claim.holders());
          if (entries.contains(Holder.of(service))) {
            then.accept(new ClaimOutcome.Succeeded());
            return;
          }
          cached.stream()
              .filter(holder -> entries.stream().noneMatch(each -> each.uid().equals(holder.uid())))
              .map(Holder::of)
              .toList()
              .forEach(entries::add);
          new Review(ip, claim, service, entries, List.of(), _ -> false, then).next();
        });
  }

  /**
   * Removes the obsolete entries of a claim, and the claim with the last.
   *
   * @param explained the entries that the cache accounts for, which need no request
   */
  public void release(ServiceIp ip, Predicate<Holder> explained, Consumer<ClaimOutcome> then) {
    read(
        ip,
        then,
        claim -> {
          if (claim == null) {
            then.accept(new ClaimOutcome.Succeeded());
            return;
          }
          List<Holder> kept = claim.holders().stream().filter(explained).toList();
          List<Holder> open = claim.holders().stream().filter(e -> !kept.contains(e)).toList();
          new Review(ip, claim, null, open, kept, explained, then).next();
        });
  }

  private void read(ServiceIp ip, Consumer<ClaimOutcome> failed, Consumer<@Nullable Claim> then) {
    api.call(
        new Request.ReadClaim(ip),
        reply -> {
          switch (reply) {
            case Reply.Claims(List<Claim> claims) -> then.accept(claims.getFirst());
            case Reply.NotFound _ -> then.accept(null);
            default -> failed.accept(ClaimOutcome.of(reply));
          }
        });
  }

  /** Reads the Service of each entry in turn, and then writes the claim. */
  private final class Review {
    private final ServiceIp ip;
    private final @Nullable Claim claim;
    private final @Nullable Service joiner;
    private final Deque<Holder> open;
    private final List<Holder> kept;
    private final Predicate<Holder> explained;
    private final Consumer<ClaimOutcome> then;

    Review(
        ServiceIp ip,
        @Nullable Claim claim,
        @Nullable Service joiner,
        List<Holder> open,
        List<Holder> kept,
        Predicate<Holder> explained,
        Consumer<ClaimOutcome> then) {
      this.ip = ip;
      this.claim = claim;
      this.joiner = joiner;
      this.open = new ArrayDeque<>(open);
      this.kept = new ArrayList<>(kept);
      this.explained = explained;
      this.then = then;
    }

    void next() {
      Holder entry = open.poll();
      if (entry == null) {
        write();
      } else {
        inspect(entry, /* fenced= */ false);
      }
    }

    private void inspect(Holder entry, boolean fenced) {
      api.call(
          new Request.ReadService(entry.key()),
          reply -> {
            switch (reply) {
              // The reply has updated a cache that was behind, and the IP may now be held.
              case Reply.Found _, Reply.NotFound _ when explained.test(entry) -> {
                kept.add(entry);
                next();
              }
              case Reply.Found(Service service) -> judge(entry, service, fenced);
              case Reply.NotFound _ -> next();
              default -> then.accept(ClaimOutcome.of(reply));
            }
          });
    }

    private void judge(Holder entry, Service service, boolean fenced) {
      boolean holds = service.ips().contains(ip);
      boolean writable = service.version() == entry.version();
      if (!service.uid().equals(entry.uid()) || !(holds || writable)) {
        next();
      } else if (joiner != null && joiner.uid().equals(entry.uid())) {
        then.accept(new ClaimOutcome.Overtaken());
      } else if (joiner == null ? holds : mayShare.test(joiner, service)) {
        kept.add(entry);
        next();
      } else if (holds || fenced) {
        then.accept(new ClaimOutcome.Occupied(ip));
      } else {
        // A write may be under way. Whatever the reply says, only the next read counts.
        api.call(new Request.Fence(entry), _ -> inspect(entry, /* fenced= */ true));
      }
    }

    private void write() {
      if (joiner != null) {
        if (kept.size() >= Sharing.HOLDERS_MAX) {
          then.accept(new ClaimOutcome.Occupied(ip));
          return;
        }
        kept.add(Holder.of(joiner));
      }
      Request request;
      if (claim == null) {
        request = new Request.CreateClaim(ip, List.copyOf(kept));
      } else if (kept.isEmpty()) {
        request = new Request.DeleteClaim(claim);
      } else if (joiner != null || kept.size() < claim.holders().size()) {
        request = new Request.UpdateClaim(claim, List.copyOf(kept));
      } else {
        then.accept(new ClaimOutcome.Succeeded());
        return;
      }
      api.call(request, reply -> then.accept(ClaimOutcome.of(reply)));
    }
  }
}
