package dev.starling.core.absence.stall;

import dev.starling.core.health.linkcheck.LinkEvidence;
import dev.starling.core.health.linkcheck.Reach;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import java.util.Set;
import java.util.SortedMap;

/**
 * Probes the <i>witnesses</i>, usually the routers, when the peers fall silent together.
 *
 * <p>Suppose that the switch passes nothing for half a second. To each speaker all its peers seem
 * to have died, so each would evict the others, and the cluster would fall apart and move its IPs.
 * If the witnesses are silent too, the fault is this host's or the switch's. {@link StallGrace}
 * then tells the failure detector, which suspects nobody while the check runs. The first reply of a
 * witness ends the check, so the failover from a dead peer does not wait. Without a reply the check
 * ends after three timeouts. See {@code OutageSimTest.aPauseOfTheSwitchChangesNoView} and the
 * script {@code switch-pause-in-a-stall}.
 *
 * <p>Times are those of the {@code ListeningClock}, which leaves out the time in which the loop was
 * busy.
 */
final class OutageCheck {
  private static final int ROUNDS_PER_TIMEOUT = 8;
  private static final int ROUNDS_MAX = 3 * ROUNDS_PER_TIMEOUT;

  private final long gapNanos;
  private final OwnLinks own;
  private final Set<String> links;
  private int rounds;
  private long firstProbeNanos;
  private long dueNanos;
  private long answeredNanos = Instants.NEVER;

  /**
   * Starts a check, unless a link has no answering witness. A speaker that is alone may claim on
   * such a link, so waiting would delay a failover.
   *
   * @param startNanos when the first probe is due
   */
  OutageCheck(
      OwnLinks own, SortedMap<String, LinkEvidence> links, long timeoutNanos, long startNanos) {
    this.own = own;
    this.links = links.keySet();
    gapNanos = timeoutNanos / ROUNDS_PER_TIMEOUT;
    boolean witnessed =
        !links.isEmpty() && links.values().stream().allMatch(it -> it.reach() == Reach.WITNESS);
    dueNanos = witnessed ? startNanos : Instants.NEVER;
  }

  /** Ends the check if a witness has replied on the link since the first probe, and says so. */
  boolean endIfAnswered(String link) {
    OwnLinks.Reply reply = own.lastReply(link);
    if (reply == null
        || rounds == 0
        || !links.contains(link)
        || reply.listeningNanos() - firstProbeNanos < 0
        || !end()) {
      return false;
    }
    answeredNanos = reply.listeningNanos();
    return true;
  }

  /** Whether a witness has ended the check before {@code nanos}. */
  boolean wasAnsweredBefore(long nanos) {
    return answeredNanos != Instants.NEVER && answeredNanos - nanos < 0;
  }

  boolean awaitsReply() {
    return rounds > 0 && dueNanos != Instants.NEVER;
  }

  /** Ends the check, and returns whether it was running. */
  boolean end() {
    boolean running = dueNanos != Instants.NEVER;
    dueNanos = Instants.NEVER;
    return running;
  }

  /** Sends the probes that are due, and returns whether it did. */
  boolean probe(long nowNanos, StepEffects out) {
    if (!Instants.hasCome(dueNanos, nowNanos)) {
      return false;
    }
    links.forEach(link -> own.ask(link, out));
    firstProbeNanos = rounds == 0 ? nowNanos : firstProbeNanos;
    rounds++;
    dueNanos = rounds < ROUNDS_MAX ? nowNanos + gapNanos : Instants.NEVER;
    return true;
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
