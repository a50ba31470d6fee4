package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one status object (a {@code ServiceL2Status} or {@code ServiceBGPStatus}) for each Service
 * that this speaker owns, so that {@code kubectl} shows which node announces it.
 *
 * <p>When a Service moves from n1 to n2, n2 writes its object and n1 deletes its own. {@link
 * Orphans} decides when a dead node's objects go, and MetalLB's are left alone. Without this class
 * the objects would be missing, or would name former owners.
 *
 * <p>It acts on the difference between the desired and the actual objects, and not on changes of
 * owner. So a restarted speaker writes nothing that is already there, an outage of the API server
 * leaves only the final state to write, and an object that someone else deletes is written again. A
 * write waits 250 ms, so a failover that reverts at once costs none.
 *
 * <p>The actual state has two sources: the watch, and the replies to this speaker's writes. The
 * watch may lag behind the replies, and would then make a finished write look undone. Most of the
 * fields below serve to ignore such late news. {@code RegistrarTest} has the cases.
 */
final class Statuses {
  private static final long DEBOUNCE_MILLIS = 250;
  private static final long UNOWNED_MILLIS = 2_000;

  /**
   * How long after the start the status objects of the previous speaker process are kept, in case
   * this node owns their Services again.
   */
  private static final long INHERITED_MILLIS = 10_000;

  private static final long CONFLICT_MILLIS = 200;
  private static final long CONFLICT_MILLIS_MAX = 60_000;
  private static final long REFUSED_MILLIS = 600_000;
  private static final int FOREIGN_CHANGES_TO_LOG = 3;
  private static final int OBJECTS_MAX = 100_000;

  private final String self;
  private final AnnouncingProtocol protocol;
  private final String selfLabel;
  private final long startNanos;
  private final PendingWrites outbox;
  private final Consumer<WriteNote> notes;
  private final Orphans orphans;
  private final RepairBackoff repairs = new RepairBackoff();
  private final SortedMap<String, StatusContent> wanted = new TreeMap<>();
  private final SortedMap<String, SeenStatus> seen = new TreeMap<>();

  /**
   * The last successful write under each name. If the same content must be written again, another
   * program has changed the object, and {@link RepairBackoff} sets the delay.
   */
  private final Map<String, StatusContent> written = new HashMap<>();

  /**
   * The UID that this speaker last deleted under each name. Late watch events for it are ignored.
   */
  private final Map<String, String> deletedUids = new HashMap<>();

  /** The objects whose known state comes from the reply to a write, and not yet from the watch. */
  private final Set<String> unconfirmed = new HashSet<>();

  /**
   * The objects that the watch delivered with a lower resource version than the known one. {@link
   * #listed} decides whether they apply.
   */
  private final SortedMap<String, SeenStatus> outOfOrder = new TreeMap<>();

  /**
   * The names of the objects that the previous speaker process on this node left. A name is removed
   * when its object or its Service is deleted.
   */
  private final Set<String> inherited = new HashSet<>();

  /**
   * The log note for each departed node whose objects this speaker deletes, by node label. It is
   * logged when the first deletion succeeds.
   */
  private final Map<String, WriteNote> sweepNotes = new HashMap<>();

  private @Nullable ServiceOwners ownership;
  private @Nullable OwnerPod pod;
  private boolean synced;
  private boolean leaving;

  Statuses(
      String self,
      AnnouncingProtocol protocol,
      PendingWrites outbox,
      Consumer<WriteNote> notes,
      long nowNanos) {
    this.self = self;
    this.protocol = protocol;
    this.selfLabel = StatusNames.label(self);
    this.outbox = outbox;
    this.notes = notes;
    startNanos = nowNanos;
    orphans = new Orphans(self);
  }

