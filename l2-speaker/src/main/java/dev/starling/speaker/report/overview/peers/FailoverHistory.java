package dev.starling.speaker.report.overview.peers;

import dev.starling.core.FlightRecord;
import dev.starling.core.Note;
import dev.starling.core.json.JsonField;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.serve.log.FlightStory;
import dev.starling.status.cluster.Failover;
import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The recent failovers of the whole cluster. Pure, and for one thread.
 *
 * <p>The node that takes over sends its record to all members. Any message may be lost, and a
 * member that joins or merges has missed records. So after each change every member compares its
 * {@link Index} with that of the oldest member, and each sends what the other lacks, until they
 * agree. Records carry ages, not times, so clocks need not agree.
 */
final class FailoverHistory {
  static final int KEPT = 200;

  /** Keeps these messages out of the failover that they describe. */
  static final long SHARE_NANOS = 200_000_000L;

  /** The time from a change to the first comparison, and between two comparisons. */
  static final long COMPARE_NANOS = 2_000_000_000L;

  /** The comparisons end after this many, because a member may never reply. */
  private static final int ROUNDS_MAX = 30;

  /** A batch ends at this length, which leaves room for its last record in one message. */
  private static final int BATCH_CHARS = 16_000;

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long AGE_MAX_MILLIS = Duration.ofDays(3_650).toMillis();

  private static final class Entry {
    final String id;
    final Failover.Course course;
    long startNanos;
    String outOfContact = "";

    Entry(String id, long startNanos, Failover.Course course) {
      this.id = id;
      this.startNanos = startNanos;
      this.course = course;
    }

    Failover at(long nowNanos) {
      return new Failover(id, course, (nowNanos - startNanos) / NANOS_PER_MILLI, outOfContact);
    }
  }

  /** The text of a message with records. */
  record Batch(List<Failover> failovers) {}

  /** The records that a member has. It asks for the receiver's index unless it is a reply. */
  record Index(List<Known> records, boolean reply) {}

  /** A record's id, and the parts of it that can be corrected. */
  record Known(String id, long agoMillis, @JsonField.OmitEmpty String outOfContact) {}

  private final MemberId self;
  private final String node;
  private final PacedOutbox outbox;
  private final RecentViews views = new RecentViews();
  private final List<Entry> entries = new ArrayList<>();
  private final List<Supplier<Entry>> unshared = new ArrayList<>();

  /** The members whose last index was the same as this one's is now. */
  private final Set<MemberId> agreeing = new HashSet<>();

  private List<MemberId> view = List.of();
  private long shareNanos = Instants.NEVER;
  private long compareNanos = Instants.NEVER;
  private int roundsLeft;
  private long count;
  private boolean caughtUp;

  FailoverHistory(MemberId self, String node, PacedOutbox outbox) {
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
    List<String> all = failed.services();
    var course =
        new Failover.Course(
            cause, node, "", "", List.of(), 0, first(all), all.size(), null, List.of());
    share(() -> new Entry(self + "-" + ++count, nowNanos, course), nowNanos);
  }

  /** This node has witnessed a time in which IPs had no owner. The record has no new owner. */
  void wasVacant(Note.Vacancy vacancy, long nowNanos) {
    var course =
        new Failover.Course(
            Failover.NO_OWNER,
            vacancy.from(),
            "",
            "",
            vacancy.ips(),
            vacancy.ipCount(),
            first(vacancy.services()),
            vacancy.services().size(),
            (double) vacancy.millis(),
            List.of());
    share(() -> new Entry(self + "-" + ++count, vacancy.startNanos(), course), nowNanos);
  }

