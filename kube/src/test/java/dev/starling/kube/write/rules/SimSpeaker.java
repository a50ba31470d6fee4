package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A speaker's registrar with its delays: what it hears comes late, and each write takes a while.
 */
final class SimSpeaker {
  private static final int WRITE_MILLIS_MAX = 40;
  private static final int SHORT_DELAY_MILLIS_MAX = 30;
  private static final int DELAY_MILLIS_MAX = 3_000;

  private final String node;
  private final AnnouncingProtocol protocol;
  private final Set<String> shown = new TreeSet<>();
  private final Registrar registrar;
  private final ServerModel server;
  private final SplittableRandom chance;
  private final BiConsumer<String, @Nullable SeenStatus> watcher = this::hear;
  private final Deque<Heard> inbox = new ArrayDeque<>();
  private @Nullable WriteOutcome answer;
  private long answerNanos;
  private long nowNanos;
  private @Nullable ServiceOwners ownership;
  private Members members = new Members(World.NONE, false);

  private Members watched = members;

  private record Heard(long atNanos, LongConsumer act) {}

  SimSpeaker(String node, ServerModel server, SplittableRandom chance, long nowNanos) {
    this(node, AnnouncingProtocol.LAYER2, server, chance, nowNanos);
  }

  SimSpeaker(
      String node,
      AnnouncingProtocol protocol,
      ServerModel server,
      SplittableRandom chance,
      long nowNanos) {
    this.node = node;
    this.protocol = protocol;
    this.server = server;
    this.chance = chance;
    this.nowNanos = nowNanos;
    WriterRules rules = new WriterRules(node, /* status= */ true, /* events= */ true, null);
    registrar = new Registrar(rules, protocol, chance.nextLong(), nowNanos);
    server.objects().values().forEach(status -> hear(status.name(), status));
    later(registrar::statusesListed);
    server.watch(watcher);
  }

  String node() {
    return node;
  }

  Registrar registrar() {
    return registrar;
  }

  void die() {
    server.unwatch(watcher);
  }

  void learn(Members view, ServiceOwners next) {
    later(
        now -> {
          ownership = next;
          members = view;
          registrar.members(view, now);
          registrar.owners(next, now);
        });
    if (protocol == AnnouncingProtocol.BGP && !view.equals(watched)) {
      watched = view;
      listAgain();
    }
  }

  /** As {@code KubeWrites.watchOrphans} does when the view has changed. */
  private void listAgain() {
    for (SeenStatus status : server.objects().values()) {
      if (isWatched(status) != shown.contains(status.name())) {
        hear(status.name() + " " + status.uid(), isWatched(status) ? status : null);
      }
    }
  }

  private boolean isWatched(SeenStatus status) {
    return protocol == AnnouncingProtocol.LAYER2
        || status.nodeLabel().equals(node)
        || (watched.leader() && !watched.nodes().contains(status.nodeLabel()));
  }

  private void hear(String name, @Nullable SeenStatus status) {
    if (status == null) {
      String[] parts = name.split(" ", -1);
      if (shown.remove(parts[0])) {
        later(now -> registrar.statusGone(parts[0], parts[1], now));
      }
    } else if (isWatched(status)) {
      shown.add(status.name());
      later(now -> registrar.statusSeen(status, now));
    }
  }

  private void later(LongConsumer act) {
    long after = inbox.isEmpty() ? nowNanos : inbox.getLast().atNanos();
    long from = after - nowNanos < 0 ? nowNanos : after;
    int delay = chance.nextInt(20) == 0 ? DELAY_MILLIS_MAX : SHORT_DELAY_MILLIS_MAX;
    inbox.addLast(new Heard(from + World.nanos(chance.nextInt(delay)), act));
  }

  /** Lives until then, write by write. */
  void run(long untilNanos) {
    while (true) {
      if (answer != null) {
        if (untilNanos - answerNanos < 0) {
          break;
        }
        nowNanos = answerNanos;
        registrar.answered(answer, nowNanos);
        answer = null;
        registrar.takeNotes();
      }
      while (!inbox.isEmpty() && nowNanos - inbox.getFirst().atNanos() >= 0) {
        inbox.removeFirst().act().accept(nowNanos);
      }
      Write write = registrar.takeNext(Instant.EPOCH, nowNanos);
      if (write != null) {
        check(write);
        answer = server.perform(node, write);
        answerNanos = nowNanos + World.nanos(1 + chance.nextInt(WRITE_MILLIS_MAX));
        continue;
      }
      long due = registrar.dueNanos(nowNanos);
      if (!inbox.isEmpty()) {
        due = Instants.earlier(due, inbox.getFirst().atNanos());
      }
      if (due == Instants.NEVER || due - untilNanos > 0) {
        break;
      }
      nowNanos = Instants.later(nowNanos, due);
    }
    nowNanos = Instants.later(nowNanos, untilNanos);
  }

  private void check(Write write) {
    if (write instanceof Write.DeleteStatus(String name, _)) {
      SeenStatus status = server.objects().get(name);
      String of = status == null ? node : status.nodeLabel();
      boolean dead = !members.nodes().contains(of);
      if (!of.equals(node) && !dead) {
        throw new AssertionError(node + " deletes what is another's: " + status);
      }
    }
    StatusContent content =
        switch (write) {
          case Write.ApplyStatus apply -> apply.content();
          case Write.ApplyBgpStatus apply -> apply.content();
          default -> null;
        };
    if (content != null) {
      OwnedService owned = ownership == null ? null : ownership.services().get(content.service());
      if (!content.node().equals(node) || owned == null || !owned.owner().is(node)) {
        throw new AssertionError(node + " does not own what it writes: " + write);
      }
    }
  }
}
