package dev.starling.chaos.bgp.router;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Posix;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The routes with a gateway in a namespace's main table, and the time of each change. The kernel
 * reports the changes, so nothing polls. A prefix may be given as a plain address.
 */
public final class KernelTable implements AutoCloseable {
  private static final int HISTORY_LIMIT = 100_000;

  /**
   * The next hops of a prefix from one moment on; none if it has no route.
   *
   * @param nanos on the clock of {@link System#nanoTime}
   */
  public record Change(long nanos, String prefix, Set<String> nextHops) {}

  private final Map<String, Change> latest = new HashMap<>();
  private final Deque<Change> history = new ArrayDeque<>();
  private @Nullable LabException failure;
  private volatile boolean open = true;

  /** Starts to follow the table of {@code namespace}. */
  public KernelTable(Namespace namespace) {
    RouteSocket socket = namespace.call(RouteSocket::new);
    Thread.ofPlatform().name(namespace.name() + "-routes").daemon().start(() -> follow(socket));
  }

  /** Returns the present next hops of {@code prefix}. */
  public synchronized Set<String> nextHops(String prefix) {
    return hopsOf(canonical(prefix));
  }

  /** Returns all prefixes that have a route, each with its length. */
  public synchronized Set<String> prefixes() {
    return latest.keySet().stream()
        .filter(prefix -> !hopsOf(prefix).isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the changes of {@code prefix} at or after {@code nanos}, oldest first. */
  public synchronized List<Change> changes(String prefix, long nanos) {
    String key = canonical(prefix);
    return history.stream()
        .filter(change -> change.nanos() - nanos >= 0 && change.prefix().equals(key))
        .toList();
  }

  /** Waits until {@code prefix} has exactly these next hops, and returns since when it has. */
  public long await(String prefix, Collection<String> nextHops, Duration limit) {
    return await(List.of(prefix), nextHops, limit);
  }

  /**
   * Waits until each prefix has exactly these next hops, and returns the time of the last change
   * among them; the present time if none ever had a route.
   */
  public long await(List<String> prefixes, Collection<String> nextHops, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    List<String> keys = prefixes.stream().map(KernelTable::canonical).toList();
    Set<String> wanted =
        nextHops.stream().map(KernelTable::canonicalAddress).collect(Collectors.toSet());
    synchronized (this) {
      do {
        keys.forEach(key -> awaitOne(key, wanted, deadline));
      } while (!keys.stream().allMatch(key -> hopsOf(key).equals(wanted)));
      return keys.stream()
          .filter(latest::containsKey)
          .map(latest::get)
          .mapToLong(Change::nanos)
          .max()
          .orElseGet(System::nanoTime);
    }
  }

  /**
   * Returns the time of the first change since {@code nanos} that left {@code prefix} without
   * {@code nextHop}, also if the next hop has returned. Waits for that change.
   */
  public synchronized long awaitRemoval(String prefix, String nextHop, long nanos, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    String hop = canonicalAddress(nextHop);
    while (true) {
      for (Change change : changes(prefix, nanos)) {
        if (!change.nextHops().contains(hop)) {
          return change.nanos();
        }
      }
      awaitNews(canonical(prefix), "the removal of " + hop, deadline);
    }
  }

  @Override
  public void close() {
    open = false;
  }

  static String canonical(String prefix) {
    String[] parts = prefix.split("/", 2);
    String whole = prefix.contains(":") ? "128" : "32";
    return canonicalAddress(parts[0]) + "/" + (parts.length == 2 ? parts[1] : whole);
  }

  private static String canonicalAddress(String address) {
    return RouteMessage.text(InetAddress.ofLiteral(address));
  }

  private synchronized void awaitOne(String key, Set<String> wanted, long deadline) {
    while (!hopsOf(key).equals(wanted)) {
      awaitNews(key, wanted.toString(), deadline);
    }
  }

  private synchronized void awaitNews(String key, String wanted, long deadline) {
    long left = deadline - System.nanoTime();
    if (left <= 0) {
      throw new LabException(
          "the router routes %s by %s; expected: %s".formatted(key, hopsOf(key), wanted));
    }
    try {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted while waiting for a route to " + key);
    }
  }

  private synchronized Set<String> hopsOf(String key) {
    if (failure != null) {
      throw new LabException("the copy of the router's table is incomplete", failure);
    }
    Change change = latest.get(key);
    return change == null ? Set.of() : change.nextHops();
  }

  private void follow(RouteSocket socket) {
    Posix.hurry();
    try (socket) {
      while (open) {
        ByteBuffer datagram = socket.receive();
        long nanos = System.nanoTime();
        RouteMessage.allOf(datagram).forEach(message -> apply(message, nanos));
      }
    } catch (LabException e) {
      synchronized (this) {
        failure = e;
        notifyAll();
      }
    }
  }

  private synchronized void apply(RouteMessage message, long nanos) {
    Set<String> before = hopsOf(message.prefix());
    Set<String> after = new TreeSet<>(message.deleted() ? before : message.nextHops());
    if (message.deleted()) {
      // IPv6 can delete one next hop of several.
      after.removeAll(message.nextHops());
    }
    if (!after.equals(before)) {
      Change change = new Change(nanos, message.prefix(), Set.copyOf(after));
      latest.put(message.prefix(), change);
      if (history.size() == HISTORY_LIMIT) {
        history.removeFirst();
      }
      history.addLast(change);
      notifyAll();
    }
  }
}