  /**
   * Returns whether the previous speaker process on this node left a status object for the Service.
   * On layer 2, the result is false if another node has one too.
   */
  boolean isInherited(StatusContent content) {
    return inherited.contains(protocol.objectName(content))
        && (protocol == AnnouncingProtocol.BGP
            || seen.values().stream()
                .filter(status -> status.service().equals(content.service()))
                .allMatch(status -> status.nodeLabel().equals(selfLabel)));
  }

  void pod(OwnerPod next, long nowNanos) {
    if (!next.equals(pod)) {
      pod = next;
      if (ownership != null) {
        owners(ownership, nowNanos);
      }
    }
  }

  void owners(ServiceOwners next, long nowNanos) {
    dropInherited(next);
    ownership = next;
    SortedMap<String, StatusContent> contents = new TreeMap<>();
    if (!leaving) {
      next.services()
          .forEach(
              (service, owned) -> {
                if (owned.owner().is(self)) {
                  StatusContent content = new StatusContent(service, self, owned.interfaces(), pod);
                  contents.put(protocol.objectName(content), content);
                }
              });
    }
    SortedSet<String> names = new TreeSet<>(wanted.keySet());
    wanted.clear();
    wanted.putAll(contents);
    names.addAll(contents.keySet());
    names.addAll(ownNames());
    names.forEach(name -> reconcile(name, nowNanos));
  }

  /**
   * Stops treating the objects of deleted or recreated Services as left by the previous speaker
   * process, so that the first owner of a recreated Service posts an Event.
   */
  private void dropInherited(ServiceOwners next) {
    if (ownership == null || inherited.isEmpty()) {
      return;
    }
    ownership
        .services()
        .forEach(
            (service, before) -> {
              OwnedService now = next.services().get(service);
              if (now == null || !now.uid().equals(before.uid())) {
                inherited.remove(protocol.objectName(service, selfLabel));
              }
            });
  }

  void members(Members members, long nowNanos) {
    orphans.members(members);
    for (SeenStatus status : List.copyOf(seen.values())) {
      orphans.observe(status, nowNanos);
      if (status.isOurs() && !status.nodeLabel().equals(selfLabel)) {
        reconcile(status.name(), nowNanos);
      }
    }
  }

  void seen(SeenStatus status, long nowNanos) {
    String name = status.name();
    SeenStatus known = seen.get(name);
    if (status.uid().equals(deletedUids.get(name))) {
      return;
    }
    if (known != null && isOlder(status, known)) {
      outOfOrder.put(name, status);
      return;
    }
    if (known == null && seen.size() >= OBJECTS_MAX) {
      outbox.drop(WriteDropReason.QUEUE_FULL);
      return;
    }
    accept(status);
    if (!synced && status.isOurs() && status.nodeLabel().equals(selfLabel)) {
      inherited.add(name);
    }
    orphans.observe(status, nowNanos);
    reconcile(name, nowNanos);
  }

  private void accept(SeenStatus status) {
    String name = status.name();
    SeenStatus known = seen.put(name, status);
    if (known != null && !known.uid().equals(status.uid())) {
      orphans.deleted(known);
    }
    deletedUids.remove(name);
    unconfirmed.remove(name);
    outOfOrder.remove(name);
  }

  /**
   * Records a deletion from the watch. The watch may skip events, so a deletion with an unknown UID
   * means that the known object of this name was replaced and is gone too. The exception is an
   * object that is known only from this speaker's write: it may be newer than the deleted one.
   */
  void deletionSeen(String name, String uid, long nowNanos) {
    deletedUids.remove(name, uid);
    orphans.unmark(uid);
    SeenStatus known = seen.get(name);
    if (known != null && (known.uid().equals(uid) || !unconfirmed.contains(name))) {
      forget(known);
      reconcile(name, nowNanos);
    }
  }

  private void forget(SeenStatus known) {
    orphans.deleted(known);
    seen.remove(known.name());
    inherited.remove(known.name());
    unconfirmed.remove(known.name());
    outOfOrder.remove(known.name());
  }

