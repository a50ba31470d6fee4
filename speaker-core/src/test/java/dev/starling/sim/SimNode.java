package dev.starling.sim;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.PeerMessage;
import dev.starling.core.Speaker;
import dev.starling.core.step.wire.Protocol;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import dev.starling.membership.View;
import dev.starling.membership.detect.Detector;
import dev.starling.membership.detect.DetectorSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One life of one speaker on one node: what its process holds. */
final class SimNode {
  /** The one link that every simulated node has. */
  static final String LINK = "eth0";

  final int index;
  final String name;
  final MemberId id;
  final Detector detector;
  final List<SimDetectors.Waiting> batch = new ArrayList<>();
  final Speaker speaker;
  final long startedNanos;
  private final EffectLog log;
  private final @Nullable FullStepTwin twin;

  /** The last message to each other member arrives no earlier than those before it. */
  final SortedMap<MemberId, Long> lastArrivalNanos = new TreeMap<>();

  /** What the radar has told last of each IP. */
  final SortedMap<ServiceIp, Told> told = new TreeMap<>();

  /** When each other node sent the last hello that came here. */
  final SortedMap<MemberId, Long> greetedNanos = new TreeMap<>();

  /** When a hello of each was answered last. */
  final SortedMap<MemberId, Long> repliedNanos = new TreeMap<>();

  /** The IPs that its link is configured for. */
  final SortedSet<ServiceIp> configured = new TreeSet<>();

  /** The IPs for which it leaves the probes of peers unanswered. */
  SortedSet<ServiceIp> deferred = new TreeSet<>();

  /** The IPs that it answers for in the name of another host. */
  Map<ServiceIp, MacAddress> proxied = Map.of();

  final SortedSet<MemberId> suspected = new TreeSet<>();
  private SortedMap<String, SortedSet<ServiceIp>> answers = new TreeMap<>();
  private SortedSet<ServiceIp> published = Collections.emptySortedSet();
  @Nullable View view;

  /** The view that the speaker has handled; the detector gets a view first. */
  @Nullable View speakersView;

  private final Deque<Long> offerEndsNanos = new ArrayDeque<>();

  /** The protocol that its descriptions declare. */
  Protocol protocol = Protocol.CURRENT;

  boolean alive = true;
  boolean linkUp;
  boolean draining;

  /** Until when it may answer beside whoever takes over. */
  long drainUntilNanos;

  boolean leaseHeld = true;
  boolean everComplete;
  long endedNanos;
  long pausedUntilNanos;

  /** Until when the messages of peers wait for its loop. */
  long deafUntilNanos;

  long mergeQuietUntilNanos;
  long majorityNanos;
  long speakerWakeNanos;
  long detectorWakeNanos;

  SimNode(int index, MemberId id, Timing timing, long seed, long nowNanos) {
    this.index = index;
    this.id = id;
    name = nameOf(index);
    detector = new Detector(id, timing.detector());
    var patience = new Speaker.Patience(timing.settleNanos(), timing.leaseNanos());
    var observers = new Observers(timing.detector().observers());
    Supplier<Speaker> start = () -> new Speaker(id, name, patience, observers, seed, nowNanos);
    speaker = start.get();
    twin = FullStepTwin.isWanted(seed) ? new FullStepTwin(start.get()) : null;
    log = new EffectLog(name, seed);
    startedNanos = nowNanos;
    endedNanos = nowNanos;
    drainUntilNanos = nowNanos;
    pausedUntilNanos = nowNanos;
    deafUntilNanos = nowNanos;
    mergeQuietUntilNanos = nowNanos;
    majorityNanos = nowNanos;
    speakerWakeNanos = nowNanos;
    detectorWakeNanos = nowNanos;
  }

  /** What differs from the product's defaults only to break it on purpose. */
  record Timing(DetectorSettings detector, long settleNanos, long leaseNanos) {
    static Timing standard() {
      return of(DetectorSettings.standard());
    }

