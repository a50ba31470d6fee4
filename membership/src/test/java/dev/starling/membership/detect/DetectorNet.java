package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import dev.starling.membership.QuorumDemand;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongUnaryOperator;

/** Detectors in one view, on a network and a clock that a seed drives. */
final class DetectorNet {
  private static final long US = 1_000;

  /** One suspicion as it was raised. */
  record Suspicion(
      MemberId by,
      MemberId of,
      long nanos,
      boolean leaseHeld,
      boolean byFaultless,
      boolean silent) {}

  private record Event(long nanos, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return nanos != other.nanos
          ? Long.compare(nanos, other.nanos)
          : Long.compare(order, other.order);
    }
  }

  private record Waiting(MemberId from, Signal signal, long arrivedNanos) {}

  private record Timer(MemberId member, long nanos) {}

  final List<MemberId> members = new ArrayList<>();
  final List<Suspicion> suspicions = new ArrayList<>();
  final List<MemberId> knocks = new ArrayList<>();
  final SortedMap<MemberId, Long> pausedUntilNanos = new TreeMap<>();
  final SortedMap<MemberId, Long> faultyUntilNanos = new TreeMap<>();

  /** How long each of these takes to read one signal. The next ones wait in its socket. */
  final SortedMap<MemberId, Long> readingNanos = new TreeMap<>();

  BiPredicate<MemberId, MemberId> passes = (from, to) -> true;

  /** Whether a host probe to the second member is answered, where frames pass. */
  BiPredicate<MemberId, MemberId> echoes = (from, to) -> true;

  /** Whether the second member's kernel answers ARP requests of the first. */
  BiPredicate<MemberId, MemberId> answersArp = (from, to) -> false;

  /** The last phase of each observer's silent subjects. */
  final Map<List<MemberId>, Stall.Phase> phases = new HashMap<>();

  /** Sees each signal that is sent, and its receiver. */
  BiConsumer<MemberId, Signal> tap = (to, signal) -> {};

  /** Whether simultaneous timers run in the members' order, and not in the order they were set. */
  boolean ordersTimers;

  /** The members that read routine heartbeats in batches. */
  final Set<MemberId> batching = new HashSet<>();

  /** The members whose socket of routine heartbeats is full of junk. */
  final Set<MemberId> flooded = new HashSet<>();

  /** Added to each timestamp of an arrival. */
  long stampErrorNanos;

  /** The signals that have woken their receiver. */
  long wakeUps;

  boolean cancelsIdleChecks;
  long ticks;
  double loss;
  long delayMaxNanos = 300 * US;
  long nowNanos;
  long sent;

  /** How often a signal made a permit that was held end sooner. */
  long leasesCutShort;

  private final SortedMap<MemberId, Detector> detectors = new TreeMap<>();
  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private final Set<Timer> timers = new HashSet<>();
  private final SortedMap<MemberId, Long> readUntilNanos = new TreeMap<>();
  private final SortedMap<MemberId, List<Long>> hostReplies = new TreeMap<>();
  private final Map<MemberId, List<Waiting>> batches = new HashMap<>();
  private final SplittableRandom random;
  private long orders;

  DetectorNet(int size, long seed) {
    this(size, seed, LongUnaryOperator.identity());
  }

  /** Returns a net whose members support quorum leases. */
  static DetectorNet relaying(int size, long seed) {
    return new DetectorNet(size, seed, drawn -> Observers.incarnation(drawn, true));
  }

  private DetectorNet(int size, long seed, LongUnaryOperator incarnation) {
    random = new SplittableRandom(seed);
    nowNanos = random.nextLong();
    for (int i = 0; i < size; i++) {
      members.add(MemberId.of("n" + (i + 1), incarnation.applyAsLong(random.nextLong())));
    }
    for (MemberId member : members) {
      var detector = new Detector(member, DetectorSettings.standard());
      detectors.put(member, detector);
      // A third of the seeds mixes old and new speakers.
      if (seed % 3 != 0 || member.node() % 2 == 0) {
        batching.add(member);
      }
      run(member, detector.viewInstalled(members, 0, /* merge= */ true, nowNanos));
      detector.viewTaken(members, nowNanos);
      schedule(member);
    }
  }

  MemberId member(int index) {
    return members.get(index);
  }

  /** Whether {@code member} itself was neither cut off nor paused for long enough to have known. */
  boolean isFaultless(MemberId member) {
    Long until = faultyUntilNanos.get(member);
    return until == null || nowNanos - until > 700 * 1000 * US;
  }

  private Detector of(MemberId member) {
    return Objects.requireNonNull(detectors.get(member));
  }

  boolean leaseHeld(MemberId member) {
    long until = of(member).leaseUntilNanos();
    return until == Long.MAX_VALUE || until - nowNanos > 0;
  }

  void demandQuorum(MemberId member, QuorumDemand demand) {
    of(member).demandQuorum(demand, nowNanos);
  }

  void stallPolicy(StallPolicy policy) {
    members.forEach(member -> of(member).stallPolicy(policy, nowNanos));
    members.forEach(this::schedule);
  }

  void judge(MemberId by, MemberId of, Stall.Finding finding) {
    of(by).judgeStall(of, finding, nowNanos);
    schedule(by);
  }

  void announcePause(MemberId member, boolean ahead) {
    of(member).announcePause(ahead);
  }

  boolean isStrained(MemberId member) {
    return of(member).isStrained();
  }

  void at(long delayNanos, Runnable action) {
    queue.add(new Event(nowNanos + delayNanos, orders++, action));
  }

  /** A kernel tells {@code observer} that nobody listens at {@code subject}. */
  void hint(int observer, int subject) {
    MemberId member = member(observer);
    readBatch(member);
    run(member, of(member).portUnreachable(member(subject), nowNanos));
    schedule(member);
  }

  /** {@code reached} install {@code view}, as their membership protocol would have them. */
  void install(List<MemberId> reached, List<MemberId> view) {
    for (MemberId member : reached) {
      readBatch(member);
      run(member, of(member).viewInstalled(view, 0, /* merge= */ true, nowNanos));
      of(member).viewTaken(view, nowNanos);
      schedule(member);
    }
  }

  void runForMillis(long millis) {
    long endNanos = nowNanos + millis * 1000 * US;
    while (!queue.isEmpty() && queue.peek().nanos() - endNanos <= 0) {
      Event event = queue.remove();
      nowNanos = event.nanos();
      event.action().run();
    }
    nowNanos = endNanos;
  }

  /* The real adapter has one timer, set anew after each call; here each deadline gets one. */
  private void schedule(MemberId member) {
    long deadline = of(member).nextDeadlineNanos();
    var timer = new Timer(member, deadline);
    if (deadline == Long.MAX_VALUE || !timers.add(timer)) {
      return;
    }
    Runnable action =
        () -> {
          timers.remove(timer);
          if (deadline != of(member).nextDeadlineNanos()) {
            return;
          }
          whenAwake(
              member,
              () -> {
                ticks++;
                readBatch(member);
                run(member, of(member).tick(nowNanos));
                readHostReplies(member);
                schedule(member);
              });
        };
    long order = ordersTimers ? members.indexOf(member) - members.size() : orders++;
    queue.add(new Event(nowNanos + Math.max(0, deadline - nowNanos), order, action));
  }

  private void readHostReplies(MemberId member) {
    if (of(member).awaitsHostReplies()) {
      repliesTo(member).forEach(number -> of(member).hostReplied(number, nowNanos));
      repliesTo(member).clear();
    }
  }

  private List<Long> repliesTo(MemberId member) {
    return hostReplies.computeIfAbsent(member, _ -> new ArrayList<>());
  }

  /* A kernel replies and receives while its speaker is paused. */
  private void probeHost(MemberId from, MemberId to, long number) {
    if (echoes.test(from, to)) {
      carry(from, to, () -> carry(to, from, () -> repliesTo(from).add(number)));
    }
  }

  private void whenAwake(MemberId member, Runnable action) {
    Long until = pausedUntilNanos.get(member);
    if (until != null && until - nowNanos > 0) {
      at(until - nowNanos, () -> whenAwake(member, action));
    } else {
      action.run();
    }
  }

  private void run(MemberId by, List<DetectorEffect> effects) {
    for (DetectorEffect effect : effects) {
      switch (effect) {
        case DetectorEffect.Send(MemberId to, Signal signal) -> send(by, to, signal);
        case DetectorEffect.SendRoutine(MemberId to, Signal signal) -> sendRoutine(by, to, signal);
        case DetectorEffect.Suspect(MemberId of, _, boolean silent, _) ->
            suspicions.add(new Suspicion(by, of, nowNanos, leaseHeld(of), isFaultless(by), silent));
        case DetectorEffect.Unsuspect _,
            DetectorEffect.Dropped _,
            DetectorEffect.EchoUnanswered _ -> {}
        case DetectorEffect.Knock knock -> knocks.add(knock.member());
        case DetectorEffect.StallChanged(Stall stall) -> {
          phases.put(List.of(by, stall.member()), stall.phase());
          if (stall.phase() == Stall.Phase.LATE) {
            at(1000 * US, () -> probeLink(by, stall.member()));
          }
        }
        case DetectorEffect.ProbeHost(MemberId to, long number) -> probeHost(by, to, number);
      }
    }
  }

  /* What the speaker does while a peer is silent. */
  private void probeLink(MemberId from, MemberId to) {
    Stall.Phase phase = phases.get(List.of(from, to));
    if (phase == Stall.Phase.LATE || phase == Stall.Phase.STALLED) {
      judge(
          from,
          to,
          answersArp.test(from, to) ? Stall.Finding.HOST_ANSWERS : Stall.Finding.LINKS_SILENT);
      at(20_000 * US, () -> probeLink(from, to));
    }
  }

  private void send(MemberId from, MemberId to, Signal signal) {
    sent++;
    tap.accept(to, signal);
    carry(from, to, () -> whenAwake(to, () -> enqueue(from, to, signal)));
  }

  private void sendRoutine(MemberId from, MemberId to, Signal signal) {
    sent++;
    tap.accept(to, signal);
    if (!flooded.contains(to)) {
      carry(
          from,
          to,
          () ->
              batches
                  .computeIfAbsent(to, _ -> new ArrayList<>())
                  .add(new Waiting(from, signal, nowNanos + stampErrorNanos)));
    }
  }

  private void readBatch(MemberId member) {
    for (Waiting it : Objects.requireNonNullElse(batches.remove(member), List.<Waiting>of())) {
      run(member, of(member).receivedRoutine(it.from, it.signal, it.arrivedNanos, nowNanos));
    }
  }

  private void carry(MemberId from, MemberId to, Runnable arrival) {
    if (passes.test(from, to) && random.nextDouble() >= loss) {
      at(random.nextLong(50 * US, delayMaxNanos + 51 * US), arrival);
    }
  }

  /** How long {@code member} takes to read all that waits in its socket. */
  long backlogNanos(MemberId member) {
    return Math.max(0, readUntilNanos.getOrDefault(member, nowNanos) - nowNanos);
  }

  long delayNanos(MemberId member) {
    return of(member).delayNanos();
  }

  private void enqueue(MemberId from, MemberId to, Signal signal) {
    long waitNanos = backlogNanos(to) + readingNanos.getOrDefault(to, 0L);
    if (waitNanos == 0) {
      receive(from, to, signal);
    } else {
      readUntilNanos.put(to, nowNanos + waitNanos);
      at(waitNanos, () -> receive(from, to, signal));
    }
  }

  private void receive(MemberId from, MemberId to, Signal signal) {
    long beforeNanos = of(to).leaseUntilNanos();
    boolean wasHeld = leaseHeld(to);
    wakeUps++;
    readBatch(to);
    Signal inner = signal instanceof Signal.Relay relay ? relay.heartbeat() : signal;
    if (inner instanceof Signal.Probe && batching.contains(from) && batching.contains(to)) {
      of(to).batchWith(from, nowNanos);
    }
    run(to, of(to).received(from, signal, nowNanos));
    if (cancelsIdleChecks) {
      of(to).cancelIdleCheck();
    }
    if (wasHeld && of(to).leaseUntilNanos() - beforeNanos < 0) {
      leasesCutShort++;
    }
    schedule(to);
  }
}
