package dev.starling.speaker.core.cluster;

import static dev.starling.speaker.core.time.Instants.NEVER;

import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.LinkState;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Decides whether a speaker that is alone has lost its peers or is itself cut off. It uses the
 * lease, the witnesses of its links, and a last hello to the missing members.
 */
public final class IsolationDetector {
  /** How long after a suspicion the witness is asked although this speaker is not alone yet. */
  private static final long FORESIGHT_NANOS = 1_000_000_000L;

  /**
   * How long one who is alone waits before it claims, from when its witness answers: everybody who
   * is missing is hailed, and whoever was given up by mistake answers within this time.
   */
  private static final long LAST_CALL_NANOS = 30_000_000L;

  private final WitnessMonitor witness = new WitnessMonitor();
  private boolean permitHeld = true;
  private long suspicionUntilNanos = NEVER;
  private long lastCallNanos = NEVER;
  private boolean called;
  private boolean farewell;
  private boolean doubts;

  /** What the group looks like to one who may be alone. */
  public record GroupState(boolean alone, boolean pair, boolean someoneDraining) {}

  public void permitChanged(boolean held) {
    permitHeld = held;
  }

  public boolean permitHeld() {
    return permitHeld;
  }

  public void suspected(long nowNanos) {
    suspicionUntilNanos = nowNanos + FORESIGHT_NANOS;
  }

  /** A new view: {@code allSaidFarewell} is whether whoever is missing had drained before. */
  public void viewInstalled(boolean allSaidFarewell) {
    farewell = allSaidFarewell;
    lastCallNanos = NEVER;
    called = false;
  }

  public void witnessHeard(long nowNanos) {
    witness.heard(nowNanos);
  }

  public boolean witnessAnswers() {
    return witness.answers();
  }

  /** Whether it is alone, and may claim on links without a witness only. */
  public boolean doubtsWitnessedLinks() {
    return doubts;
  }

  /** Whether one who is alone may claim. */
  public boolean mayClaimAlone() {
    return witness.answers() && called;
  }

  /** Whether the last call has gone out and still runs. */
  public boolean isHailing() {
    return lastCallNanos != NEVER && !called;
  }

  /** Looks anew; the effects are questions to the witness and a call to the missing. */
  public List<Effect> update(GroupState group, Collection<LinkState> links, long nowNanos) {
    if (Instants.hasCome(suspicionUntilNanos, nowNanos)) {
      suspicionUntilNanos = NEVER;
    }
    // Known before it counts: an answer takes longer than a claim should.
    boolean foresight = group.pair() && (suspicionUntilNanos != NEVER || group.someoneDraining());
    boolean needed = group.alone() || foresight || !permitHeld;
    List<Effect> effects = new ArrayList<>();
    for (String link : witness.update(needed, links, nowNanos)) {
      effects.add(new Effect.AskWitness(link));
    }
    doubts = group.alone() && witness.verdict() == WitnessMonitor.Verdict.UNWITNESSED;
    if (!group.alone() || !witness.answers()) {
      lastCallNanos = NEVER;
    } else if (lastCallNanos == NEVER) {
      lastCallNanos = farewell ? nowNanos : nowNanos + LAST_CALL_NANOS;
      effects.add(new Effect.Hail());
    }
    called = Instants.hasCome(lastCallNanos, nowNanos);
    return effects;
  }

  public long deadlineNanos() {
    return Instants.earlier(called ? NEVER : lastCallNanos, witness.deadlineNanos());
  }
}
