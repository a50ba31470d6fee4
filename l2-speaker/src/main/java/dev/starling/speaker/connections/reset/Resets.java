package dev.starling.speaker.connections.reset;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.netfilter.Conntrack;
import dev.starling.netfilter.wake.Segments;
import dev.starling.speaker.core.connections.KernelRequest;
import dev.starling.speaker.core.reset.Replication;
import dev.starling.speaker.core.reset.Waking;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.status.node.ConnectionsStatus;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Runs the replication and the wakings against the kernel. For one thread. */
final class Resets implements AutoCloseable {
  final Replication replication;
  private final Conntrack conntrack = new Conntrack();
  private final List<WakeJob> jobs = new ArrayList<>();
  private final Set<ServiceIp> abandoned = new HashSet<>();
  private long tickNanos = System.nanoTime();
  private long woken;
  private String failure = "";

  Resets(BiConsumer<MemberId, byte[]> send) {
    replication = new Replication(this::list, send, new SecureRandom().nextLong(), tickNanos);
  }

  void replicate(KernelRequest.Replicate request) {
    failure = request.replicas().isEmpty() ? "" : failure;
    replication.replicate(request.replicas(), System.nanoTime());
  }

  void reset(KernelRequest.Reset request) {
    begin(replication.takeOver(request.node(), request.ips(), System.nanoTime()), request.node());
  }

  void cancel(String node) {
    List<WakeJob> ended = jobs.stream().filter(job -> node.equals(job.deadNode)).toList();
    jobs.removeAll(ended);
    ended.forEach(WakeJob::close);
  }

  void wake(KernelRequest.Wake request) {
    abandoned.addAll(request.ips());
  }

  private void begin(Waking waking, @Nullable String deadNode) {
    if (waking.size() > 0) {
      jobs.add(new WakeJob(waking, deadNode));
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
        }
        woken += job.waking.tickled() - before;
      }
    }
    // One at a time, since each lists the kernel's whole table.
    if (!abandoned.isEmpty() && jobs.stream().allMatch(job -> job.deadNode != null)) {
      begin(replication.abandon(abandoned, nowNanos), null);
      abandoned.clear();
    }
    return Instants.earlier(
        replication.tick(nowNanos), jobs.isEmpty() ? Instants.NEVER : tickNanos);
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
            replication.listed(), replication.replicated(), replication.overflow(), woken),
        failure);
  }

  @Override
  public void close() {
    jobs.forEach(WakeJob::close);
    conntrack.close();
  }
}
