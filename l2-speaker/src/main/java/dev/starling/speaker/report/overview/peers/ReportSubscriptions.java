package dev.starling.speaker.report.overview.peers;

import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.PeerReport;
import dev.starling.status.json.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Decides when reports flow. A speaker subscribes to its peers only while a client asks it, and a
 * subscription expires, so a cluster at rest sends nothing. Pure, and for one thread.
 */
final class ReportSubscriptions {
  /** How often a watched speaker looks for a change. */
  static final long TICK_NANOS = 250_000_000L;

  static final long RENEW_NANOS = 2_000_000_000L;

  /** A client's interest, a subscription and a report all end after this time. */
  static final long EXPIRY_NANOS = 6_000_000_000L;

  /** Half of a longer round trip would be too large an error for the clock. */
  private static final long ROUND_TRIP_MAX_NANOS = 500_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final int WATCHERS_MAX = 1_024;

  private final PacedOutbox outbox;
  private final Map<MemberId, Long> watchersUntil = new TreeMap<>();
  private final Map<MemberId, Long> unanswered = new TreeMap<>();
  private final Map<MemberId, Long> renewedNanos = new TreeMap<>();
  private final Map<MemberId, PeerReport> reports = new TreeMap<>();
  private long wantedUntil = Instants.NEVER;
  private long tickNanos = Instants.NEVER;
  private String lastReport = "";
  private long sequence;

  ReportSubscriptions(PacedOutbox outbox) {
    this.outbox = outbox;
  }

  /** A client asks for the reports. */
  void want(long nowNanos) {
    boolean first = !isWanted();
    wantedUntil = nowNanos + EXPIRY_NANOS;
    tickNanos = first ? nowNanos : tickNanos;
  }

  boolean isWanted() {
    return wantedUntil != Instants.NEVER;
  }

  void watchedBy(MemberId member, long number, long nowNanos) {
    if (watchersUntil.size() < WATCHERS_MAX || watchersUntil.containsKey(member)) {
      watchersUntil.put(member, nowNanos + EXPIRY_NANOS);
      unanswered.put(member, number);
      tickNanos = nowNanos;
    }
  }

  void reported(MemberId member, OverviewMessage message, long nowNanos, long wallMillis) {
    NodeReport.Stamped sent =
        renewedNanos.containsKey(member) ? message.read(NodeReport.Stamped.class) : null;
    PeerReport last = reports.get(member);
    // The group delivers in any order.
    if (sent == null || (last != null && last.sent().sequence() > sent.sequence())) {
      return;
    }
    Long offset = last == null ? null : last.clockOffsetMillis();
    long roundTrip = nowNanos - message.number();
    if (message.number() != 0 && roundTrip >= 0 && roundTrip <= ROUND_TRIP_MAX_NANOS) {
      offset = sent.timeMillis() - wallMillis + roundTrip / 2 / NANOS_PER_MILLI;
    }
    reports.put(member, new PeerReport(sent, nowNanos, offset));
  }

  /** Returns when {@link #tick} is due. */
  long deadlineNanos() {
    return tickNanos;
  }

  /**
   * Renews this speaker's subscriptions, and serves those of others.
   *
   * @param peers the other members that exchange reports
   * @param own this speaker's report, without running times; not asked for unless it is watched
   */
  void tick(List<MemberId> peers, Supplier<NodeReport> own, long nowNanos, long wallMillis) {
    if (Instants.hasCome(wantedUntil, nowNanos)) {
      wantedUntil = Instants.NEVER;
    }
    List<MemberId> watched = isWanted() ? peers : List.of();
    renewedNanos.keySet().retainAll(watched);
    reports.keySet().retainAll(watched);
    for (MemberId peer : watched) {
      Long last = renewedNanos.get(peer);
      if (last == null || nowNanos - last >= RENEW_NANOS) {
        renewedNanos.put(peer, nowNanos);
        outbox.add(peer, new OverviewMessage(OverviewMessage.WATCH, nowNanos, ""));
      }
    }
    watchersUntil
        .entrySet()
        .removeIf(
            each -> !peers.contains(each.getKey()) || Instants.hasCome(each.getValue(), nowNanos));
    if (!watchersUntil.isEmpty()) {
      publish(own.get(), wallMillis);
    }
    unanswered.clear();
    tickNanos = isWanted() || !watchersUntil.isEmpty() ? nowNanos + TICK_NANOS : Instants.NEVER;
  }

  private void publish(NodeReport report, long wallMillis) {
    String content = Json.text(report);
    boolean changed = !content.equals(lastReport);
    lastReport = content;
    if (!changed && unanswered.isEmpty()) {
      return;
    }
    String text = Json.text(new NodeReport.Stamped(report, ++sequence, wallMillis));
    for (MemberId watcher : watchersUntil.keySet()) {
      if (changed || unanswered.containsKey(watcher)) {
        outbox.add(
            watcher,
            new OverviewMessage(
                OverviewMessage.REPORT, unanswered.getOrDefault(watcher, 0L), text));
      }
    }
  }

  /** Drops the expired reports here, because no tick runs while the event loop is late. */
  Map<MemberId, PeerReport> reports(long nowNanos) {
    reports.values().removeIf(report -> nowNanos - report.receivedNanos() > EXPIRY_NANOS);
    return Map.copyOf(reports);
  }
}
