package dev.starling.core.health.linkcheck;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether any of some neighbours answers on one link. It sends one unicast probe in each
 * interval to the neighbour that answered last. After a miss it retries quickly by broadcast, and
 * also tries the other neighbours in turn. Silence is counted in probes, not in time, so a pause of
 * this process is no evidence.
 */
final class NeighbourProbe {
  /** How long a probe of a quick series waits for its reply. A later reply counts too. */
  static final long RETRY_NANOS = 60_000_000L;

  /** The unanswered probes that mean silence. */
  static final int TRIES = 3;

  private final String link;
  private List<ServiceIp> targets = List.of();
  private @Nullable ServiceIp responder;
  private @Nullable MacAddress responderMac;
  private long misses;
  private long quickUntilMisses = TRIES;
  private boolean outstanding;
  private boolean urgent = true;
  private long sentNanos;
  private long dueNanos = NEVER;
  private int turn;

  NeighbourProbe(String link) {
    this.link = link;
  }

  boolean hasTargets() {
    return !targets.isEmpty();
  }

  List<ServiceIp> targets() {
    return targets;
  }

  boolean answers() {
    return responder != null && misses < TRIES;
  }

  /** Whether the neighbours answer or are silent, or there are none. */
  boolean hasVerdict() {
    return targets.isEmpty() || answers() || (misses >= TRIES && !isQuick());
  }

  /** Whether a neighbour that answered has just missed a probe. */
  boolean isFaltering() {
    return answers() && misses > 0;
  }

  /** Whether a neighbour has answered before, and none does now. */
  boolean hasFallenSilent() {
    return responder != null && !answers() && hasVerdict();
  }

  /** Whether a quick series of probes is under way. */
  boolean isQuick() {
    return hasTargets() && (urgent || (outstanding && misses < quickUntilMisses));
  }

  /** Replaces the neighbours. Without any, the probe forgets all that it knew. */
  void target(List<ServiceIp> next) {
    if (next.equals(targets)) {
      return;
    }
    targets = next;
    if (responder != null && !next.contains(responder)) {
      responder = null;
    }
    if (!answers()) {
      misses = 0;
      outstanding = false;
      hurry();
    }
  }

  /** Starts a quick series now, or prolongs the one that is under way. */
  void hurry() {
    if (!isQuick()) {
      urgent = true;
      outstanding = false;
    }
    quickUntilMisses = misses + TRIES;
  }

  /** Handles a reply, and returns whether it came from one of the neighbours. */
  boolean answered(ServiceIp from, MacAddress mac) {
    if (!targets.contains(from)) {
      return false;
    }
    responder = from;
    responderMac = mac;
    misses = 0;
    quickUntilMisses = TRIES;
    outstanding = false;
    return true;
  }

  /** Sends the probes that are due. */
  void update(long intervalNanos, long nowNanos, StepEffects out) {
    if (targets.isEmpty()) {
      dueNanos = NEVER;
      return;
    }
    if (urgent || Instants.hasCome(nextNanos(intervalNanos), nowNanos)) {
      misses += outstanding ? 1 : 0;
      if (outstanding && misses == quickUntilMisses) {
        outstanding = false;
      } else {
        send(out);
        sentNanos = nowNanos;
      }
    }
    dueNanos = nextNanos(intervalNanos);
  }

  private long nextNanos(long intervalNanos) {
    return sentNanos + (isQuick() ? RETRY_NANOS : intervalNanos);
  }

  private void send(StepEffects out) {
    urgent = false;
    outstanding = true;
    ServiceIp known = responder;
    if (known != null && misses == 0) {
      out.send(OwnLinks.probe(link, known, responderMac));
      return;
    }
    // The neighbour may have a new MAC address, as after the failover of a router.
    ServiceIp first = known == null ? nextInTurn() : known;
    out.send(OwnLinks.probe(link, first, null));
    if (targets.size() > 1) {
      ServiceIp second = nextInTurn();
      out.send(OwnLinks.probe(link, second.equals(first) ? nextInTurn() : second, null));
    }
  }

  private ServiceIp nextInTurn() {
    return targets.get(Math.floorMod(turn++, targets.size()));
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
