package dev.starling.speaker.loop;

import dev.starling.core.Event;
import dev.starling.membership.Stall;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The events that wait for the loop. What may be lost is taken while the queue is less than half
 * full, and counted otherwise, so that a storm of frames leaves room for what must not be lost. An
 * event of the latter kind that finds the queue full breaks an invariant.
 */
public final class EventQueue {
  /** How many items wait at most. */
  static final int CAPACITY = 10_000;

  private final BlockingQueue<Waiting> queue = new ArrayBlockingQueue<>(CAPACITY);
  private final SortedMap<String, LongAdder> lost = new ConcurrentSkipListMap<>();
  private final AtomicReference<Event.@Nullable PlanChanged> configured = new AtomicReference<>();
  private final StallEpisodes stalls = new StallEpisodes();
  private final LongSupplier clock;
  private final Consumer<Throwable> broken;

  /** What waits: an event for the core, or a question about it. */
  public sealed interface Waiting {
    /** When it was put in. */
    long sinceNanos();
  }

  /** An event. A frame has arrived earlier than it was put in. */
  public record Happened(Event event, long sinceNanos, long arrivedNanos) implements Waiting {
    Happened(Event event, long sinceNanos) {
      this(event, sinceNanos, sinceNanos);
    }
  }

  /** A question; answered on the loop's thread. */
  record Asked(Runnable answer, long sinceNanos) implements Waiting {}

  /**
   * An empty queue.
   *
   * @param broken hears of an event that must not be lost and was
   */
  public EventQueue(LongSupplier clock, Consumer<Throwable> broken) {
    this.clock = clock;
    this.broken = broken;
  }

  /**
   * Adds an event that must not be lost. Of configurations only the last one waits, in the place of
   * the first: however often they change, they never fill the queue.
   */
  public void post(Event event) {
    if (event instanceof Event.PlanChanged next
        && configured.getAndAccumulate(next, EventQueue::both) != null) {
      return;
    }
    var item = new Happened(event, clock.getAsLong());
    if (!queue.offer(item)) {
      broken.accept(
          new IllegalStateException("the queue is full and cannot take a " + kind(event)));
    } else if (event instanceof Event.StallChanged(Stall stall)) {
      withdraw(stalls.add(stall, item));
    } else if (event instanceof Event.ViewInstalled) {
      stalls.viewQueued();
    }
  }

  /** Removes the reports of an episode, unless the loop has begun with them. */
  @SuppressWarnings("ReferenceEquality") // a later item may be equal
  private void withdraw(List<Waiting> episode) {
    for (Waiting report : episode) {
      if (!queue.removeIf(item -> item == report)) {
        return;
      }
    }
  }

  /* An outsider repeats itself faster than a starved loop steps, and would delay the merge. */
  private boolean isWaiting(Event.OutsiderHeard heard) {
    boolean found = false;
    for (Waiting item : queue) {
      if (item instanceof Happened(Event.OutsiderHeard(var each), _, _)
          && each.member().equals(heard.outsider().member())) {
        found = each.equals(heard.outsider());
      } else if (item instanceof Happened(Event.ViewInstalled _, _, _)) {
        found = false;
      }
    }
    return found;
  }

  private static Event.PlanChanged both(
      Event.@Nullable PlanChanged waiting, Event.@Nullable PlanChanged next) {
    Event.PlanChanged later = Objects.requireNonNull(next);
    boolean asked = later.asked() || (waiting != null && waiting.asked());
    return later.withAsked(asked);
  }

  /** Adds an event that may be lost; says whether it was taken. */
  public boolean offer(Event event) {
    return (event instanceof Event.OutsiderHeard heard && !isBacklogged() && isWaiting(heard))
        || offer(new Happened(event, clock.getAsLong()), kind(event));
  }

  /** The same for a frame that the kernel received {@code ageNanos} ago. */
  public boolean offer(Event frame, long ageNanos) {
    long nowNanos = clock.getAsLong();
    return offer(new Happened(frame, nowNanos, nowNanos - ageNanos), kind(frame));
  }

  /** Adds a question; says whether it was taken. */
  public boolean ask(Runnable answer) {
    return offer(new Asked(answer, clock.getAsLong()), "Question");
  }

  private boolean offer(Waiting item, String kind) {
    if (queue.size() < CAPACITY / 2 && queue.offer(item)) {
      return true;
    }
    lost.computeIfAbsent(kind, _ -> new LongAdder()).increment();
    return false;
  }