  private static List<String> first(List<String> services) {
    return services.stream().limit(Failover.SERVICES_MAX).toList();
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
            first(flight.services()),
            flight.services().size(),
            story.totalMillis().isEmpty() ? null : story.totalMillis().getAsDouble(),
            story.phases().stream()
                .map(phase -> new NodeStatus.Phase(phase.key(), phase.millis()))
                .toList());
    return new Entry(
        self + "-" + ++count, story.phases().isEmpty() ? nowNanos : story.startNanos(), course);
  }

  void viewInstalled(View next, long nowNanos) {
    views.add(next);
    view = next.members();
    // A speaker that is alone misses what the others do meanwhile.
    caughtUp &= view.size() > 1;
    changed(nowNanos);
    findFalseDeaths();
  }

  private void findFalseDeaths() {
    for (Entry entry : entries) {
      if (entry.outOfContact.isEmpty()) {
        entry.outOfContact = views.outOfContact(entry.course);
      }
    }
  }

  private void changed(long nowNanos) {
    agreeing.clear();
    roundsLeft = ROUNDS_MAX;
    compareNanos = Instants.earlier(compareNanos, nowNanos + COMPARE_NANOS);
  }

  /** Takes a member's {@link Batch}. */
  void received(OverviewMessage message, long nowNanos) {
    Batch batch = message.read(Batch.class);
    for (Failover each : batch == null ? List.<Failover>of() : batch.failovers()) {
      if (entries.stream().noneMatch(it -> it.id.equals(each.id()))) {
        var entry = new Entry(each.id(), startOf(each.agoMillis(), nowNanos), each.course());
        entry.outOfContact = each.outOfContact();
        keep(entry, nowNanos);
      }
    }
  }

  private static long startOf(long agoMillis, long nowNanos) {
    return nowNanos - Math.clamp(agoMillis, 0, AGE_MAX_MILLIS) * NANOS_PER_MILLI;
  }

  private void keep(Entry entry, long nowNanos) {
    if (entry.outOfContact.isEmpty()) {
      entry.outOfContact = views.outOfContact(entry.course);
    }
    entries.addFirst(entry);
    sort();
    if (entries.size() <= KEPT || !entries.removeLast().id.equals(entry.id)) {
      changed(nowNanos);
    }
  }

  private void sort() {
    entries.sort((one, other) -> Long.signum(other.startNanos - one.startNanos));
  }

  /** Takes a member's {@link Index}, and sends it the records that it lacks. */
  void compare(MemberId from, OverviewMessage message, long nowNanos) {
    Index index = message.read(Index.class);
    if (index == null || !view.contains(from)) {
      return;
    }
    Map<String, Known> theirs = new HashMap<>();
    index.records().forEach(known -> theirs.put(known.id(), known));
    List<Entry> lacking = new ArrayList<>();
    boolean same = theirs.size() == entries.size();
    for (Entry entry : entries) {
      Known known = theirs.remove(entry.id);
      if (known == null) {
        lacking.add(entry);
      } else {
        correct(entry, known, nowNanos);
      }
      same &= known != null && known.outOfContact().equals(entry.outOfContact);
    }
    sort();
    caughtUp |= theirs.isEmpty();
    if (same) {
      agreeing.add(from);
    }
    send(List.of(from), lacking, nowNanos);
    if (!index.reply()) {
      outbox.add(from, index(/* reply= */ true, nowNanos));
    }
  }

  private void correct(Entry entry, Known known, long nowNanos) {
    // A message that has waited makes its record look younger, so the earliest start is the best.
    entry.startNanos = Instants.earlier(entry.startNanos, startOf(known.agoMillis(), nowNanos));
    if (entry.outOfContact.isEmpty() && !known.outOfContact().isEmpty()) {
      entry.outOfContact = known.outOfContact();
      changed(nowNanos);
    }
  }

  private OverviewMessage index(boolean reply, long nowNanos) {
    List<Known> records =
        at(nowNanos).stream()
            .map(it -> new Known(it.id(), it.agoMillis(), it.outOfContact()))
            .toList();
    return new OverviewMessage(OverviewMessage.INDEX, 0, Json.text(new Index(records, reply)));
  }

  long deadlineNanos() {
    return Instants.earlier(shareNanos, compareNanos);
  }

  /** Sends what is due. {@code members} exchange reports, and include this one. */
  void tick(List<MemberId> members, long nowNanos) {
    List<MemberId> peers = members.stream().filter(each -> !each.equals(self)).toList();
    if (Instants.hasCome(shareNanos, nowNanos)) {
      List<Entry> own = unshared.stream().map(Supplier::get).toList();
      own.forEach(entry -> keep(entry, nowNanos));
      send(peers, own, nowNanos);
      unshared.clear();
      shareNanos = Instants.NEVER;
    }
    if (Instants.hasCome(compareNanos, nowNanos)) {
      askForIndexes(peers, nowNanos);
    }
  }

  private void askForIndexes(List<MemberId> peers, long nowNanos) {
    boolean oldest = view.indexOf(self) == 0;
    List<MemberId> open =
        view.stream()
            .limit(oldest ? view.size() : 1)
            .filter(each -> !each.equals(self) && !agreeing.contains(each))
            .toList();
    boolean over = open.isEmpty() || roundsLeft-- == 0;
    compareNanos = over ? Instants.NEVER : nowNanos + COMPARE_NANOS;
    if (!over) {
      OverviewMessage index = index(/* reply= */ false, nowNanos);
      open.stream().filter(peers::contains).forEach(each -> outbox.add(each, index));
    }
  }

  private void send(List<MemberId> recipients, List<Entry> records, long nowNanos) {
    List<Failover> part = new ArrayList<>();
    int length = 0;
    for (int i = 0; i < records.size() && !recipients.isEmpty(); i++) {
      part.add(records.get(i).at(nowNanos));
      length += Json.text(part.getLast()).length();
      if (length >= BATCH_CHARS || i == records.size() - 1) {
        var message = new OverviewMessage(OverviewMessage.FAILOVERS, 0, Json.text(new Batch(part)));
        recipients.forEach(each -> outbox.add(each, message));
        part.clear();
        length = 0;
      }
    }
  }

  /** Whether this speaker has joined a group, and still waits for the earlier records. */
  boolean isCatchingUp() {
    return !caughtUp && view.size() > 1 && compareNanos != Instants.NEVER;
  }

  /** Returns the records, newest first. */
  List<Failover> at(long nowNanos) {
    return entries.stream().map(each -> each.at(nowNanos)).toList();
  }
}
