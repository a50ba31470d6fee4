package dev.starling.speaker.connections.reset;

import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.reset.Replication;
import dev.starling.core.connections.reset.Waking;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.netfilter.Conntrack;
import dev.starling.netfilter.wake.Segments;
import dev.starling.speaker.connections.reset.WakeJob.Cause;
import dev.starling.status.node.ConnectionsStatus;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Runs the replication and the wakings against the kernel. For one thread. */
final class Resets implements AutoCloseable {
  private static final int HELD_MAX = 16_384;

  /** Of the jobs with one cause that each list a whole table of the kernel. */
  private static final int LISTINGS_MAX = 4;

  final Replication replication;
  private final Conntrack conntrack = new Conntrack();
  private final List<WakeJob> jobs = new ArrayList<>();
  private final Set<ServiceIp> abandoned = new HashSet<>();
  private final Set<ServiceIp> moved = new HashSet<>();

  /** The IPs that this node has held, whose addresses a stop may have removed. */
  private final Set<ServiceIp> held = new HashSet<>();

  private long tickNanos = System.nanoTime();
  private long woken;
  private long unanswered;
  private String failure = "";

  Resets(BiConsumer<MemberId, byte[]> send) {
    replication = new Replication(this::list, send, new SecureRandom().nextLong(), tickNanos);
  }

  void replicate(KernelRequest.Replicate request) {
    failure = request.replicas().isEmpty() ? "" : failure;
    if (held.size() > HELD_MAX) {
      held.clear();
    }
    request.replicas().values().forEach(held::addAll);
    replication.replicate(request.replicas(), System.nanoTime());
  }

  void reset(KernelRequest.Reset request) {
    begin(
        replication.takeOver(request.node(), request.ips(), System.nanoTime()),
        request.shared() ? Cause.DEAD_SHARED : Cause.DEAD,
        request.node());
  }

  void wakeFormer(KernelRequest.WakeFormer request) {
    begin(
        replication.takeOverFormer(request.node(), request.ips(), System.nanoTime()),
        Cause.FORMER,
        request.node());
  }

  /** Each client's reply is drawn again, and the Pod that gets it resets the connection. */
  void wakeOfPods(String node, List<Conntrack.Connection> connections) {
    Consumer<BiConsumer<ServiceIp, byte[]>> listing =
        each ->
            connections.forEach(
                it ->
                    each.accept(
                        it.service(),
                        Segments.flow(it.client(), it.clientPort(), it.servicePort())));
    begin(replication.tickleOnly(listing, System.nanoTime()), Cause.DEAD_POD, node);
  }

  void wakeLocal(KernelRequest.WakeLocal request) {
    moved.addAll(request.ips());
  }

  void cancel(String node) {
    List<WakeJob> ended =
        jobs.stream().filter(job -> job.cause != Cause.DEAD_POD && node.equals(job.node)).toList();
    jobs.removeAll(ended);
    ended.forEach(WakeJob::close);
  }

  void wake(KernelRequest.Wake request) {
    abandoned.addAll(request.ips());
  }

  private void begin(Waking waking, Cause cause, String node) {
    if (waking.size() > 0) {
      jobs.add(new WakeJob(waking, cause, node));
    }
  }

  /** Does what is due, and returns when to call again. */
  long turn(long nowNanos) {
    if (!jobs.isEmpty() && Instants.hasCome(tickNanos, nowNanos)) {
      tickNanos = nowNanos + Waking.TICK_NANOS;
      int share = Math.ceilDiv(Waking.TICKLES_PER_TICK, jobs.size());
      for (WakeJob job : List.copyOf(jobs)) {
        int before = job.waking.tickled();
        if (!job.tick(share, nowNanos)) {
          jobs.remove(job);
          job.close();
          unanswered += job.unanswered();
        }
        woken += job.waking.tickled() - before;
      }
    }
    if (!abandoned.isEmpty() && mayBegin(Cause.OWN)) {
      begin(replication.abandon(abandoned, nowNanos), Cause.OWN, "");
      abandoned.clear();
    }
    if (!moved.isEmpty() && mayBegin(Cause.LOCAL)) {
      begin(
          replication.tickleOnly(each -> HostClients.sweep(moved, each), nowNanos),
          Cause.LOCAL,
          "");
      moved.clear();
    }
    return Instants.earlier(
        replication.tick(nowNanos), jobs.isEmpty() ? Instants.NEVER : tickNanos);
  }

  private boolean mayBegin(Cause cause) {
    return jobs.stream().filter(job -> job.cause == cause).count() < LISTINGS_MAX;
  }

  private boolean list(Set<ServiceIp> ips, boolean handshakes, BiConsumer<ServiceIp, byte[]> each) {
    try {
      failure = "";
      return conntrack.forEachOpen(
          ips,
          open -> {
            if (handshakes || open.state() != Conntrack.State.SYN_RECV) {
              each.accept(
                  open.service(),
                  Segments.flow(open.client(), open.clientPort(), open.servicePort()));
            }
            return true;
          });
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
      return false;
    }
  }

  ResetStatus status() {
    return new ResetStatus(
        new ConnectionsStatus.Reset(
            replication.listed(),
            replication.replicated(),
            replication.overflow(),
            woken,
            unanswered),
        failure);
  }

  @Override
  public void close() {
    jobs.forEach(WakeJob::close);
    conntrack.close();
    if (!held.isEmpty()) {
      HostClients.sweep(held, (_, _) -> {});
    }
  }
}
