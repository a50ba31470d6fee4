package dev.starling.sim;

import dev.starling.core.Event;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.edge.TermRecords;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.FilePlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The term file, the echo socket, the kernel's block and the commands of one host's primary. */
final class MixedPrimaryEdges {
  private static final long MS = 1_000_000;

  /** Whether the disk accepts no write. It catches up when it returns. */
  boolean diskHangs;

  /** What the fence command does to a peer; it returns whether it has succeeded. */
  Predicate<String> fence = _ -> false;

  /** The IPs whose packets the kernel drops. */
  Set<ServiceIp> blocked = Set.of();

  /** Whether the state folder outlasts a boot. */
  boolean durable = true;

  private final int index;
  private final Cluster cluster;
  private final List<MixedHost> hosts;
  private TermRecords disk = TermRecords.NONE;
  private final List<PrimaryReport> socket = new ArrayList<>();
  private PrimaryRequest.@Nullable Store unwritten;
  private boolean socketIsOpen;
  private long starts;

  MixedPrimaryEdges(int index, Cluster cluster, List<MixedHost> hosts) {
    this.index = index;
    this.cluster = cluster;
    this.hosts = hosts;
  }

  /** Tells a new speaker what it must know before its first plan. */
  void start(SimNode node, SpeakerSettings file) {
    unwritten = null;
    blocked = Set.of();
    socketIsOpen = false;
    socket.clear();
    post(node, new PrimaryReport.Loaded(disk, durable, 1_000L * index + ++starts));
    post(node, FilePlan.primaries(file));
  }

  void cutPower() {
    Map<ServiceIp, Memory> memories = new HashMap<>(disk.memories());
    memories.replaceAll((_, memory) -> memory.withToken(0));
    disk =
        durable
            ? new TermRecords(disk.node(), memories, disk.services(), disk.hosts())
            : TermRecords.NONE;
  }

  void wipe() {
    disk = TermRecords.NONE;
  }

  void serve(SimNode node, PrimaryRequest request) {
    switch (request) {
      case PrimaryRequest.Store store -> {
        unwritten = store;
        later(node, 2, () -> write(node));
      }
      case PrimaryRequest.Echoes(var echoes) -> {
        socketIsOpen = true;
        List<PrimaryReport> arrived = List.copyOf(socket);
        socket.clear();
        later(node, 0, () -> arrived.forEach(echo -> post(node, echo)));
        echoes.forEach(this::send);
      }
      case PrimaryRequest.Block block ->
          later(
              node,
              1,
              () -> {
                blocked = block.ips();
                post(node, new PrimaryReport.Blocked(block.version()));
              });
      case PrimaryRequest.StandbyChange(long serial, String _, boolean ready) -> {
        cluster.say(node.name + " runs onStandbyChange: " + (ready ? "ready" : "lost"));
        later(node, 50, () -> post(node, new PrimaryReport.StandbyChangeEnded(serial, true)));
      }
      case PrimaryRequest.CancelStandbyChange _ -> {}
      case PrimaryRequest.Fence(String peer) -> {
        cluster.say(node.name + " fences " + peer);
        later(node, 800, () -> post(node, new PrimaryReport.FenceEnded(peer, fence.test(peer))));
      }
    }
  }

  private void write(SimNode node) {
    PrimaryRequest.Store store = unwritten;
    if (diskHangs) {
      later(node, 500, () -> write(node));
    } else if (store != null) {
      unwritten = null;
      disk = store.records();
      post(node, new PrimaryReport.Stored(store.version()));
    }
  }

  private void send(PrimaryRequest.Echo echo) {
    for (MixedHost peer : hosts) {
      boolean arrives =
          echo.way() instanceof PrimaryRequest.OnLink
              ? cluster.faults.carriesIp(index, peer.index)
                  && cluster.network.carriesIpOnLink(index, peer.index)
              : carries(index, peer.index);
      if (echo.to().equals(addressOf(peer.index)) && arrives) {
        peer.edges.arrives(addressOf(index), false, echo);
        if (carries(peer.index, index)) {
          arrives(echo.to(), true, echo);
        }
      }
    }
  }

  private ServiceIp addressOf(int host) {
    return new ServiceIp(cluster.network.bindOf(host));
  }

  private boolean carries(int from, int to) {
    return cluster.faults.carriesIp(from, to) && cluster.network.carriesIp(from, to);
  }

  private void arrives(ServiceIp source, boolean reply, PrimaryRequest.Echo echo) {
    if (socketIsOpen && socket.size() < 256) {
      socket.add(new PrimaryReport.EchoHeard(source, reply, echo.message(), echo.stamp()));
    }
  }

  private void post(SimNode node, PrimaryReport report) {
    cluster.step(node, new Event.PrimaryReported(report));
  }

  private void later(SimNode node, long millis, Runnable action) {
    cluster.timeline.in(millis * MS + 1, () -> cluster.whenAwake(node, action));
  }
}