  /**
   * Records the end of a list. A list is never older than the preceding watch, so a lower version
   * in it means that the API server was restored from a backup. The listed state then replaces the
   * known one, unless that comes from a write that the watch has not shown yet.
   */
  void listed(long nowNanos) {
    for (SeenStatus status : List.copyOf(outOfOrder.values())) {
      if (!unconfirmed.contains(status.name())) {
        accept(status);
        orphans.observe(status, nowNanos);
        reconcile(status.name(), nowNanos);
      }
    }
    outOfOrder.clear();
    if (!synced) {
      synced = true;
      SortedSet<String> names = new TreeSet<>(wanted.keySet());
      names.addAll(seen.keySet());
      names.forEach(name -> reconcile(name, nowNanos));
    }
  }

  /** Queues the deletion of all status objects of this speaker. */
  void leave(long nowNanos) {
    leaving = true;
    owners(new ServiceOwners(new TreeMap<>()), nowNanos);
  }

  /** Queues the deletion of the objects of nodes that have been out of the view long enough. */
  void tick(long nowNanos) {
    for (Orphans.Sweep sweep : orphans.sweep(nowNanos)) {
      List<SeenStatus> objects = objectsOf(sweep.nodeLabel());
      objects.forEach(orphans::mark);
      objects.forEach(status -> reconcile(status.name(), nowNanos));
      if (!objects.isEmpty()) {
        sweepNotes.put(
            sweep.nodeLabel(),
            new WriteNote.OrphansSwept(sweep.nodeLabel(), objects.size(), sweep.absentMillis()));
      }
    }
  }

  private List<SeenStatus> objectsOf(String nodeLabel) {
    return seen.values().stream()
        .filter(status -> status.nodeLabel().equals(nodeLabel) && status.isOurs())
        .toList();
  }

  /** Handles a deletion that failed and is queued for a retry. */
  void deletionFailed(String name, long nowNanos) {
    SeenStatus status = seen.get(name);
    if (status != null && orphans.cancelIfBackup(status.nodeLabel(), nowNanos)) {
      sweepNotes.remove(status.nodeLabel());
      objectsOf(status.nodeLabel()).forEach(left -> reconcile(left.name(), nowNanos));
    }
  }

  long dueNanos() {
    return orphans.dueNanos();
  }

  /**
   * Handles a result that {@link RetryBackoff} does not retry: a success, conflict or rejection.
   */
  void answered(PendingWrites.Entry tried, WriteOutcome outcome, long nowNanos) {
    switch (tried.write()) {
      case Write.ApplyStatus(StatusContent content) -> applied(tried, content, outcome, nowNanos);
      case Write.ApplyBgpStatus(StatusContent content) ->
          applied(tried, content, outcome, nowNanos);
      case Write.DeleteStatus(String name, String uid) -> {
        if (outcome instanceof WriteOutcome.Refused) {
          outbox.putBack(tried, Instants.after(nowNanos, REFUSED_MILLIS));
        } else {
          deleted(name, uid, nowNanos);
        }
      }
      default -> throw new IllegalStateException("no status: " + tried.write());
    }
  }

  private void applied(
      PendingWrites.Entry tried, StatusContent content, WriteOutcome outcome, long nowNanos) {
    switch (outcome) {
      case WriteOutcome.Written(String uid, String resourceVersion) -> {
        String name = protocol.objectName(content);
        written.put(name, content);
        deletedUids.remove(name);
        SeenStatus now = content.asSeen(protocol, uid, resourceVersion);
        SeenStatus known = seen.get(name);
        if (known == null || !isOlder(now, known)) {
          seen.put(name, now);
          if (known == null || isOlder(known, now) || !known.uid().equals(uid)) {
            unconfirmed.add(name);
          }
        }
        reconcile(name, nowNanos);
      }
      case WriteOutcome.Refused _ ->
          outbox.putBack(tried, Instants.after(nowNanos, REFUSED_MILLIS));
      default -> {
        long wait = Instants.doubled(CONFLICT_MILLIS, tried.attempts(), CONFLICT_MILLIS_MAX);
        outbox.putBack(tried, Instants.after(nowNanos, wait));
      }
    }
  }

