package dev.starling.core.absence.primary;

import dev.starling.core.Effect;
import dev.starling.core.absence.primary.Rival.Presence;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Follows one other host through views and restarts, and derives its {@link Rival}. */
final class RivalTracker {
  private static final long PING_NANOS = 200_000_000L;

  private final String node;
  private Presence presence = Presence.MISSING;
  private long sinceNanos;
  private @Nullable Declaration received;
  private @Nullable Declaration declared;
  private NavigableSet<Long> declaredDelays = new TreeSet<>();
  private boolean undemoted;
  private boolean unknown;
  private boolean waits = true;
  private boolean dismissed;
  private long pingNanos = Instants.NEVER;
  private long deadlineNanos = Instants.NEVER;

  RivalTracker(String node, long nowNanos) {
    this.node = node;
    sinceNanos = nowNanos;
  }

  /**
   * Records that the host is a member.
   *
   * @param described whether its fields have arrived
   * @param field null if it sends none, because it has no such service or runs an older release
   */
  void present(boolean settled, boolean described, @Nullable Declaration field, long nowNanos) {
    sinceNanos = presence.isMember() ? sinceNanos : nowNanos;
    presence = settled ? Presence.SETTLED : Presence.SETTLING;
    dismissed = false;
    if (described) {
      waits = field != null;
      Declaration next = Objects.requireNonNullElse(field, Declaration.NONE);
      if (!next.equals(received)) {
        received = next;
        boolean completes = next.partial() && declared != null && !declared.partial();
        declare(completes ? next.completedBy(Objects.requireNonNull(declared)) : next);
      }
    }
    unknown = !described || declared == null || declared.partial();
  }

  /** Records that the host is no member. */
  void absent(boolean drained, long nowNanos) {
    if (presence.isMember()) {
      presence = drained ? Presence.STOPPED : Presence.MISSING;
      sinceNanos = nowNanos;
      received = null;
      unknown = false;
    }
  }

  private void declare(Declaration next) {
    declared = next;
    declaredDelays = new TreeSet<>();
    next.entries().values().forEach(entry -> declaredDelays.add(entry.delayNanos()));
    undemoted = next.entries().values().stream().anyMatch(Declaration.Entry::undemoted);
  }

  /** An application that could not be demoted may serve for as long as its host lives. */
  void hostAnswered(long nowNanos) {
    sinceNanos = pingNanos == Instants.NEVER ? sinceNanos : nowNanos;
  }

  /** Takes the operator's word that an absent host serves nothing. */
  void dismiss() {
    if (!presence.isMember()) {
      dismissed = true;
      declare(Declaration.NONE);
    }
  }

  /** Whether the host waits for an owner that falls silent. */
  boolean waits() {
    return waits;
  }

  /** Returns the declaration of a member; that of an absent host is empty. */
  Declaration declaredAsMember() {
    return presence.isMember() && declared != null ? declared : Declaration.NONE;
  }

  /**
   * Returns the host's state; null if it cannot delay any claim.
   *
   * @param delays those of this node's services
   * @param backedNanos since when this side may promote; NEVER if it may not
   */
  @Nullable Rival rival(
      NavigableSet<Long> delays, long backedNanos, long nowNanos, StepEffects out) {
    deadlineNanos = Instants.NEVER;
    if (presence == Presence.STOPPED
        && backedNanos == Instants.NEVER
        && nowNanos - sinceNanos > Delays.SKEW_NANOS) {
      // It may start again where this node cannot hear it.
      presence = Presence.MISSING;
    }
    long silentNanos = 0;
    long outvotedNanos = 0;
    if (unknown || !presence.isMember()) {
      silentNanos = passed(delays, sinceNanos, nowNanos);
      if (backedNanos != Instants.NEVER) {
        outvotedNanos = passed(delays, Instants.later(sinceNanos, backedNanos), nowNanos);
        if (deadlineNanos == Instants.NEVER && !presence.isMember()) {
          declare(Declaration.NONE);
        }
      }
    }
    ping(nowNanos, out);
    Declaration known = Objects.requireNonNullElse(declared, Declaration.NONE);
    return dismissed ? null : new Rival(node, presence, known, unknown, silentNanos, outvotedNanos);
  }

  /** Rounds the time down to a delay, so that the election runs only when one of them ends. */
  private long passed(NavigableSet<Long> delays, long fromNanos, long nowNanos) {
    long passed = 0;
    for (NavigableSet<Long> each : List.of(delays, declaredDelays)) {
      passed = Math.max(passed, Objects.requireNonNullElse(each.floor(nowNanos - fromNanos), 0L));
      Long next = each.higher(nowNanos - fromNanos);
      if (next != null) {
        deadlineNanos = Instants.earlier(deadlineNanos, fromNanos + next);
      }
    }
    return passed;
  }

  private void ping(long nowNanos, StepEffects out) {
    if (!undemoted || presence.isMember()) {
      pingNanos = Instants.NEVER;
    } else if (pingNanos == Instants.NEVER || Instants.hasCome(pingNanos, nowNanos)) {
      pingNanos = nowNanos + PING_NANOS;
      out.frame(new Effect.PingHost(node));
    }
  }

  long deadlineNanos() {
    return Instants.earlier(deadlineNanos, pingNanos);
  }
}
