package dev.starling.kube.accept.rules;

import dev.starling.kube.model.ObjectFaults;
import dev.starling.kube.model.Pools;
import dev.starling.kube.model.Violation;
import dev.starling.kube.model.Violation.ObjectKey;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.plan.bgp.BgpChecks;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Accepts each change of the configuration that adds no violation, as an admission webhook would.
 *
 * <p>Suppose that one {@code kubectl apply} breaks the range of pool A, and extends pool B. Taking
 * both changes would silence the IPs of A, and refusing both would let one typo block all later
 * edits. So the review tries all changes together, refuses those that are to blame for a new
 * violation, and tries the rest again. A keeps its last accepted version, and B grows. {@code
 * RefusedEditsTest.validChangesApplyBesideARefusedOne} shows such a case.
 *
 * <p>Only changes are checked: the first objects of a kind are accepted as they are, so that an
 * upgrade stops nothing that runs.
 *
 * <p>Pools and L2Advertisements never depend on BGP objects. Some speakers do not read those, and
 * would otherwise accept other pools than their peers.
 */
public final class Review {
  private static final Set<String> BGP_KINDS =
      Stream.of(BgpKind.values()).map(BgpKind::title).collect(Collectors.toSet());

  /** A pass may refuse a change because of another that it refuses later. The next accepts it. */
  private static final int PASSES_MAX = 8;

  private final Configuration written;
  private final SortedMap<ObjectKey, Refusal> refusals = new TreeMap<>();
  private Configuration accepted;

  /** The configuration in force, and the changes that it lacks. */
  public record Result(Configuration accepted, List<Refusal> refusals) {}

  private Review(Configuration before, Configuration live) {
    accepted = before.completedBy(live);
    written = live.completedBy(before);
  }

  /**
   * Reviews the differences between {@code before} and {@code live}.
   *
   * @param namespace MetalLB's
   * @param nodes the labels of each node
   */
  public static Result of(
      Configuration before,
      Configuration live,
      String namespace,
      List<SortedMap<String, String>> nodes) {
    var review = new Review(before, live);
    for (String kind : List.of(Configuration.OWN_POOL, Configuration.POOL)) {
      review.settle(Set.of(kind), trial -> PoolChecks.ofPools(kind, trial));
    }
    review.settle(Set.of(Configuration.LAYER2), PoolChecks::ofAdvertisements);
    review.settle(BGP_KINDS, trial -> review.checkBgp(trial, namespace, nodes));
    return new Result(review.accepted, List.copyOf(review.refusals.values()));
  }

  private SortedSet<ObjectKey> changes(Set<String> kinds) {
    return Stream.concat(accepted.objects().keySet().stream(), written.objects().keySet().stream())
        .filter(key -> kinds.contains(key.kind()))
        .filter(key -> !Objects.equals(accepted.objects().get(key), written.objects().get(key)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void settle(Set<String> kinds, Function<Configuration, List<Violation>> check) {
    Set<Violation> old = new HashSet<>(check.apply(accepted));
    for (int pass = 0; pass < PASSES_MAX; pass++) {
      refusals.keySet().removeIf(key -> kinds.contains(key.kind()));
      // All changes are tried together, so that two pools can exchange their ranges.
      SortedSet<ObjectKey> trying = changes(kinds);
      while (!trying.isEmpty()) {
        Configuration trial = applying(trying);
        if (!refuse(check.apply(trial).stream().filter(it -> !old.contains(it)).toList(), trying)) {
          accepted = trial;
          break;
        }
      }
      if (trying.isEmpty()) {
        return;
      }
    }
  }

  private Configuration applying(Set<ObjectKey> changes) {
    SortedMap<ObjectKey, Object> objects = new TreeMap<>(accepted.objects());
    changes.forEach(key -> objects.compute(key, (_, _) -> written.objects().get(key)));
    return new Configuration(accepted.kinds(), objects);
  }

  /**
   * Removes the changes that are to blame from {@code trying}, and returns whether any were. Among
   * the changes in one violation, a creation is blamed before an edit, and an edit before a
   * deletion. So a new pool that overlaps an edited one does not undo that edit.
   */
  private boolean refuse(List<Violation> violations, Set<ObjectKey> trying) {
    List<Violation> caused =
        violations.stream().filter(it -> !Collections.disjoint(it.objects(), trying)).toList();
    // An object that is invalid by itself goes first, so that it displaces no other change.
    List<Violation> own = caused.stream().filter(it -> it.objects().size() == 1).toList();
    SortedMap<ObjectKey, Refusal> blamed = new TreeMap<>();
    for (Violation violation : own.isEmpty() ? caused : own) {
      if (Collections.disjoint(violation.objects(), blamed.keySet())) {
        ObjectKey key =
            violation.objects().reversed().stream()
                .filter(trying::contains)
                .min(Comparator.comparing(this::changeOf))
                .orElseThrow();
        blamed.put(key, new Refusal(key, changeOf(key), violation.reason(), text(violation, key)));
      }
    }
    refusals.putAll(blamed);
    return trying.removeAll(blamed.keySet());
  }

  private static String text(Violation violation, ObjectKey blamed) {
    ObjectKey subject = violation.objects().getLast();
    return subject.kind().equals(blamed.kind())
        ? violation.detail()
        : subject + " needs it: " + violation.detail();
  }

  private Refusal.Change changeOf(ObjectKey key) {
    if (!accepted.objects().containsKey(key)) {
      return Refusal.Change.CREATION;
    }
    return written.objects().containsKey(key) ? Refusal.Change.EDIT : Refusal.Change.DELETION;
  }

  private List<Violation> checkBgp(
      Configuration trial, String namespace, List<SortedMap<String, String>> nodes) {
    List<Pools.Pool> pools = new Pools(trial.pools(), new ObjectFaults()).all();
    return BgpChecks.of(trial::all, accepted.all(BgpKind.COMMUNITY), namespace, pools, nodes);
  }
}
