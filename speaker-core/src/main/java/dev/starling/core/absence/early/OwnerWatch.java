package dev.starling.core.absence.early;

import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.membership.MemberId;
import java.util.SortedMap;

/**
 * Judges whether the host of one owner is dead, from constant probes of its kernel.
 *
 * <p>Suppose that n1 misses the probes of its successor n2. n2's own port may have failed, or the
 * switch may pause. So n2 asks for a <i>second opinion</i> at the first miss: from a third member,
 * or in a pair from the witness. n1 counts as dead if it has missed the probes of a whole timeout
 * on every shared link, and the second opinion agrees. Any reply starts the count again.
 */
final class OwnerWatch {
  /** The first source of a second opinion may be late, so another one is asked once. */
  private static final int QUESTIONS_MAX = 2;

  final MemberId member;
  final DescribedHost host;

  /** The probes of its kernel, by link. */
  final SortedMap<String, WatchedHost> probes;

  private final ShortTimers timers;

  /** Whether the last result was a reply. */
  private boolean answered;

  // The present silence.
  private int questions;
  private long firstQuestion;
  private long askedNanos = Instants.NEVER;

  /** How many misses show a death now that the second opinion agrees; 0 until it does. */
  private long missesNeeded;

  OwnerWatch(MemberId member, DescribedHost host, ShortTimers timers) {
    this.member = member;
    this.host = host;
    this.timers = timers;
    probes = host.probes(ProbeOrder.Pace.standing(timers.gapNanos()));
  }

  /**
   * Follows the probes' results, and returns whether the host is certainly alive. A single reply
   * may be that of a switch with ARP suppression, to a broadcast of this host's kernel.
   */
  boolean probed() {
    boolean replied = false;
    for (WatchedHost each : probes.values()) {
      replied |= each.hasJustReplied();
    }
    if (replied) {
      questions = 0;
      askedNanos = Instants.NEVER;
      missesNeeded = 0;
    }
    boolean twice = replied && answered && misses() == 0;
    answered = misses() == 0;
    return twice;
  }

  /** Returns the misses on the best link. A link on which the host never answered says nothing. */
  long misses() {
    long fewest = Long.MAX_VALUE;
    for (WatchedHost each : probes.values()) {
      fewest = each.hasAnsweredUnicast() ? Math.min(fewest, each.misses()) : fewest;
    }
    return fewest == Long.MAX_VALUE ? 0 : fewest;
  }

  boolean needsOpinion() {
    return missesNeeded == 0
        && questions < QUESTIONS_MAX
        && misses() > 2L * questions * timers.misses();
  }

  /** Returns how often a second opinion has been asked for in this silence. */
  int questions() {
    return questions;
  }

  /** Records a question. Its {@code number} is higher than that of any earlier one. */
  void asked(long number, long nowNanos) {
    firstQuestion = questions++ == 0 ? number : firstQuestion;
    askedNanos = nowNanos;
  }

  /** A third member has found the host silent too, after the question with this number. */
  void confirmed(long number, long nowNanos) {
    if (awaitsOpinion(nowNanos) && number >= firstQuestion) {
      missesNeeded = timers.misses();
    }
  }

  /**
   * Takes a witness's reply as the second opinion. An outage may have ended just before it, and may
   * also cost the probe that is under way. So one more probe must follow.
   */
  void hearWitnesses(OwnLinks links, long nowNanos) {
    for (String link : probes.keySet()) {
      OwnLinks.Reply reply = links.lastReply(link);
      if (awaitsOpinion(nowNanos) && reply != null && reply.nanos() - askedNanos > 0) {
        missesNeeded = Math.max(timers.misses(), misses() + 2);
      }
    }
  }

  private boolean awaitsOpinion(long nowNanos) {
    return missesNeeded == 0
        && askedNanos != Instants.NEVER
        && nowNanos - askedNanos < SecondOpinions.VALID_NANOS;
  }

  /** Whether the host is dead. The verdict lasts for a moment, and is then left to the view. */
  boolean isDead(long nowNanos) {
    return missesNeeded > 0
        && misses() >= missesNeeded
        && nowNanos - askedNanos < timers.timeoutNanos() + 2 * SecondOpinions.VALID_NANOS;
  }

  /** Returns when the last probe left that had a reply. */
  long lastHeardNanos(long nowNanos) {
    return nowNanos - (misses() + 1) * timers.gapNanos();
  }
}
