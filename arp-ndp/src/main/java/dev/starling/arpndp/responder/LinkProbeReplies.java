package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongSupplier;

/**
 * Reports the replies to a link's own probes. Each reply is reported, since each is awaited, but at
 * a bounded rate. Any thread may call {@link #expect}, and the capture thread reports.
 */
final class LinkProbeReplies {
  /** Only replies from this many most recently probed targets are reported. */
  static final int TARGETS_MAX = 32;

  /** Several times the rate at which a link is probed. */
  private static final int REPLIES_PER_SECOND = 200;

  private static final long SURVEY_NANOS = 1_000_000_000L;

  private record Targets(List<InetAddress> addresses, AddressIndex index) {
    Targets(Collection<InetAddress> addresses) {
      this(List.copyOf(addresses), new AddressIndex(addresses.toArray(InetAddress[]::new)));
    }
  }

  private final Radar radar;
  private final LongSupplier clock;
  private final TokenBucket limit = new TokenBucket(REPLIES_PER_SECOND, TARGETS_MAX);
  private final TokenBucket surveyLimit = new TokenBucket(REPLIES_PER_SECOND, REPLIES_PER_SECOND);
  private final SequencedSet<InetAddress> latest = new LinkedHashSet<>();
  private volatile Targets targets = new Targets(latest);
  private volatile boolean surveying;
  private volatile long surveyNanos;

  LinkProbeReplies(Radar radar, LongSupplier clock) {
    this.radar = radar;
    this.clock = clock;
  }

  synchronized void expect(InetAddress target) {
    boolean known = latest.contains(target);
    latest.addLast(target);
    if (!known) {
      if (latest.size() > TARGETS_MAX) {
        latest.removeFirst();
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
    if (number != AddressIndex.ABSENT
        && MacAddress.isUnicast(mac)
        && limit.take(clock.getAsLong())) {
      radar.probeAnswered(now.addresses.get(number), new MacAddress(mac));
    }
  }
}
