package dev.starling.core.ownership.placement;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.placement.ChallengeField.Answer;
import dev.starling.core.ownership.placement.ChallengeField.Challenge;
import dev.starling.core.step.time.Instants;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node declares a change in the health of one service.
 *
 * <p>Suppose that n1 and n2 check the same database, and it fails. The owner n1 notices first. If
 * it declared that at once, the IP would move to n2, which is about to fail too. So n1 first sends
 * a <i>challenge</i>, which has n2 repeat its checks. If n2 fails too, the IP stays. If n2 passes,
 * n1 repeats its own checks, and only then gives the IP up. A recovery is the mirror image: n2 must
 * not take the IP only because it was the first to see the database return.
 *
 * <p>So a failure counts at once for the IPs of other nodes, and a recovery for this node's own,
 * because neither moves an IP. The other half waits for the peers that it affects, up to a
 * deadline. A change that all nodes see therefore leaves each owner ahead throughout.
 * SharedCheckSimTest and the script {@code shared-check} show this.
 *
 * <p>A <em>level</em> is 0 for a healthy node, the weight for a demoted one, and higher for an
 * excluded one.
 */
final class HealthChange {
  /** Added to the lag of the checks, so that a wait outlasts the default stall grace. */
  static final long SLACK_NANOS = 3_000_000_000L;

  /** The limit of the wait for the answers, and of that for the node's own retry. */
  static final long WAIT_NANOS_MAX = 60_000_000_000L;

  /** The limit of both waits together for a starting speaker, whose restart grace is running. */
  static final long START_NANOS_MAX = 8_000_000_000L;

  private static final int EXCLUDED = ServiceHealth.FULL_WEIGHT + 1;
  private static final int ALL_CHECKS = -1;

  /** An odd factor that puts consecutive ids far apart. */
  private static final long SPREAD = 0x9e3779b97f4a7c15L;

  /** Another member. A draining one is no candidate, and neither is one that is still settling. */
  record Peer(
      String node, boolean settled, boolean draining, Standing standing, ChallengeField field) {}

  private final String name;
  private final Set<ServiceIp> own = new HashSet<>();
  private ServicePlan service;
  private boolean together;
  private int level;
  private int failing;
  private long lagNanos;

  /** The level that applies to all IPs while no challenge is open. */
  private int confirmedLevel;

  private int confirmedFailing;
  private @Nullable Bid confirmedBid;
  private @Nullable Challenge challenge;
  private boolean starting;
  private boolean asking;
  private boolean retrying;
  private long deadlineNanos = Instants.NEVER;

  HealthChange(ServicePlan service) {
    name = service.name();
    this.service = service;
  }

  void plan(ServicePlan next, boolean hasOneOwner) {
    together = hasOneOwner;
    service = next;
    own.retainAll(next.ips());
  }

  /**
   * Takes a new result.
   *
   * @param id for the challenge, if one is needed
   * @param starting whether the speaker has not been a candidate yet. It declares its results at
   *     once, and the challenge delays its candidacy instead
   */
  void record(Event.HealthChanged result, long id, boolean starting) {
    boolean first = lagNanos == 0;
    int before = level;
    level = level(result.health(), result.weight());
    failing = result.failing();
    lagNanos = result.lagNanos();
    this.starting = starting;
    if (lagNanos == 0 || (!starting && (first || level == confirmedLevel))) {
      confirm();
    } else if (starting) {
      confirmedLevel = level;
      ask(id, failing, ALL_CHECKS);
    } else if (level != before) {
      if ((before > confirmedLevel) != isFailure()) {
        deadlineNanos = Instants.NEVER;
      }
      int added = failing & ~confirmedFailing;
      if (isFailure()) {
        ask(id, added == 0 ? failing : added, 0);
      } else {
        ask(id, 0, ALL_CHECKS);
      }
    }
  }