  private void deleted(String name, String uid, long nowNanos) {
    orphans.unmark(uid);
    written.remove(name);
    SeenStatus known = seen.get(name);
    if (known != null && known.uid().equals(uid)) {
      WriteNote note = sweepNotes.remove(known.nodeLabel());
      if (note != null) {
        notes.accept(note);
      }
      forget(known);
      deletedUids.put(name, uid);
    }
    reconcile(name, nowNanos);
  }

  private List<String> ownNames() {
    List<String> names = new ArrayList<>();
    for (SeenStatus status : seen.values()) {
      if (status.nodeLabel().equals(selfLabel)) {
        names.add(status.name());
      }
    }
    return names;
  }

  /**
   * Queues or cancels the write for one object. It waits for the first list and the first owners,
   * because until then every object would look missing or unwanted.
   */
  private void reconcile(String name, long nowNanos) {
    StatusContent want = wanted.get(name);
    SeenStatus actual = seen.get(name);
    if (!synced || ownership == null) {
      return;
    }
    if (want != null && (actual == null || !want.isIn(actual))) {
      queueApply(want, nowNanos);
    } else if (want == null && actual != null && shouldDelete(actual)) {
      outbox.put(new Write.DeleteStatus(name, actual.uid()), deletionNanos(actual, nowNanos));
    } else {
      outbox.cancel(Write.statusKey(name), WriteDropReason.REVERTED);
    }
    if (want == null && actual == null) {
      repairs.forget(name);
      written.remove(name);
    }
  }

  private void queueApply(StatusContent want, long nowNanos) {
    String name = protocol.objectName(want);
    Write write = protocol.apply(want);
    if (write.equals(outbox.waiting(write.key()))) {
      return;
    }
    long wait = DEBOUNCE_MILLIS;
    if (want.equals(written.get(name))) {
      int times = repairs.recordChange(name, nowNanos);
      wait = RepairBackoff.waitMillis(times);
      if (times == FOREIGN_CHANGES_TO_LOG) {
        notes.accept(new WriteNote.StatusDisturbed(want.service(), times));
      }
    }
    outbox.put(write, Instants.after(nowNanos, wait));
  }

  private boolean shouldDelete(SeenStatus status) {
    return status.isOurs() && (status.nodeLabel().equals(selfLabel) || orphans.isMarked(status));
  }

  /**
   * Returns when to delete an object that is not wanted. This node's object stays longer if its
   * Service has no other owner, because the Service may come back here, above all after a restart.
   */
  private long deletionNanos(SeenStatus status, long nowNanos) {
    if (leaving || !status.nodeLabel().equals(selfLabel)) {
      return nowNanos;
    }
    OwnedService service = ownership == null ? null : ownership.services().get(status.service());
    if (service != null && service.owner() instanceof Owner.Node) {
      return Instants.after(nowNanos, DEBOUNCE_MILLIS);
    }
    long due = Instants.after(nowNanos, UNOWNED_MILLIS);
    return inherited.contains(status.name())
        ? Instants.later(due, Instants.after(startNanos, INHERITED_MILLIS))
        : due;
  }

  /** Whether {@code one} has the lower resource version; false unless both versions are numbers. */
  private static boolean isOlder(SeenStatus one, SeenStatus other) {
    String a = one.resourceVersion();
    String b = other.resourceVersion();
    if (!isNumber(a) || !isNumber(b)) {
      return false;
    }
    return a.length() == b.length() ? a.compareTo(b) < 0 : a.length() < b.length();
  }

  private static boolean isNumber(String text) {
    return !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9');
  }
}
