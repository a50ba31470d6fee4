package dev.starling.arpndp.link;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports each configured interface at first and whenever it has changed: gone, new, up, down,
 * carrier, MAC address, MTU, IP addresses. One daemon thread, which netlink's events wake. It also
 * polls the carriers whose events the kernel may delay by a second, as for a card that is up. Any
 * link's event in any namespace can begin that delay, so the watcher cannot foresee it. Without
 * netlink it polls the interfaces every 100 ms, and reads the MTU and the addresses once a second.
 */
public final class LinkWatcher implements AutoCloseable {
  /** How many interfaces are watched at most. */
  public static final int LIMIT = 64;

  /** The shortest time between two reads, and the time between two polls without netlink. */
  public static final Duration INTERVAL = Duration.ofMillis(100);

  private static final Duration CARRIER_INTERVAL = Duration.ofMillis(250);

  /** The time between two full reads, which include the MTU and the addresses. */
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(30);

  private static final Duration AUDIT_INTERVAL_WITHOUT_NETLINK = Duration.ofSeconds(1);

  /** Waits out a burst of events, as when a DHCP client replaces an address. */
  private static final long SETTLE_NANOS = 20_000_000;

  private static final Path SYSFS = Path.of("/sys/class/net");

  private final InterfaceFiles files;
  private final OpenFiles open = new OpenFiles();
  private final InterfaceFiles polled;
  private final Consumer<LinkInfo> linkChanged;
  private final Runnable hostChanged;
  private final Thread thread;
  private final AtomicLong polls = new AtomicLong();
  private final AtomicLong faults = new AtomicLong();
  private final Map<String, LinkInfo> last = new HashMap<>();

  /** The interfaces whose carriers are polled, each with its card. */
  private final Map<String, Path> delayed = new HashMap<>();

  private volatile List<String> names = List.of();
  private volatile @Nullable AddressEvents events;
  private volatile boolean closed;

  /** When the thread last woke; while it rests, when the rest ends. */
  private volatile long dueNanos = System.nanoTime();

  /**
   * Starts a watcher with no interfaces.
   *
   * @param linkChanged runs on the watcher's thread and must not block; retried if it throws
   * @param hostChanged runs whenever any interface or address may have changed
   */
  public LinkWatcher(Consumer<LinkInfo> linkChanged, Runnable hostChanged) {
    this(SYSFS, AddressEvents::withLinks, linkChanged, hostChanged);
  }

  /** Watches the interfaces below {@code sysfs}, which may be another namespace's. */
  LinkWatcher(
      Path sysfs,
      Supplier<AddressEvents> subscribe,
      Consumer<LinkInfo> linkChanged,
      Runnable hostChanged) {
    this.hostChanged = hostChanged;
    this.files = new InterfaceFiles(sysfs);
    this.polled = new InterfaceFiles(sysfs, open::read);
    this.linkChanged = linkChanged;
    this.thread = Thread.ofPlatform().daemon().name("link-watcher").start(() -> run(subscribe));
  }

  /** Replaces the watched set. New interfaces are reported at once, others when they change. */
  public void watch(Collection<String> interfaces) {
    if (interfaces.size() > LIMIT) {
      throw new IllegalArgumentException("at most " + LIMIT + " interfaces");
    }
    List<String> wanted = List.copyOf(new TreeSet<>(interfaces));
    if (!wanted.equals(names)) {
      names = wanted;
      wake();
    }
  }

  /**
   * When the watcher was last seen at work, or in a rest that was not overdue, on {@link
   * System#nanoTime}'s clock. It is old if the watcher is stuck.
   */
  public long lastPollNanos() {
    long now = System.nanoTime();
    return now + Math.min(0, dueNanos - now);
  }

  /** The number of polls that threw an exception. */
  public long faults() {
    return faults.get();
  }

  long polls() {
    return polls.get();
  }

  @Override
  public void close() {
    closed = true;
    wake();
  }

  private void wake() {
    LockSupport.unpark(thread);
    AddressEvents subscription = events;
    if (subscription != null) {
      subscription.wake();
    }
  }

  private void run(Supplier<AddressEvents> subscribe) {
    try (AddressEvents subscription = subscribe.get()) {
      events = subscription;
      boolean subscribed = subscription.isSubscribed();
      Duration audit = subscribed ? AUDIT_INTERVAL : AUDIT_INTERVAL_WITHOUT_NETLINK;
      Predicate<LinkInfo> unchanged = subscribed ? this::hasSameCarrier : polled::looksLike;
      boolean changed = false;
      long readNanos = System.nanoTime() - INTERVAL.toNanos();
      long auditNanos = System.nanoTime();
      while (!closed) {
        if (changed) {
          long gapNanos = readNanos + INTERVAL.toNanos() - System.nanoTime();
          LockSupport.parkNanos(this, Math.max(SETTLE_NANOS, gapNanos));
          subscription.poll();
          readNanos = System.nanoTime();
        }
        boolean full = changed || System.nanoTime() - auditNanos >= 0;
        boolean failed = !tryPoll(full, unchanged);
        if (full || failed) {
          auditNanos = System.nanoTime() + (failed ? 0 : audit.toNanos());
        }
        Duration untilAudit = Duration.ofNanos(auditNanos - System.nanoTime());
        Duration rest = failed || !delayed.isEmpty() ? CARRIER_INTERVAL : untilAudit;
        changed = !closed && await(subscription, subscribed ? rest : INTERVAL);
      }
    }
    open.closeAll();
  }

  /** An overflow of the socket counts as an event, so no change is lost. */
  private boolean await(AddressEvents subscription, Duration rest) {
    dueNanos = System.nanoTime() + rest.toNanos();
    boolean changed = subscription.await(rest);
    dueNanos = System.nanoTime();
    return changed;
  }

  private boolean hasSameCarrier(LinkInfo known) {
    Path card = delayed.get(known.name());
    return card == null || polled.hasSameCarrier(known, card);
  }

  private boolean tryPoll(boolean full, Predicate<LinkInfo> unchanged) {
    try {
      poll(full, unchanged);
      if (full) {
        hostChanged.run();
      }
      return true;
    } catch (RuntimeException e) {
      faults.incrementAndGet();
      return false;
    } finally {
      polls.incrementAndGet();
    }
  }

  private void poll(boolean full, Predicate<LinkInfo> unchanged) {
    List<String> watched = names;
    if (last.keySet().retainAll(watched)) {
      delayed.keySet().retainAll(watched);
      open.closeAll();
    }
    for (String name : watched) {
      LinkInfo before = last.get(name);
      if (!full && before != null && unchanged.test(before)) {
        continue;
      }
      // Reopen the files, because the name may now belong to another interface.
      open.closeAll();
      LinkInfo now = files.read(name, InterfaceFiles.addresses(name));
      delayed.compute(name, (_, _) -> files.cardToPoll(now));
      if (!now.equals(before)) {
        linkChanged.accept(now);
        last.put(name, now);
      }
    }
  }
}
