package dev.starling.speaker.source.kubernetes;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.frr.model.Neighbor;
import dev.starling.kube.KubeWrites;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.writes.Members;
import dev.starling.kube.writes.OwnedService;
import dev.starling.kube.writes.Owner;
import dev.starling.kube.writes.OwnerPod;
import dev.starling.kube.writes.Ownership;
import dev.starling.kube.writes.WriterStatus;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.Recipients;
import dev.starling.speaker.loop.GuardedExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Records in the cluster which Services this node announces by BGP. Thread-safe. */
final class RouteRecorder {
  private static final long ORPHAN_WATCH_MILLIS = 5_000;

  private final String node;
  private final GuardedExecutor thread;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile BgpReport report = BgpReport.NONE;
  private volatile @Nullable Snapshot snapshot;
  private volatile @Nullable Members members;
  private volatile @Nullable KubeWrites writes;

  /** {@code thread} converts the routes, which the callers must not wait for. */
  RouteRecorder(String node, GuardedExecutor thread) {
    this.node = node;
    this.thread = thread;
  }

  /** Starts the writes, which {@link #beginClose} ends. */
  void start(KubeWrites made, @Nullable OwnerPod pod) {
    if (pod != null) {
      made.writer().pod(pod);
    }
    made.start();
    writes = made;
    schedule();
    thread.repeat(
        () -> Optional.ofNullable(members).ifPresent(made::watchOrphans), ORPHAN_WATCH_MILLIS);
  }

  /** Returns the sum of these writes and {@code others}. */
  WriterStatus addedTo(WriterStatus others) {
    KubeWrites running = writes;
    return running == null ? others : others.plus(running.writer().status());
  }

  /** Removes this node's objects for at most a second, on a thread of its own. */
  CompletableFuture<Void> beginClose() {
    KubeWrites running = writes;
    return running == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            running::close, task -> Thread.ofPlatform().daemon().name("kube-end-bgp").start(task));
  }

  @SuppressWarnings("ReferenceEquality") // The core passes the same object until it changes.
  void report(BgpReport next) {
    if (next.status() != report.status()) {
      report = next;
      schedule();
    }
  }

  void snapshot(Snapshot next) {
    snapshot = next;
    schedule();
  }

  void members(Members next) {
    if (!next.equals(members)) {
      members = next;
      schedule();
    }
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      thread.execute(this::record);
    }
  }

  private void record() {
    scheduled.set(false);
    KubeWrites to = writes;
    Snapshot cluster = snapshot;
    Members view = members;
    if (to != null && cluster != null && view != null) {
      Map<String, String> uids = new HashMap<>();
      cluster.services().forEach((name, service) -> uids.put(name.toString(), service.uid()));
      to.writer().members(view);
      to.writer().owners(announced(node, report, uids));
    }
  }

  /**
   * Returns the routed Services. As with MetalLB, a Service is announced if it is meant for a peer,
   * whether or not that session is up.
   *
   * @param uids by {@code namespace/name}; a Service without one is left out
   */
  static Ownership announced(String node, BgpReport report, Map<String, String> uids) {
    var recipients = new Recipients(report);
    SortedMap<ObjectName, OwnedService> services = new TreeMap<>();
    report.status().routes().stream()
        .collect(Collectors.groupingBy(route -> route.service().name()))
        .forEach(
            (name, routes) -> {
              String uid = uids.getOrDefault(name, "");
              if (!uid.isEmpty()) {
                int slash = name.indexOf('/');
                services.put(
                    new ObjectName(name.substring(0, slash), name.substring(slash + 1)),
                    service(node, uid, routes, recipients));
              }
            });
    return new Ownership(services);
  }

  private static OwnedService service(
      String node, String uid, List<BgpStatus.Route> routes, Recipients recipients) {
    List<String> ips = new ArrayList<>();
    SortedSet<String> peers = new TreeSet<>();
    for (BgpStatus.Route route : routes) {
      List<Neighbor> meant = route.isAnnounced() ? recipients.of(route) : List.of();
      if (!meant.isEmpty()) {
        ips.add(route.ip().text());
        meant.forEach(peer -> peers.add(peer.name()));
      }
    }
    Owner owner = ips.isEmpty() ? new Owner.Nobody("", false) : new Owner.Node(node, "", "");
    return new OwnedService(uid, ips, peers, owner);
  }
}
