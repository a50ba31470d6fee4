package dev.starling.core.connections.ring;

import dev.starling.core.Effect;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides when to wake the clients that a node leaves behind once it neither serves nor drains an
 * IP.
 *
 * <p>Suppose that an IP moves from n1 to n2, and n1's drain ends while an idle client is still
 * connected. That client's packets no longer reach n1, but it sends none, and would wait for ever.
 * So it gets a <i>prompt</i>, a packet that makes it reply; n2 answers the reply with a reset, and
 * the client reconnects. n1 prompts its own clients, n2 does so from its copy of n1's list, and
 * every node prompts the programs on its own host. See WakingSimTest.
 *
 * <p>A prompt ends only a connection whose packets no longer reach its host. So it waits until the
 * clients send to the next owner; an earlier reply would still go to n1, and change nothing. It
 * waits longer for a node that has vanished but may return, whose connections would then work again
 * ({@code WakingSimTest.aCrashedSpeakerOnALiveHostHasTimeToReturn}).
 */
public final class Departures {
  /** By then the clients send to the next owner, and the rings have dropped the node. */
  private static final long SETTLE_NANOS = 2_000_000_000L;

  /** A node that has vanished, and whose host answers, may merge again and take its IPs back. */
  private static final long MERGE_NANOS = 10_000_000_000L;

  /**
   * The state of one IP.
   *
   * @param hosts the nodes that the packets of its connections can reach
   * @param reachable whether some node would answer a client now
   * @param served whether this node is such a node
   * @param managed whether the speaker puts the address on this host
   */
  public record Place(Set<String> hosts, boolean reachable, boolean served, boolean managed) {}

  private static final class Followed {
    Place place;

    /** When each node's clients are due. */
    final Map<String, Long> departed = new HashMap<>();

    long settledNanos;

    Followed(Place place, String node, long nowNanos) {
      this.place = place;
      settledNanos = nowNanos;
      if (place.managed) {
        // The address of an earlier speaker may have expired under its connections.
        departed.put(node, nowNanos + SETTLE_NANOS);
      }
    }
  }

  private final String node;
  private final Map<ServiceIp, Followed> followed = new HashMap<>();

  private boolean idle = true;

  public Departures(String node) {
    this.node = node;
  }

  /**
   * Asks for what is due, and returns when to call again.
   *
   * @param vanished tests whether a node has left the view without notice
   * @param dead tests whether a node's host is known to be dead
   */
  public long follow(
      Map<ServiceIp, Place> places,
      Predicate<String> vanished,
      Predicate<String> dead,
      long nowNanos,
      StepEffects out) {
    followed.keySet().retainAll(places.keySet());
    Map<String, Set<ServiceIp>> due = new TreeMap<>();
    long next = Instants.NEVER;
    for (var each : places.entrySet()) {
      Place place = each.getValue();
      Followed ip =
          followed.computeIfAbsent(each.getKey(), _ -> new Followed(place, node, nowNanos));
      move(ip, place, vanished, nowNanos);
      for (String gone : place.reachable ? Set.copyOf(ip.departed.keySet()) : Set.<String>of()) {
        long waitedNanos = dead.test(gone) ? nowNanos : ip.departed.getOrDefault(gone, nowNanos);
        long dueNanos = Instants.later(waitedNanos, ip.settledNanos);
        if (Instants.hasCome(dueNanos, nowNanos)) {
          ip.departed.remove(gone);
          due.computeIfAbsent(gone, _ -> new HashSet<>()).add(each.getKey());
        } else {
          next = Instants.earlier(next, dueNanos);
        }
      }
    }
    request(due, places, dead, out);
    idle = followed.values().stream().allMatch(it -> it.departed.isEmpty());
    return next;
  }

  /** Whether no node's clients wait to be woken. */
  public boolean isIdle() {
    return idle;
  }

  /** Starts the wait for each host that has left the IP, and cancels it for one that is back. */
  private static void move(Followed ip, Place place, Predicate<String> vanished, long nowNanos) {
    for (String host : ip.place.hosts) {
      if (!place.hosts.contains(host)) {
        ip.departed.put(host, nowNanos + (vanished.test(host) ? MERGE_NANOS : SETTLE_NANOS));
      }
    }
    ip.departed.keySet().removeIf(place.hosts::contains);
    if (place.reachable && !ip.place.reachable) {
      ip.settledNanos = nowNanos + SETTLE_NANOS;
    }
    ip.place = place;
  }

  /**
   * Sends the requests for the nodes whose wait is over. The connections of a dead host get resets
   * elsewhere, so for it only the local programs are prompted.
   */
  private void request(
      Map<String, Set<ServiceIp>> due,
      Map<ServiceIp, Place> places,
      Predicate<String> dead,
      StepEffects out) {
    Set<ServiceIp> all = new HashSet<>();
    due.forEach(
        (gone, ips) -> {
          all.addAll(ips);
          if (gone.equals(node)) {
            out.send(new Effect.AskKernel(new KernelRequest.Wake(ips)));
          } else if (!dead.test(gone)) {
            ips.removeIf(ip -> !Objects.requireNonNull(places.get(ip)).served);
            if (!ips.isEmpty()) {
              out.send(new Effect.AskKernel(new KernelRequest.WakeFormer(gone, ips)));
            }
          }
        });
    if (!all.isEmpty()) {
      out.send(new Effect.AskKernel(new KernelRequest.WakeLocal(all)));
    }
  }
}
