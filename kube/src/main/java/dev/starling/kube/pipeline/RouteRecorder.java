package dev.starling.kube.pipeline;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.write.KubeWrites;
import dev.starling.kube.write.rules.Members;
import dev.starling.kube.write.rules.OwnerPod;
import dev.starling.kube.write.rules.ServiceOwners;
import dev.starling.kube.write.rules.WriterStatus;
import dev.starling.membership.threads.GuardedExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records in the cluster which Services this node announces by BGP, as ServiceBGPStatus objects and
 * Events. Without it the routes would work, but {@code kubectl} would not show which nodes announce
 * a Service.
 *
 * <p>The writer needs three things that arrive on different threads and in any order: the routes
 * from the core, the Services' UIDs from a snapshot, and the members of the view. This class keeps
 * the latest of each, and passes them on once it has all. It does so on another thread, because the
 * core's loop must not wait for thousands of routes to be converted.
 *
 * <p>A node that dies cannot remove its objects. So every 5 s this class has the writer look for
 * those of nodes outside the view, which the leader removes. Thread-safe.
 */
final class RouteRecorder {
  private static final long ORPHAN_WATCH_MILLIS = 5_000;

  private final GuardedExecutor thread;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile BgpStatus status = BgpStatus.NONE;
  private volatile Function<Map<String, String>, ServiceOwners> announced =
      _ -> new ServiceOwners(new TreeMap<>());
  private volatile @Nullable Snapshot snapshot;
  private volatile @Nullable Members members;
  private volatile @Nullable KubeWrites writes;

  /** {@code thread} converts the routes, which the callers must not wait for. */
  RouteRecorder(GuardedExecutor thread) {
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
  void report(BgpStatus next, Function<Map<String, String>, ServiceOwners> services) {
    if (next != status) {
      status = next;
      announced = services;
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
      to.writer().owners(announced.apply(uids));
    }
  }
}
