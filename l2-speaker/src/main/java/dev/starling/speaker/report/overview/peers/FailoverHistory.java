package dev.starling.speaker.report.overview.peers;

import dev.starling.core.FlightRecord;
import dev.starling.core.Note;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.speaker.serve.log.FlightStory;
import dev.starling.status.cluster.Failover;
import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The recent failovers of the whole cluster. The node that takes over sends its record to all
 * members, and a member that joins gets the history, so a record outlives the speaker that made it.
 * Records carry ages, not times, so clocks need not agree. Pure, and for one thread.
 */
final class FailoverHistory {
  static final int KEPT = 200;

  /** Keeps these messages out of the failover that they describe. */
  static final long SHARE_NANOS = 200_000_000L;

  /** After a view, by when the members have declared their capabilities. */
  static final long GREET_NANOS = 2_000_000_000L;

  private static final int PER_MESSAGE = 20;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long AGE_MAX_MILLIS = Duration.ofDays(3_650).toMillis();

  private record Entry(String id, long startNanos, Failover.Course course) {
    Failover at(long nowNanos) {
      return new Failover(id, course, (nowNanos - startNanos) / NANOS_PER_MILLI);
    }
  }

  /** The text of a message. */
  record Batch(List<Failover> failovers) {}

  private final MemberId self;
  private final String node;
  private final Outbox outbox;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Supplier<Entry>> unshared = new ArrayList<>();
  private final Set<MemberId> greeted = new HashSet<>();
  private long shareNanos = Instants.NEVER;
  private long greetNanos = Instants.NEVER;
  private long count;
  private boolean established;

  FailoverHistory(MemberId self, String node, Outbox outbox) {
    this.self = self;
    this.node = node;
    this.outbox = outbox;
  }

  /** This node has taken IPs over. The work waits, since the first clients are arriving now. */
  void tookOver(FlightRecord flight, long nowNanos) {
    if (!flight.from().isEmpty()) {
      share(() -> entryOf(flight, nowNanos), nowNanos);
    }
  }

  /** This node has failed a check, and no other takes its IPs. The record has no new owner. */
  void failedInPlace(Note.FailedInPlace failed, long nowNanos) {
    String cause = FlightRecord.Cause.UNHEALTHY.name();
    var course =
        new Failover.Course(cause, node, "", "", List.of(), 0, failed.services(), null, List.of());
    share(() -> new Entry(self + "-" + ++count, nowNanos, course), nowNanos);
  }

  private void share(Supplier<Entry> entry, long nowNanos) {
    if (unshared.size() < KEPT) {
      unshared.add(entry);
      shareNanos = Instants.earlier(shareNanos, nowNanos + SHARE_NANOS);
    }
  }

  private Entry entryOf(FlightRecord flight, long nowNanos) {
    FlightStory story = FlightStory.of(flight);
    var course =
        new Failover.Course(
            flight.cause().name(),
            flight.from(),
            flight.to(),
            flight.epoch(),
            flight.ips(),
            flight.ipCount(),
            flight.services(),
            story.totalMillis().isEmpty() ? null : story.totalMillis().getAsDouble(),
            story.phases().stream()
                .map(phase -> new NodeStatus.Phase(phase.key(), phase.millis()))
                .toList());
    return new Entry(
        self + "-" + ++count, story.phases().isEmpty() ? nowNanos : story.startNanos(), course);
  }

  void viewInstalled(List<MemberId> members, long nowNanos) {
    greeted.retainAll(members);
    greetNanos = nowNanos + GREET_NANOS;
  }

  void received(OverviewMessage message, long nowNanos) {
    Batch batch = message.read(Batch.class);
    for (Failover each : batch == null ? List.<Failover>of() : batch.failovers()) {
      long ageMillis = Math.clamp(each.agoMillis(), 0, AGE_MAX_MILLIS);
      keep(new Entry(each.id(), nowNanos - ageMillis * NANOS_PER_MILLI, each.course()));
    }
  }

  private void keep(Entry entry) {
    if (entries.stream().noneMatch(each -> each.id().equals(entry.id()))) {
      int index = 0;
      while (index < entries.size() && entries.get(index).startNanos() - entry.startNanos() > 0) {
        index++;
      }
      entries.add(index, entry);
      if (entries.size() > KEPT) {
        entries.removeLast();
      }
    }
  }

  long deadlineNanos() {
    return Instants.earlier(shareNanos, greetNanos);
  }

  /** Sends what is due. {@code members} exchange reports; they include this one, oldest first. */
  void tick(List<MemberId> members, long nowNanos) {
    List<MemberId> peers = members.stream().filter(each -> !each.equals(self)).toList();
    if (Instants.hasCome(shareNanos, nowNanos)) {
      List<Entry> own = unshared.stream().map(Supplier::get).toList();
      own.forEach(this::keep);
      send(peers, own, nowNanos);
      unshared.clear();
      shareNanos = Instants.NEVER;
    }
    if (Instants.hasCome(greetNanos, nowNanos)) {
      // One sender for each group that existed before, so both sides of a merge are heard.
      // A speaker that has just joined would only repeat what it was sent.
      boolean senior =
          members.stream().takeWhile(each -> !each.equals(self)).noneMatch(greeted::contains);
      if (senior && established) {
        send(peers.stream().filter(each -> !greeted.contains(each)).toList(), entries, nowNanos);
      }
      greeted.addAll(peers);
      established = true;
      greetNanos = Instants.NEVER;
    }
  }

  private void send(List<MemberId> recipients, List<Entry> records, long nowNanos) {
    for (int from = 0; from < records.size() && !recipients.isEmpty(); from += PER_MESSAGE) {
      List<Failover> part =
          records.stream().skip(from).limit(PER_MESSAGE).map(each -> each.at(nowNanos)).toList();
      var message = new OverviewMessage(OverviewMessage.FAILOVERS, 0, Json.text(new Batch(part)));
      recipients.forEach(each -> outbox.add(each, message));
    }
  }

  /** Returns the records, newest first. */
  List<Failover> at(long nowNanos) {
    return entries.stream().map(each -> each.at(nowNanos)).toList();
  }
}
