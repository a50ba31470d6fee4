package dev.starling.chaos.links;

import dev.starling.chaos.Clients;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Watch;
import dev.starling.chaos.netns.Posix;
import java.time.Duration;
import java.util.List;

/** Three hosts with {@code connections}, and clients that keep theirs open. */
abstract class ConnectionsCase extends ServedCase {
  static final int NODES = 3;
  static final Duration LIMIT = Duration.ofSeconds(40);

  @Override
  protected LabSetup setup() {
    return LabSetup.of(NODES, Needs.lab())
        .withObserver()
        .with(all -> all.with("connections", "{drain: 5m, reset: true}"));
  }

  /* Other tests bound the overlap. */
  @Override
  protected final void judgeReturn(Watch back) {
    back.clientEndsAt(owner);
  }

  final Clients clientsOf(String node) {
    return Clients.mixed(
        lab.network().client(), List.of(lab.network().node(node)), lab.plan().serviceIps());
  }

  final Clients idleClientsOf(String node) {
    return Clients.idle(
        lab.network().client(), List.of(lab.network().node(node)), lab.plan().serviceIps());
  }

  /** Waits until {@code node} gets the new connections, and the busy ones have sent through it. */
  final void awaitMoveTo(String node) {
    awaitServedBy(node);
    Clients.letSend();
  }

  final void stop(String node) {
    speaker(node).end(Posix.SIGTERM);
    speaker(node).awaitEnd(EXIT_LIMIT);
  }
}