  /**
   * Treats this node's lead over a peer as a recovery. A node that was cut off notices a shared
   * failure last, because its checks time out.
   *
   * @return whether that has opened a challenge
   */
  boolean challengeLead(List<Peer> peers, long id) {
    if (challenge != null || !canRerun()) {
      return false;
    }
    for (Peer peer : peers) {
      for (ServiceIp ip : service.ips()) {
        if (!peer.draining && levelOf(peer, ip) > confirmedLevel) {
          Bid theirs = Objects.requireNonNull(peer.standing.entries().get(ip)).bid();
          confirmedLevel = levelOf(peer, ip);
          confirmedBid =
              new Bid(
                  theirs.health(), /* stable= */ false, Bid.UNLISTED, theirs.weight(), null, null);
        }
      }
    }
    if (confirmedLevel == level) {
      return false;
    }
    // The peers have served the IPs that they hold, while this node had no owner for them.
    peers.forEach(peer -> own.removeAll(peer.standing.held()));
    starting = false;
    ask(id, ALL_CHECKS, ALL_CHECKS);
    return true;
  }

  /**
   * Two services with the same {@code id} share a challenge only if they ask the same of the same
   * nodes. The challenge names one of them, and a node runs no check of a service that excludes it.
   */
  private void ask(long id, int passing, int failingChecks) {
    long asked = (long) passing << Integer.SIZE | Integer.toUnsignedLong(failingChecks);
    int nodes =
        service.eligibility() instanceof Eligibility.Listed(var listed)
            ? listed.keySet().hashCode()
            : 0;
    long shared = (id * SPREAD + nodes) * SPREAD + asked;
    challenge = new Challenge(shared, name.hashCode(), passing, failingChecks);
    retrying = false;
  }

  private boolean isFailure() {
    return level > confirmedLevel;
  }

  /** Ends the challenge, so that the latest result applies to all IPs. */
  private void confirm() {
    confirmedLevel = level;
    confirmedFailing = failing;
    challenge = null;
    asking = false;
    retrying = false;
    deadlineNanos = Instants.NEVER;
  }

  /** Takes the end of a rerun, which may be this node's retry. */
  void ran(long id) {
    if (retrying && challenge != null && challenge.id() == id) {
      confirm();
    }
  }

  /**
   * Follows the election. An IP without an owner stays with its last one, which then resumes first.
   *
   * @param inherited the IPs of this node's previous speaker
   * @param held the IPs that this node holds by a failback time
   */
  void elected(
      String node, Map<ServiceIp, String> owners, Set<ServiceIp> inherited, Set<ServiceIp> held) {
    boolean ownedByAPeer = false;
    for (ServiceIp ip : service.ips()) {
      String owner = owners.get(ip);
      if (node.equals(owner) || inherited.contains(ip) || (owner == null && held.contains(ip))) {
        own.add(ip);
      } else if (owner != null) {
        own.remove(ip);
        ownedByAPeer = true;
      }
    }
    if (together && ownedByAPeer) {
      // An IP that the owner's file lacks has no owner, and must not pass for this node's.
      own.removeIf(ip -> !owners.containsKey(ip) && !inherited.contains(ip));
    }
  }

  /** Advances the open challenge, and returns the retry if it is due now. */
  Effect.@Nullable RunChecks advance(
      List<Peer> peers, Map<ServiceIp, String> owners, boolean stillStarting, long nowNanos) {
    Challenge open = challenge;
    if (open == null) {
      return null;
    }
    if (Instants.hasCome(deadlineNanos, nowNanos) || (starting && !stillStarting)) {
      confirm();
      return null;
    }
    if (retrying) {
      return null;
    }
    List<ServiceIp> ips = waitingIps();
    boolean missing = false;
    boolean moves = false;
    boolean unsteady = false;
    asking = false;
    for (Peer peer : peers) {
      if (isAffected(peer, ips, owners)) {
        Answer answer = peer.field.answerTo(open.id());
        asking = true;
        missing |= answer == null;
        moves |= answer != null && wouldMove(peer, ips);
        unsteady |= answer != null && answer.unsteady();
      }
    }
    // One better candidate is enough to give up an IP, so a silent third node delays nothing.
    if (moves && (!missing || isFailure())) {
      retrying = true;
      deadlineNanos = starting ? deadlineNanos : nowNanos + waitNanos();
      // The checks in question have the opposite state on this node. A slow retry would delay
      // the failover, so it needs a sign that the fault was shared.
      return new Effect.RunChecks(
          open.id(), name, /* passing= */ open.failing(), /* failing= */ open.passing(), !unsteady);
    }
    if (missing) {
      deadlineNanos = Instants.earlier(deadlineNanos, nowNanos + waitNanos());
    } else if (asking || !starting) {
      // A starting speaker may not have met its peers yet.
      confirm();
    }
    return null;
  }

