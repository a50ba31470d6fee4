package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Reports the replies to a link's own probes: a few for each probe, and all at a bounded rate. Any
 * thread may call {@link #expect}, and the capture thread reports.
 */
final class LinkProbeReplies {
  /** Only replies from this many most recently probed targets are reported. */
  static final int TARGETS_MAX = 32;

  /** Several times the rate at which a link is probed. */
  private static final int REPLIES_PER_SECOND = 200;

  /**
   * Several cards may answer one probe. With short timers a peer's host also answers hundreds of
   * other probes each second, which would wake the event loop and use up the rate.
   */
  static final int REPLIES_PER_PROBE = 8;

  private static final long SURVEY_NANOS = 1_000_000_000L;

  /** A probed neighbour, and how many more of its replies are reported. */
  private record Target(InetAddress address, AtomicInteger awaited) {}

  private record Targets(List<Target> all, AddressIndex index) {
    Targets(SequencedMap<InetAddress, Target> targets) {
      this(
          List.copyOf(targets.values()),
          new AddressIndex(targets.keySet().toArray(InetAddress[]::new)));
    }
  }

  private final Radar radar;
  private final LongSupplier clock;
  private final TokenBucket limit = new TokenBucket(REPLIES_PER_SECOND, TARGETS_MAX);
  private final TokenBucket surveyLimit = new TokenBucket(REPLIES_PER_SECOND, REPLIES_PER_SECOND);
  private final SequencedMap<InetAddress, Target> latest = new LinkedHashMap<>();
  private volatile Targets targets = new Targets(latest);
  private volatile boolean surveying;
  private volatile long surveyNanos;

  LinkProbeReplies(Radar radar, LongSupplier clock) {
    this.radar = radar;
    this.clock = clock;
  }

  synchronized void expect(InetAddress address) {
    Target known = latest.get(address);
    Target target = known == null ? new Target(address, new AtomicInteger()) : known;
    target.awaited.set(REPLIES_PER_PROBE);
    latest.putLast(address, target);
    if (known == null) {
      if (latest.size() > TARGETS_MAX) {
        latest.pollFirstEntry();
      }
      targets = new Targets(latest);
    }
  }

  void surveying(boolean begins) {
    if (begins) {
      surveyNanos = clock.getAsLong();
    }
    surveying = begins;
  }

  boolean isSurveying(long nowNanos) {
    return surveying && nowNanos - surveyNanos < SURVEY_NANOS;
  }

  void surveyAnswered(InetAddress ip, long mac, long nowNanos) {
    if (surveyLimit.take(nowNanos)) {
      radar.probeAnswered(ip, new MacAddress(mac));
    }
  }

  void arpReply(int senderIp, long mac) {
    Targets now = targets;
    report(now, now.index.find(senderIp), mac);
  }

  void advertisement(long targetHigh, long targetLow, long mac) {
    Targets now = targets;
    report(now, now.index.find(targetHigh, targetLow), mac);
  }

  private void report(Targets now, int number, long mac) {
    Target target = number == AddressIndex.ABSENT ? null : now.all.get(number);
    if (target != null
        && target.awaited.get() > 0
        && MacAddress.isUnicast(mac)
        && limit.take(clock.getAsLong())) {
      target.awaited.decrementAndGet();
      radar.probeAnswered(target.address, new MacAddress(mac));
    }
  }
}
