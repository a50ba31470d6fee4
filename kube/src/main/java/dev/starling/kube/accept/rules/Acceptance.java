package dev.starling.kube.accept.rules;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One speaker's accepted configuration and kept IPs. The <em>accepted</em> version of a pool,
 * advertisement or BGP object is its last one that {@link Review} did not refuse. A <em>kept</em>
 * IP is one that a Service still uses, although its pool or advertisement is gone ({@link
 * IpsInUse}). Not thread-safe.
 *
 * <p>Both depend on history, which the speakers may see differently. Suppose that two overlapping
 * pools are created at once, and n1 sees A first, and n2 sees B first. Each would refuse the other
 * pool for good, and they would disagree on which IPs to announce. So the speakers share one copy
 * through a Lease object. A speaker that finds it changed adopts its content, and validates the
 * live objects against that. The same copy tells a restarted speaker what was in force. {@code
 * RefusedEditsTest.speakersThatSawTwoOverlappingPoolsInDifferentOrdersAgree} shows the example.
 */
public final class Acceptance {
  /** The kubelets bring a changed ConfigMap to their nodes within about two minutes. */
  public static final Duration SETTINGS_LAG = Duration.ofMinutes(3);

  private final String namespace;
  private final IpsInUse inUse;
  private Accepted accepted = Accepted.NONE;
  private @Nullable Accepted stored;
  private @Nullable Reviewed last;

  /** The pools of this speaker's settings when the Lease last had the same. */
  private @Nullable List<AdvertisedPool> storedOwn;

  /** When the Lease was first seen with newer pools of the settings than this speaker has. */
  private @Nullable Long supersededNanos;

  /** The outcome of a review. */
  public record Outcome(Accepted accepted, List<Refusal> refusals, IpsInUse.Result inUse) {
    /** Returns the pool that announces each Service whose IPs are kept. */
    public Map<ObjectName, AdvertisedPool> keptPools() {
      return inUse.entries().stream()
          .collect(Collectors.toMap(IpsInUse.Entry::service, it -> it.kept().pool()));
    }
  }

  /** The last review and its inputs. Most snapshots differ only in Services, and reuse it. */
  private record Reviewed(
      Configuration live,
      List<SortedMap<String, String>> nodes,
      Review.Result result,
      PoolsInForce pools) {}

  /** {@code namespace} is MetalLB's. */
  public Acceptance(String namespace) {
    this.namespace = namespace;
    inUse = new IpsInUse(namespace);
  }

  /**
   * Reviews the live objects.
   *
   * @param isOurs whether a Service has a class that the speakers announce
   * @param fresh false for objects from the cache file, which must not become the accepted state
   */
  public Outcome review(
      Configuration live, Snapshot snapshot, Predicate<KubeService> isOurs, boolean fresh) {
    var nodes = snapshot.nodes().values().stream().map(KubeNode::labels).toList();
    Reviewed now = last;
    if (now == null || !now.live.equals(live) || !now.nodes.equals(nodes)) {
      Configuration before = AcceptedCodec.withPasswords(accepted.configuration(), live);
      Review.Result result = Review.of(before, live, namespace, nodes);
      now = new Reviewed(live, nodes, result, new PoolsInForce(result.accepted()));
      last = now;
    }
    List<KubeService> services = snapshot.services().values().stream().filter(isOurs).toList();
    IpsInUse.Result kept = inUse.apply(now.pools, services, fresh);
    var next = new Accepted(now.result.accepted(), IpsInUse.byUid(kept.entries()), kept.yielded());
    if (fresh) {
      accepted = next;
    }
    return new Outcome(next, now.result.refusals(), kept);
  }

  /** Records that another machine announces {@code ip}. Returns whether a new review is due. */
  public boolean yieldTo(ServiceIp ip, String mac) {
    return inUse.yieldTo(ip, mac);
  }

  /** Takes the stored copy as it was read. Returns whether a new review is due. */
  public boolean adopt(Accepted copy) {
    if (copy.equals(stored)) {
      return false;
    }
    stored = copy;
    inUse.adopt(copy);
    accepted =
        new Accepted(
            AcceptedCodec.withPasswords(copy.configuration(), accepted.configuration()),
            copy.kept(),
            copy.yielded());
    last = null;
    return true;
  }

  /** Records that {@code copy} is stored; null if there is no stored copy. */
  public void setStored(@Nullable Accepted copy) {
    stored = copy;
    if (copy != null) {
      inUse.adopt(copy);
      storedOwn = copy.configuration().ownPools();
    }
  }

  /** Returns the copy to store, or null if the stored one is current or newer. */
  public @Nullable Accepted unstored(long nowNanos) {
    Configuration own = AcceptedCodec.withoutPasswords(accepted.configuration());
    if (last == null || own.kinds().isEmpty()) {
      return null;
    }
    compareSettings(own.ownPools(), nowNanos);
    if (awaitsSettings(nowNanos)) {
      return null;
    }
    var copy = new Accepted(own, accepted.kept(), accepted.yielded());
    return copy.equals(stored) ? null : copy;
  }

  /** Whether the stored copy must be read again later, although nothing changes here. */
  public boolean isUnsettled() {
    return supersededNanos != null || !accepted.kept().isEmpty();
  }

  /**
   * Whether another speaker has stored a change of the settings that has not arrived here yet.
   *
   * <p>The kubelet of n1 brings a new pool a minute before that of n2. If n2 wrote its older pools
   * back, the two would overwrite each other, and n2 would not learn of the new range. So n2 leaves
   * the Lease alone for {@link #SETTINGS_LAG}. {@code IpsInUseTest} shows that.
   */
  private boolean awaitsSettings(long nowNanos) {
    return supersededNanos != null && nowNanos - supersededNanos < SETTINGS_LAG.toNanos();
  }

  /** Records since when the stored pools have differed from this speaker's unchanged ones. */
  private void compareSettings(List<AdvertisedPool> own, long nowNanos) {
    boolean same = stored == null || stored.configuration().ownPools().equals(own);
    if (stored != null && same) {
      storedOwn = own;
    }
    if (same || !own.equals(storedOwn)) {
      supersededNanos = null;
    } else if (supersededNanos == null) {
      supersededNanos = nowNanos;
    }
  }
}
