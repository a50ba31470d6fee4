package dev.starling.kube.write.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A registrar of node n1, and what it is told and does step by step. */
abstract class RegistrarCase {
  static final Instant WALL = Instant.parse("2026-01-02T00:00:00Z");

  Registrar registrar = registrar(true, true, null);
  long nowNanos;

  static Registrar registrar(boolean status, boolean events, @Nullable Duration period) {
    return new Registrar(
        new WriterRules("n1", status, events, period), AnnouncingProtocol.LAYER2, 1, 0);
  }

  void pass(long millis) {
    nowNanos += World.nanos(millis);
  }

  void begin(SeenStatus... known) {
    for (SeenStatus status : known) {
      registrar.statusSeen(status, nowNanos);
    }
    registrar.statusesListed(nowNanos);
    registrar.members(World.members(true, "n1", "n2"), nowNanos);
  }

  void owners(Object... pairs) {
    registrar.owners(World.ownership(pairs), nowNanos);
  }

  List<Write> all(WriteOutcome outcome) {
    List<Write> writes = new ArrayList<>();
    Write write = registrar.takeNext(WALL, nowNanos);
    while (write != null) {
      writes.add(write);
      registrar.answered(outcome, nowNanos);
      write = registrar.takeNext(WALL, nowNanos);
    }
    return writes;
  }

  List<Write> written() {
    return all(new WriteOutcome.Written("u", "100"));
  }

  static Write.ApplyStatus apply(String service) {
    return new Write.ApplyStatus(
        new StatusContent(World.service(service), "n1", World.names("eth0"), null));
  }

  List<String> events(List<Write> writes) {
    return writes.stream()
        .filter(Write.PostEvent.class::isInstance)
        .map(write -> ((Write.PostEvent) write).event())
        .map(event -> event.reason().text() + ": " + event.message())
        .toList();
  }
}