  private long waitNanos() {
    return Math.min(lagNanos + SLACK_NANOS, starting ? START_NANOS_MAX : WAIT_NANOS_MAX);
  }

  /** Returns the IPs that the change could move. */
  private List<ServiceIp> waitingIps() {
    List<ServiceIp> ips = new ArrayList<>(service.ips());
    if (!starting) {
      ips.removeIf(ip -> own.contains(ip) != isFailure());
    }
    return ips;
  }

  private boolean isAffected(Peer peer, List<ServiceIp> ips, Map<ServiceIp, String> owners) {
    for (ServiceIp ip : ips) {
      int theirs = levelOf(peer, ip);
      String owner = owners.get(ip);
      boolean affected;
      if (starting) {
        affected = isCandidate(peer) && theirs != level;
      } else if (isFailure()) {
        affected = !peer.draining && theirs <= level && theirs != EXCLUDED;
      } else {
        affected = owner == null ? !peer.draining : owner.equals(peer.node);
      }
      if (affected && theirs >= 0) {
        return true;
      }
    }
    return false;
  }

  private boolean wouldMove(Peer peer, List<ServiceIp> ips) {
    for (ServiceIp ip : ips) {
      int theirs = levelOf(peer, ip);
      boolean moves = isFailure() ? theirs < level && isCandidate(peer) : theirs > level;
      if (theirs >= 0 && (starting || moves)) {
        return true;
      }
    }
    return false;
  }

  private boolean isCandidate(Peer peer) {
    return peer.settled && !peer.draining && service.eligibility().of(peer.node) != null;
  }

  /** Returns -1 if the peer declares nothing about the IP. */
  private static int levelOf(Peer peer, ServiceIp ip) {
    Standing.Entry entry = peer.standing.entries().get(ip);
    return entry == null ? -1 : level(entry.bid().health(), entry.bid().weight());
  }

  private static int level(ServiceHealth health, int weight) {
    return switch (health) {
      case HEALTHY -> 0;
      case DEMOTED -> weight;
      case EXCLUDED -> EXCLUDED;
    };
  }

  /** Takes the entry that follows from the latest result, and returns the entries to declare. */
  List<Standing.Entry> declare(Standing.Entry latest) {
    Bid before = confirmedBid;
    if (level == confirmedLevel || before == null) {
      confirmedBid = latest.bid();
      return List.of(latest);
    }
    Collection<ServiceIp> waiting = new HashSet<>(waitingIps());
    if (latest.together()) {
      // The owner of one IP owns the service, also while the files list different IPs.
      boolean waits = own.isEmpty() != isFailure();
      return List.of(waits ? new Standing.Entry(before, true, latest.ips()) : latest);
    }
    List<ServiceIp> kept = new ArrayList<>();
    List<ServiceIp> changed = new ArrayList<>();
    for (ServiceIp ip : latest.ips()) {
      (waiting.contains(ip) ? kept : changed).add(ip);
    }
    List<Standing.Entry> entries = new ArrayList<>();
    if (!kept.isEmpty()) {
      entries.add(new Standing.Entry(before, false, kept));
    }
    if (!changed.isEmpty()) {
      entries.add(new Standing.Entry(latest.bid(), false, changed));
    }
    return entries;
  }

  /** Whether the service has checks that every node runs. */
  boolean canRerun() {
    return lagNanos > 0;
  }

  boolean isOpen() {
    return challenge != null;
  }

  /** Returns the challenge to send, or null if no peer has to answer one. */
  @Nullable Challenge sent() {
    return asking ? challenge : null;
  }

  boolean delaysCandidacy() {
    return starting && asking;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
