package dev.starling.speaker.kube.accept.rules;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.kube.model.AddressPool;
import dev.starling.speaker.kube.model.Faults;
import dev.starling.speaker.kube.model.KubeNode;
import dev.starling.speaker.kube.model.Pools;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.kube.model.Violation.ObjectKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One speaker's accepted configuration, which the speakers share through a Lease. A speaker that
 * finds the Lease changed adopts its content, and validates the live objects against that. Not
 * thread-safe.
 */
public final class Acceptance {
  /** How long announcements outlast a pool in use, so that its successor can be created. */
  public static final Duration RENAME_GRACE = Duration.ofSeconds(5);

  private final String namespace;
  private Configuration accepted = Configuration.NONE;
  private @Nullable Configuration stored;
  private @Nullable Configuration announced;
  private @Nullable Long graceEndNanos;
  private @Nullable Reviewed last;

  /**
   * The outcome of a review.
   *
   * @param announced differs from {@code accepted} only during the grace for a rename
   * @param graceNanos what is left of that grace; 0 outside it
   */
  public record Outcome(
      Configuration accepted, Configuration announced, List<Refusal> refusals, long graceNanos) {}

  private record Reviewed(
      Configuration live, List<SortedMap<String, String>> nodes, Review.Result result) {}

  /** {@code namespace} is MetalLB's. */
  public Acceptance(String namespace) {
    this.namespace = namespace;
  }

  /**
   * Reviews the live objects.
   *
   * @param fresh false for objects from the cache file, which must not become the accepted state
   */
  public Outcome review(Configuration live, Snapshot snapshot, boolean fresh, long nowNanos) {
    var nodes = snapshot.nodes().values().stream().map(KubeNode::labels).toList();
    Reviewed now = last;
    if (now == null || !now.live.equals(live) || !now.nodes.equals(nodes)) {
      Configuration before = AcceptedCodec.withPasswords(accepted, live);
      now = new Reviewed(live, nodes, Review.of(before, live, namespace, nodes));
      last = now;
    }
    Configuration next = now.result.accepted();
    if (fresh) {
      accepted = next;
    }
    Configuration held = announced;
    if (graceEndNanos == null && held != null && losesPoolInUse(held, next, snapshot)) {
      graceEndNanos = nowNanos + RENAME_GRACE.toNanos();
    }
    long left = graceEndNanos == null ? 0 : graceEndNanos - nowNanos;
    if (held != null && left > 0) {
      return new Outcome(next, held.completedBy(next), now.result.refusals(), left);
    }
    graceEndNanos = null;
    announced = fresh ? next : null;
    return new Outcome(next, next, now.result.refusals(), 0);
  }

  private static boolean losesPoolInUse(Configuration old, Configuration next, Snapshot snapshot) {
    List<AddressPool> gone =
        old.pools().stream()
            .filter(
                pool -> !next.objects().containsKey(new ObjectKey(Configuration.POOL, pool.name())))
            .toList();
    if (gone.isEmpty()) {
      return false;
    }
    var pools = new Pools(gone, new Faults());
    return snapshot.services().values().stream()
        .flatMap(service -> service.ingress().stream())
        .map(ServiceIp::parse)
        .filter(Objects::nonNull)
        .anyMatch(ip -> pools.having(List.of(ip)) != null);
  }

  /** Takes the stored copy as it was read. Returns whether a new review is due. */
  public boolean adopt(Configuration copy) {
    if (copy.equals(stored)) {
      return false;
    }
    stored = copy;
    accepted = AcceptedCodec.withPasswords(copy, accepted);
    last = null;
    return true;
  }

  /** Records that {@code copy} is stored; null if there is no stored copy. */
  public void setStored(@Nullable Configuration copy) {
    stored = copy;
  }

  /** Returns the copy to store, or null if the stored one is current. */
  public @Nullable Configuration unstored() {
    Configuration copy = AcceptedCodec.withoutPasswords(accepted);
    return last == null || copy.kinds().isEmpty() || copy.equals(stored) ? null : copy;
  }
}
