package dev.starling.speaker.connections.kernel;

import dev.starling.election.ServiceIp;
import dev.starling.membership.Problem;
import dev.starling.netfilter.BalanceTable;
import dev.starling.netfilter.Conntrack;
import dev.starling.netfilter.ConntrackSettings;
import dev.starling.netfilter.ResetGuard;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.kernel.KernelReport;
import dev.starling.speaker.core.kernel.KernelRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel's side of a drain. It keeps no thread and no socket until a plan keeps connections.
 */
public final class KernelWorker {
  private static final Logger LOG = LoggerFactory.getLogger(KernelWorker.class);
  private static final Duration CLOSE_LIMIT = Duration.ofMillis(500);

  /**
   * The speaker that the worker belongs to.
   *
   * @param kubernetes whether its IPs are those of Services
   * @param ports returns the names of the links on which it answers
   */
  public record Host(
      String node,
      String cluster,
      InetAddress bind,
      boolean kubernetes,
      Supplier<List<String>> ports) {}

  private record Parts(
      Forwarder forwarder, Divider divider, Inspector inspector, Prober prober, PathProber paths) {}

  private final Host host;
  private final Consumer<Event> events;
  private volatile @Nullable Parts parts;
  private List<String> checkedPorts = List.of();
  private boolean planned;
  private boolean cleaned;
  private volatile boolean hasPort;
  private volatile boolean closed;

  public KernelWorker(Host host, Consumer<Event> events) {
    this.host = host;
    this.events = events;
  }

  /** Takes a plan, before the core gets it. */
  public synchronized void plan(Event.PlanChanged plan) {
    if (parts == null && !closed && !plan.connections().isEmpty()) {
      var divider = new Divider(host.cluster, () -> hasPort, this::report);
      var forwarder = new Forwarder(host, () -> hasPort, this::report, divider.routine::wake);
      var paths =
          new PathProber(forwarder.tableName(), () -> forwarder.problems().isEmpty(), this::report);
      var inspector = new Inspector(host, forwarder, paths, this::report);
      var prober = new Prober(inspector::cards, () -> forwarder.rules().keySet(), this::report);
      parts = new Parts(forwarder, divider, inspector, prober, paths);
      forwarder.onChange(inspector.routine::wake);
      forwarder.start();
      divider.start();
      inspector.start();
      prober.start();
      paths.start();
    }
    Parts running = parts;
    if (running != null) {
      running.paths.plan(plan);
      running.inspector.plan(plan);
    }
    planned = true;
    removeLeftovers();
  }

  /* An earlier speaker's bucket tables would lead to nodes that have stopped serving. */
  private synchronized void removeLeftovers() {
    if (planned && hasPort && !cleaned) {
      cleaned = true;
      if (parts == null) {
        Thread.ofPlatform().daemon().name("balance").start(this::removeBuckets);
      }
    }
  }

  private void removeBuckets() {
    try {
      BalanceTable.removeOf(host.cluster);
      if (!host.kubernetes && ConntrackSettings.isLoaded()) {
        ResetGuard.removeOf(host.cluster);
      }
    } catch (IOException e) {
      LOG.debug("cannot look for an earlier speaker's bucket tables: {}", e.getMessage());
    }
  }

  /**
   * Allows changes to the host. Without its port this may be a second speaker, which only reads.
   */
  public void begin() {
    hasPort = true;
    Parts running = parts;
    if (running != null) {
      running.forwarder.routine.wake();
      running.divider.routine.wake();
    }
    removeLeftovers();
  }

  /** Looks for a change of {@link Host#ports}. For the one thread that changes them. */
  public void checkPorts() {
    List<String> before = checkedPorts;
    checkedPorts = host.ports().get();
    Parts running = parts;
    if (running != null && !checkedPorts.equals(before)) {
      running.inspector.routine.wake();
    }
  }

  /** Whether this host has a TCP connection to one of the IPs. */
  public static boolean hasOpenConnection(Set<ServiceIp> ips) throws IOException {
    if (ips.isEmpty()) {
      return false;
    }
    try (var conntrack = new Conntrack()) {
      return !conntrack.forEachOpen(ips, _ -> false);
    }
  }

  /** Whether a plan has asked to keep connections. */
  public boolean isUsed() {
    return parts != null;
  }

  /** Hands a request over. */
  public void ask(KernelRequest request) {
    Parts running = parts;
    if (running != null) {
      if (request instanceof KernelRequest.Forward forward) {
        running.forwarder.forward(forward);
      } else if (request instanceof KernelRequest.Divide divide) {
        running.divider.divide(divide);
      } else if (request instanceof KernelRequest.DeleteClosed delete) {
        running.inspector.regain(delete.ips());
      } else if (request instanceof KernelRequest.Watch watch) {
        running.inspector.count(watch.counted(), watch.failing());
        running.prober.probe(watch.probed());
      } else if (request instanceof KernelRequest.Bypassed(boolean found)) {
        running.inspector.setBypassed(found);
      } else if (request instanceof KernelRequest.TestPaths test) {
        running.paths.test(test);
      } else if (request instanceof KernelRequest.RemoveTable remove) {
        // kube-proxy keeps conntrack on.
        running.forwarder.removeAtEnd(host.kubernetes() ? Set.of() : remove.drained());
        running.divider.removeAtEnd();
      }
    }
  }

  /** Has {@link #close} remove the table whatever it holds, because no later speaker will. */
  public void removeTableAtClose() {
    ask(new KernelRequest.RemoveTable(Set.of()));
  }

  /** Returns what this host's rules for probes look for; 0 without such rules. */
  public long probeToken() {
    Parts running = parts;
    return running == null ? 0 : running.paths.token;
  }

  /** Asks the core for a check before a move. */
  public void wantCheck() {
    report(new KernelReport.CheckWanted());
  }

  private void report(KernelReport report) {
    if (!closed) {
      events.accept(new Event.KernelReported(report));
    }
  }

  public List<Problem> problems() {
    Parts running = parts;
    return running != null
        ? Stream.of(
                running.inspector.problems(),
                running.forwarder.problems(),
                running.divider.problems())
            .flatMap(List::stream)
            .toList()
        : List.of();
  }

  /** Applies the last rules, and leaves them to expire, unless the table is to be removed. */
  public synchronized void close() throws InterruptedException {
    closed = true;
    Parts running = parts;
    if (running != null) {
      running.forwarder.routine.stop();
      running.divider.routine.stop();
      running.prober.routine.stop();
      running.paths.routine.stop();
      running.inspector.routine.stop();
      if (!running.forwarder.routine.awaitEnd(CLOSE_LIMIT)
          || !running.divider.routine.awaitEnd(CLOSE_LIMIT)) {
        LOG.warn("the last forwarding rules were not applied in time");
      }
    }
  }
}