    static Timing of(DetectorSettings detector) {
      return new Timing(detector, 1_000_000_000L, detector.timeoutNanos());
    }

    Timing withSettle(long nanos) {
      return new Timing(detector, nanos, leaseNanos);
    }

    Timing withLease(long nanos) {
      return new Timing(detector, settleNanos, nanos);
    }

    /** The same with another number of observers. */
    static Timing watchedBy(int observers) {
      DetectorSettings detector =
          DetectorSettings.of(Duration.ofMillis(50), Duration.ofMillis(200), observers);
      return of(detector);
    }
  }

  /** That a node claims an IP, and until when that is not told again. */
  record Told(int claimant, long quietUntilNanos) {}

  static String nameOf(int index) {
    return "n" + (index + 1);
  }

  List<Effect> step(Event event, long nowNanos) {
    return step(event, nowNanos, nowNanos);
  }

  List<Effect> step(Event event, long arrivedNanos, long nowNanos) {
    List<Effect> effects = speaker.step(event, arrivedNanos, nowNanos);
    log.add(speaker, event, nowNanos, effects);
    if (twin != null) {
      twin.follow(speaker, event, arrivedNanos, nowNanos, effects);
    }
    return effects;
  }

  /** Tells the speaker, and its twin, something that is no event. */
  void tell(Consumer<Speaker> news) {
    news.accept(speaker);
    if (twin != null) {
      news.accept(twin.speaker);
    }
  }

  boolean defer(Event event, long arrivedNanos, long nowNanos) {
    if (twin != null) {
      twin.speaker.defer(event, arrivedNanos, nowNanos);
    }
    return speaker.defer(event, arrivedNanos, nowNanos);
  }

  /** A view is on its way to this node, for which it waits until then at most. */
  void awaitsView(long untilNanos) {
    offerEndsNanos.addLast(untilNanos);
  }

  /** The newest wait ends, so that a view that arrives prolongs no wait for one that is lost. */
  void gotView() {
    offerEndsNanos.pollLast();
  }

  boolean isAwaitingView(long nowNanos) {
    offerEndsNanos.removeIf(end -> end - nowNanos <= 0);
    return !offerEndsNanos.isEmpty();
  }

  boolean isAwake(long nowNanos) {
    return alive && pausedUntilNanos - nowNanos <= 0;
  }

  /** What the capture thread would read: whether a frame would be answered at this moment. */
  boolean hasLease(long nowNanos) {
    long until = detector.leaseUntilNanos();
    return until == Long.MAX_VALUE || until - nowNanos > 0;
  }

  /** Sets the IPs that this node answers for on each link. */
  void publish(SortedMap<String, SortedSet<ServiceIp>> next) {
    answers = next;
    published = next.getOrDefault(LINK, Collections.emptySortedSet());
  }

  SortedMap<String, SortedSet<ServiceIp>> publishedByLink() {
    return answers;
  }

  SortedSet<ServiceIp> published() {
    return published;
  }

  /** The MAC address that it gives a client in another host's name, or null. */
  @Nullable MacAddress holds(ServiceIp ip, long nowNanos) {
    return isAwake(nowNanos) && hasLease(nowNanos) ? proxied.get(ip) : null;
  }

  boolean answers(ServiceIp ip, long nowNanos) {
    return isAwake(nowNanos) && published().contains(ip) && hasLease(nowNanos);
  }

  /** Returns the message with {@link #protocol} in this speaker's own description. */
  PeerMessage declared(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Described said -> declared(said);
      case PeerMessage.Extended(var said, var fields) ->
          new PeerMessage.Extended(declared(said), fields);
      case PeerMessage.Relayed relayed when relayed.origin().equals(id) ->
          new PeerMessage.Relayed(id, relayed.destination(), declared(relayed.message()));
      default -> message;
    };
  }

  private PeerMessage.Described declared(PeerMessage.Described said) {
    return new PeerMessage.Described(
        said.sequence(),
        said.view(),
        said.description(),
        said.established(),
        said.macs(),
        protocol.bits());
  }
}
