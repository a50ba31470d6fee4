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
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Reports each configured interface at first and whenever it has changed: gone, new, up, down,
 * carrier, MAC address, MTU, IP addresses. One daemon thread, which netlink's events wake. It also
 * polls each carrier in sysfs, because the kernel may delay the event of a lost carrier by a
 * second. Without netlink it polls the interfaces every 100 ms, and reads the MTU and the addresses
 * once a second.
 */
public final class LinkWatcher implements AutoCloseable {
  /** How many interfaces are watched at most. */
  public static final int LIMIT = 64;

  /** The shortest time between two reads, and the time between two polls without netlink. */
  public static final Duration INTERVAL = Duration.ofMillis(100);

  private static final Duration SAFETY_INTERVAL = Duration.ofMillis(250);

  /** Waits out a burst of events, as when a DHCP client replaces an address. */
  private static final long SETTLE_NANOS = 20_000_000;

  /** A full read includes the MTU and the addresses. */
  private static final int POLLS_PER_FULL_READ = 10;

  private static final int SAFETY_POLLS_PER_FULL_READ = 120;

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

  private volatile List<String> names = List.of();
  private volatile @Nullable AddressEvents events;
  private volatile boolean closed;
  private volatile long lastPollNanos = System.nanoTime();

  /**
   * Starts a watcher with no interfaces.
   *
   * @param linkChanged runs on the watcher's thread and must not block; retried if it throws
   */
  public LinkWatcher(Consumer<LinkInfo> linkChanged) {
    this(linkChanged, () -> {});
  }

  /** Also runs {@code hostChanged} whenever any interface or address may have changed. */
  @Internal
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

  /** When the last poll ended, on {@link System#nanoTime}'s clock: old if the watcher is stuck. */
  public long lastPollNanos() {
    return lastPollNanos;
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
      int pollsPerFullRead = subscribed ? SAFETY_POLLS_PER_FULL_READ : POLLS_PER_FULL_READ;
      Predicate<LinkInfo> unchanged = subscribed ? polled::hasSameCarrier : polled::looksLike;
      boolean changed = false;
      boolean failed = false;
      long readNanos = System.nanoTime() - INTERVAL.toNanos();
      for (int poll = 0; !closed; poll++) {

        if (changed) {
          long gapNanos = readNanos + INTERVAL.toNanos() - System.nanoTime();
          LockSupport.parkNanos(this, Math.max(SETTLE_NANOS, gapNanos));
          subscription.poll();
          readNanos = System.nanoTime();
        }
        failed = !tryPoll(changed || failed || poll % pollsPerFullRead == 0, unchanged);
        // An overflow of the socket counts as an event, so no change is lost.
        changed = !closed && subscription.await(subscribed ? SAFETY_INTERVAL : INTERVAL);
      }
    }
    open.closeAll();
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
      lastPollNanos = System.nanoTime();
    }
  }

  private void poll(boolean full, Predicate<LinkInfo> unchanged) {
    List<String> watched = names;
    if (last.keySet().retainAll(watched)) {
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
      if (!now.equals(before)) {
        linkChanged.accept(now);
        last.put(name, now);
      }
    }
  }
}