  /** Takes the next item; null if none has come within {@code waitNanos}. */
  public @Nullable Waiting poll(long waitNanos) throws InterruptedException {
    Waiting next = queue.poll(waitNanos, TimeUnit.NANOSECONDS);
    if (next instanceof Happened(Event.PlanChanged first, long sinceNanos, _)) {
      Event.PlanChanged latest = configured.getAndSet(null);
      return new Happened(latest == null ? first : latest, sinceNanos);
    }
    return next;
  }

  /** Whether the queue has dropped events lately, or is about to. */
  boolean isBacklogged() {
    return queue.size() >= CAPACITY / 4;
  }

  /** How many items wait. */
  public int depth() {
    return queue.size();
  }

  /** How many items of which kind were lost. */
  public SortedMap<String, Long> lost() {
    SortedMap<String, Long> counts = new TreeMap<>();
    lost.forEach((kind, count) -> counts.put(kind, count.sum()));
    return Collections.unmodifiableSortedMap(counts);
  }

  /** The {@code kind} label of {@code starling_lost_total}: released, so not a class name. */
  private static String kind(Event event) {
    return switch (event) {
      case Event.OfFeature it -> it.kind();
      case Event.PlanChanged _ -> "PlanChanged";
      case Event.HealthChanged _ -> "HealthChanged";
      case Event.ChecksRan _ -> "ChecksRan";
      case Event.ServicesProbed _ -> "ServicesProbed";
      case Event.PeerProbed _ -> "PeerProbed";
      case Event.ProbesWanted _ -> "ProbesWanted";

      case Event.CommandsEnded _ -> "CommandsEnded";
      case Event.MissingNodesDismissed _ -> "MissingNodesDismissed";
      case Event.PrimaryReported _ -> "PrimaryReported";
      case Event.HostsProbed _ -> "HostsProbed";
      case Event.SessionsChanged _ -> "SessionsChanged";
      case Event.KernelReported _ -> "KernelReported";
      case Event.LinksListed _ -> "LinksListed";
      case Event.LinksConfigured _ -> "LinksConfigured";
      case Event.AddressesReserved _ -> "AddressesReserved";
      case Event.AddressesSet _ -> "AddressesHeld";
      case Event.AddressesRefused _ -> "AddressesRefused";
      case Event.SourceSeen _ -> "SourceSeen";
      case Event.ViewInstalled _ -> "ViewInstalled";
      case Event.Suspected _ -> "Suspected";
      case Event.Unsuspected _ -> "Unsuspected";
      case Event.MessageReceived _ -> "MessageReceived";
      case Event.Dropped _ -> "Dropped";
      case Event.OutsiderHeard _ -> "OutsiderHeard";
      case Event.LeaseChanged _ -> "PermitChanged";
      case Event.LinkSeen _ -> "LinkSeen";
      case Event.LinkAddressed _ -> "LinkAddressed";
      case Event.ReplyPathsChanged _ -> "ReplyPathsChanged";
      case Event.BondPortsChanged _ -> "BondPortsChanged";
      case Event.ProbeAnswered _ -> "ProbeAnswered";
      case Event.WitnessHeard _ -> "WitnessHeard";
      case Event.ForeignClaim _ -> "ForeignClaim";
      case Event.Announced _ -> "Announced";
      case Event.AnnouncementsDropped _ -> "AnnouncementsDropped";
      case Event.DrainRequested _ -> "DrainRequested";
      case Event.RestartConfigured _ -> "RestartConfigured";
      case Event.RestartRequested _ -> "RestartRequested";
      case Event.Restored _ -> "Restored";
      case Event.StallConfigured _ -> "StallConfigured";
      case Event.ShortTimersConfigured _ -> "ShortTimersConfigured";
      case Event.DampingConfigured _ -> "DampingConfigured";
      case Event.Paused _ -> "Paused";
      case Event.ServiceMoved _ -> "ServiceMoved";
      case Event.StallChanged _ -> "StallChanged";
      case Event.EchoUnanswered _ -> "EchoUnanswered";
      case Event.PortClosed _ -> "PortClosed";
      case Event.SignOfLife _ -> "SignOfLife";
      case Event.TimePassed _ -> "TimePassed";
    };
  }
}
