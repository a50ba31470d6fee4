package dev.starling.sim;

import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The layer 2 segment: frames that ask, answer and announce, whatever becomes of datagrams. */
final class Segment {
  /** The MAC address of a machine outside the cluster. */
  static final MacAddress STRANGER = new MacAddress(0x02ffffffff01L);

  /** The IPs that this machine answers for. It announces none. */
  final Set<ServiceIp> strangerHas = new TreeSet<>();

  private final Cluster cluster;
  private final SplittableRandom random;
  private final List<String> macs = new ArrayList<>();

  Segment(Cluster cluster, int nodes, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    for (int i = 0; i < nodes; i++) {
      macs.add(
          random.nextInt(i + 1),
          new MacAddress((i < 255 ? 0x020000000001L : 0x020000010000L) + i).toString());
    }
  }

  String macOf(int index) {
    return macs.get(index);
  }

  /** Returns the MAC addresses that a new client is given. */
  Set<String> given(ServiceIp ip) {
    Set<String> given = new TreeSet<>();
    for (SimNode node : cluster.nodes) {
      MacAddress held = node.holds(ip, cluster.nowNanos());
      if (node.answers(ip, cluster.nowNanos())) {
        given.add(macOf(node.index));
      } else if (held != null) {
        given.add(held.toString());
      }
    }
    return given;
  }

  /** Each node that answers for one of {@code ips} says so to {@code asker}. */
  void ask(SimNode asker, List<ServiceIp> ips) {
    for (SimNode other : cluster.nodes) {
      for (ServiceIp ip : ips) {
        if (cluster.addresses.isOnCard(other.index, ip)
            && cluster.faults.reaches(asker.index, other.index)) {
          frame(other, asker, at -> radar(asker, ip, other, at));
        }
        frame(
            asker,
            other,
            _ -> {
              SimNode named = namedBy(other, ip);
              if (named != null && named != asker && !cluster.network.defers(other, asker, ip)) {
                frame(other, asker, at -> radar(asker, ip, named, at));
              }
            });
      }
    }
  }

  /** A proxy's reply names the owner, also to a peer that probes. */
  private @Nullable SimNode namedBy(SimNode node, ServiceIp ip) {
    if (node.answers(ip, cluster.nowNanos())) {
      return node;
    }
    MacAddress held = node.holds(ip, cluster.nowNanos());
    return held == null ? null : nodeWith(held);
  }

  SimNode nodeWith(MacAddress mac) {
    return cluster.nodes.get(macs.indexOf(mac.toString()));
  }

  /** The stranger, and each node or kernel that has one of the IPs, replies to {@code asker}. */
  void survey(SimNode asker, Effect.Survey survey) {
    for (ServiceIp ip : survey.ips()) {
      if (strangerHas.contains(ip)) {
        reply(asker, new Event.ProbeAnswered(survey.link(), ip, STRANGER));
      }
      for (SimNode other : cluster.nodes) {
        if (other != asker
            && other.linkUp
            && cluster.faults.reaches(asker.index, other.index)
            && cluster.faults.reaches(other.index, asker.index)
            && (other.answers(ip, cluster.nowNanos())
                || cluster.addresses.isOnCard(other.index, ip))) {
          MacAddress mac = MacAddress.parse(macOf(other.index)).orElseThrow();
          reply(asker, new Event.ProbeAnswered(survey.link(), ip, mac));
        }
      }
    }
  }

  private void reply(SimNode asker, Event reply) {
    cluster.timeline.in(100_000, () -> cluster.loops.capture(asker, reply));
  }

  /** Everybody hears that {@code node} has {@code ips}. */
  void announce(SimNode node, List<ServiceIp> ips) {
    if (!node.hasLease(cluster.nowNanos())) {
      return;
    }
    if (cluster.faults.hearsClient(node.index)) {
      ips.forEach(ip -> cluster.connections.neighbours.put(ip, node.index));
    }
    for (SimNode other : cluster.nodes) {
      for (ServiceIp ip : ips) {
        boolean arrives = frame(node, other, at -> radar(other, ip, node, at));
        if (other != node) {
          cluster.handovers.announced(other, ip, arrives && other.linkUp);
        }
      }
    }
  }

  /** Returns whether the frame is on its way. The action gets the time of its arrival. */
  private boolean frame(SimNode from, SimNode to, LongConsumer action) {
    boolean passes =
        from != to
            && from.linkUp
            && cluster.faults.reaches(from.index, to.index)
            && cluster.network.passes(from.index, to.index)
            && random.nextDouble() >= cluster.loss;
    if (passes) {
      cluster.timeline.in(
          cluster.wires.delayNanos(),
          () -> {
            if (to.linkUp) {
              long arrivedNanos = cluster.nowNanos();
              cluster.whenAwake(to, () -> action.accept(arrivedNanos));
            }
          });
    }
    return passes;
  }

  /** What the capture thread tells its speaker, no more often than the product does. */
  private void radar(SimNode node, ServiceIp ip, SimNode claimant, long arrivedNanos) {
    long now = cluster.nowNanos();
    SimNode.Told last = node.told.get(ip);
    boolean quiet =
        last != null && last.claimant() == claimant.index && last.quietUntilNanos() - now > 0;
    if (quiet || cluster.sabotage == Sabotage.DEAF_RADAR) {
      return;
    }
    node.told.put(ip, new SimNode.Told(claimant.index, now + Radar.QUIET_NANOS));
    var claim = new Event.ForeignClaim(ip, SimNode.LINK, macOf(claimant.index), true);
    cluster.loops.post(node, claim, arrivedNanos);
  }
}
