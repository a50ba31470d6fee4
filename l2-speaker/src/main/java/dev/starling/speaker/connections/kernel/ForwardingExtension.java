package dev.starling.speaker.connections.kernel;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.core.Event;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What an optional feature adds to the forwarding of connections: rules of its own, on a thread of
 * its own. The {@link KernelWorker} creates, starts and ends it together with its own threads.
 */
public interface ForwardingExtension {
  /**
   * What the worker offers. Any thread may use it.
   *
   * @param hasPort whether the host may be changed; until then this may be a second speaker
   * @param reports passes a report to the core
   * @param deleteClosed has the conntrack entries of the closed connections to these IPs deleted
   */
  record Context(
      String cluster,
      BooleanSupplier hasPort,
      Consumer<KernelReport> reports,
      Consumer<Set<ServiceIp>> deleteClosed) {}

  /** Starts the thread. */
  void start();

  /** Says that {@link Context#hasPort} has become true. */
  void begin();

  /** Hands over a request of the core, which may be for another feature. It must not block. */
  void ask(KernelRequest.OfFeature request);

  /** Asks for a check of the rules, whenever the forwarder checks its own. It must not block. */
  void verify();

  /** Takes the clients' links after each review of the host, on the reviewing thread. */
  void review(Event.PlanChanged plan, Collection<ClientLink> cards, HostRouting routing)
      throws IOException;

  /** Returns what is wrong. For any thread. */
  List<Problem> problems();

  /** Applies the last rules and ends the thread, for which it waits until {@code limitNanos}. */
  void close(long limitNanos) throws InterruptedException;
}
