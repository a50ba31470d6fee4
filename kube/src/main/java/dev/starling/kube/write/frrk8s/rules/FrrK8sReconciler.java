package dev.starling.kube.write.frrk8s.rules;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to write this node's {@code FRRConfiguration}, the object from which frr-k8s takes
 * the node's BGP peers and routes. Each {@link #step} compares the desired object with the stored
 * one, and returns a write if they differ. That announces and withdraws routes, repeats a failed
 * write, and undoes another client's edit. For one thread.
 *
 * <p><b>A new speaker.</b> n1's speaker restarts, and cannot read a peer's password yet, so its
 * plan is partial. Writing that plan would remove the peer, and end a working session. So the
 * previous speaker's object stays for up to a minute ({@code
 * FrrK8sTest#aNewSpeakerLeavesTheObjectAloneForAMinuteWhileASecretIsUnread}).
 *
 * <p><b>A refused drain.</b> n1 is drained while frr-k8s's webhook is down, so the write that
 * removes its last routes fails, and n1 would go on attracting traffic. A deletion needs no
 * webhook, so the object is deleted instead ({@code FrrK8sTest#aRefusedDrainDeletesTheObject}).
 */
public final class FrrK8sReconciler {
  /** How long the previous speaker's object is preferred to a partial plan. */
  static final long PARTIAL_NANOS = 60_000_000_000L;

  /** Each write makes frr-k8s's webhook list all Nodes and all FRRConfigurations. */
  static final long PAUSE_NANOS = 250_000_000L;

  static final long PAUSE_MAX_NANOS = 4_000_000_000L;

  private final FrrConfigurationName target;
  private final Assessment assessment;
  private final RouteRetention retention = new RouteRetention();
  private @Nullable FrrK8sWrite written;
  private Observed.@Nullable Stored result;
  private @Nullable FrrK8sWrite failed;
  private String failure = "";
  private long failures;
  private long pauseNanos;
  private long answeredNanos;

  /** When this speaker first saw that the stored object is not the desired one. */
  private @Nullable Long firstDifferenceNanos;

  /**
   * The outcome of a step.
   *
   * @param write what to send now; its answer goes to {@link #succeeded} or {@link #failed}
   * @param stored whether the API server has what is desired
   * @param waiting whether time alone can change the outcome
   */
  public record Step(
      @Nullable FrrK8sWrite write, Delivery delivery, boolean stored, boolean waiting) {}

  public FrrK8sReconciler(FrrConfigurationName target) {
    this.target = target;
    assessment = new Assessment(target);
  }

  public Step step(Desired desired, Observed seen, long nowNanos) {
    var translation =
        new Translation(
            target, desired.status().plan().peering(), retention.update(desired, seen, nowNanos));
    Observed.Node node = seen.node();
    FrrK8sWrite wanted =
        node == null
                || node.hostname().isEmpty()
                || translation.peers().isEmpty()
                || desired.phase() == Desired.Phase.STOPPING
            ? new FrrK8sWrite.Delete()
            : translation.object(node, translation.routerId(desired.routerId()));
    boolean stored = seen.current() && isStored(wanted, seen.stored());
    if (stored) {
      failure = "";
    }
    if (!stored
        && seen.current()
        && desired.phase() != Desired.Phase.STOPPING
        && firstDifferenceNanos == null) {
      firstDifferenceNanos = nowNanos;
    }
    FrrK8sWrite write = null;
    if (!stored && mayWrite(desired, seen, nowNanos)) {
      // A deletion needs no webhook, so a drain works while the webhook is down or refuses.
      boolean stuck =
          wanted.equals(failed)
              && translation.prefixes().isEmpty()
              && !seen.storedPrefixes().isEmpty();
      long pause = desired.phase().isEnding() ? Math.min(pauseNanos, PAUSE_NANOS) : pauseNanos;
      if (pause == 0 || nowNanos - answeredNanos >= pause) {
        write = stuck ? new FrrK8sWrite.Delete() : wanted;
      }
    }
    var writes = new Assessment.Writes(stored, failure, failures);
    Delivery delivery = assessment.update(desired, translation, seen, writes, nowNanos);
    return new Step(
        write, delivery, stored, !delivery.frr().converged() || retention.isOverlapping());
  }

  /* The server adds defaults, so the object is compared with the server's own answer. */
  private boolean isStored(FrrK8sWrite wanted, Observed.@Nullable Stored stored) {
    return stored == null
        ? wanted instanceof FrrK8sWrite.Delete
        : wanted.equals(written) && stored.equals(result);
  }

  private boolean mayWrite(Desired desired, Observed seen, long nowNanos) {
    if (desired.phase() == Desired.Phase.STOPPING) {
      return true;
    }
    if (!seen.current()) {
      return false;
    }
    long since = Objects.requireNonNullElse(firstDifferenceNanos, nowNanos);

    boolean inherited = seen.stored() != null && written == null;
    return !inherited || !desired.status().plan().partial() || nowNanos - since >= PARTIAL_NANOS;
  }

  /** Takes the server's answer to a write; null after a deletion. */
  public void succeeded(FrrK8sWrite write, Observed.@Nullable Stored answer, long nowNanos) {
    written = write;
    result = answer;
    failed = null;
    failure = "";
    pauseNanos = PAUSE_NANOS;
    answeredNanos = nowNanos;
  }

  /** Takes the reason why a write failed, beginning with the HTTP status of a refusal. */
  public void failed(FrrK8sWrite write, String why, long nowNanos) {
    failed = write;
    failure = why;
    failures++;
    pauseNanos = Math.clamp(pauseNanos * 2, PAUSE_NANOS, PAUSE_MAX_NANOS);
    answeredNanos = nowNanos;
  }
}
