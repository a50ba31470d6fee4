package dev.starling.speaker.connections.kernel;

import dev.starling.core.Event;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import dev.starling.netfilter.footprint.Footprint;
import dev.starling.speaker.hostprobe.ProbingCard;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel's side of a drain. It keeps no thread and no socket until a plan keeps connections.
 */
public final class KernelWorker {
  private static final Logger LOG = LoggerFactory.getLogger(KernelWorker.class);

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
      Forwarder forwarder,
      List<ForwardingExtension> extensions,
      KernelInspector inspector,
      PathProber paths) {}

  private final Host host;
  private final Consumer<Event> events;
  private final Function<ForwardingExtension.Context, List<ForwardingExtension>> features;
  private volatile @Nullable Parts parts;
  private List<String> checkedPorts = List.of();
  private boolean planned;
  private boolean cleaned;
  private volatile boolean hasPort;
  private volatile boolean closed;
  private volatile Set<ServiceIp> drained = Set.of();

  /** The IPs whose connections need conntrack after a stop; null while the rules are needed. */
  private volatile @Nullable Set<ServiceIp> tracked;

  public KernelWorker(
      Host host,
      Consumer<Event> events,
      Function<ForwardingExtension.Context, List<ForwardingExtension>> features) {
    this.features = features;
    this.host = host;
    this.events = events;
  }

  /** Takes a plan, before the core gets it. */
  public synchronized void plan(Event.PlanChanged plan) {
    if (parts == null && !closed && !plan.connections().isEmpty()) {
      List<ForwardingExtension> extensions =
          features.apply(
              new ForwardingExtension.Context(
                  host.cluster, () -> hasPort, this::report, this::deleteClosed));
      var forwarder =
          new Forwarder(
              host,
              () -> hasPort,
              this::report,
              () -> extensions.forEach(ForwardingExtension::verify));
      var paths =
          new PathProber(forwarder.tableName(), () -> forwarder.problems().isEmpty(), this::report);
      var inspector = new KernelInspector(host, forwarder, paths, extensions, this::report);
      parts = new Parts(forwarder, extensions, inspector, paths);
      forwarder.onChange(inspector.routine::wake);
      forwarder.upkeep.start(forwarder);
      extensions.forEach(ForwardingExtension::start);
      inspector.start();
      paths.start();
    }
    Parts running = parts;
    if (running != null) {
      running.paths.plan(plan);
      running.inspector.plan(plan);
    }
    drained = plan.connections().keySet().stream().filter(plan::drains).collect(Collectors.toSet());
    planned = true;
    removeLeftovers();
  }

  /* An earlier speaker's rules would lead to nodes that have stopped serving. */
  private synchronized void removeLeftovers() {
    if (planned && hasPort && !cleaned) {
      cleaned = true;
      if (parts == null) {
        Thread.ofPlatform().daemon().name("balance").start(this::removeStaleRules);
      }
    }
  }

  private void removeStaleRules() {
    try {
      Footprint.remove(Footprint.harmfulWhenStale(), host.cluster, Set.of(), LOG::debug);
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
      running.forwarder.upkeep.wake();
      running.extensions.forEach(ForwardingExtension::begin);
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

  /** Whether this host has a TCP connection that a drain would keep. */
  public boolean isDraining() {
    return hasOpenConnection(drained);
  }

  /** Returns what the connections need after this speaker's end. */
  public Set<Footprint.Need> needs() {
    Set<Footprint.Need> needs = EnumSet.noneOf(Footprint.Need.class);
    Set<ServiceIp> ips = tracked;
    if (ips == null) {
      needs.add(Footprint.Need.FORWARDING);
    } else if (hasOpenConnection(ips)) {
      needs.add(Footprint.Need.TRACKING);
    }
    return needs;
  }

  /** Whether other hosts' packets may pass through this one after this speaker's end. */
  public boolean isInARing() {
    Parts running = parts;
    return running != null && tracked == null && !running.forwarder.rules().isEmpty();
  }

  private static boolean hasOpenConnection(Set<ServiceIp> ips) {
    if (ips.isEmpty()) {
      return false;
    }
    try (var conntrack = new Conntrack()) {
      return !conntrack.forEachOpen(ips, _ -> false);
    } catch (IOException e) {
      LOG.debug("cannot list the connections: {}", e.getMessage());
      return false;
    }
  }

  /** Returns a link on which clients' packets may arrive, also one that is not captured. */
  public Optional<ProbingCard> probingCard(String link) {
    return Optional.ofNullable(parts)
        .map(running -> running.inspector.cards().get(link))
        .map(ClientLink::forProbes);
  }

  /** Returns the neighbours on the link to which the rules pass packets. */
  public List<ServiceIp> nextHops(String link) {
    return Optional.ofNullable(parts).stream()
        .flatMap(running -> running.forwarder.rules().keySet().stream())
        .filter(hop -> hop.link().equals(link))
        .flatMap(Hop::gateways)
        .distinct()
        .toList();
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
      } else if (request instanceof KernelRequest.OfFeature other) {
        running.extensions.forEach(it -> it.ask(other));
      } else if (request instanceof KernelRequest.Watch watch) {
        running.inspector.count(watch.counted(), watch.failing());
      } else if (request instanceof KernelRequest.Bypassed(boolean found)) {
        running.inspector.setBypassed(found);
      } else if (request instanceof KernelRequest.TestPaths test) {
        running.paths.test(test);
      } else if (request instanceof KernelRequest.RemoveTable remove) {
        // kube-proxy keeps conntrack on.
        tracked = host.kubernetes() ? Set.of() : remove.drained();
      }
    }
  }

  private void deleteClosed(Set<ServiceIp> ips) {
    Parts running = parts;
    if (running != null) {
      running.inspector.regain(ips);
    }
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
    if (running == null) {
      return List.of();
    }
    List<Problem> all = new ArrayList<>(running.inspector.problems());
    all.addAll(running.forwarder.problems());
    running.extensions.forEach(it -> all.addAll(it.problems()));
    return all;
  }

  /**
   * Applies the last rules, and leaves them to expire. Waits for late threads until {@code
   * limitNanos}.
   */
  public synchronized void close(long limitNanos) throws InterruptedException {
    closed = true;
    Parts running = parts;
    if (running != null) {
      running.paths.routine.stop();
      running.inspector.routine.stop();
      running.forwarder.upkeep.close(limitNanos);
      for (ForwardingExtension extension : running.extensions) {
        extension.close(limitNanos);
      }
    }
  }
}
