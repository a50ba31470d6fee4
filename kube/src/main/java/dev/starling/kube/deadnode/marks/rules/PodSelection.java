package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.model.ObjectName;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses which ready Pods of a dead node are marked as not ready.
 *
 * <p>A mark removes a Pod from all its Services. Suppose that a Pod on n3 serves {@code web}, which
 * is covered and has other Pods, and also {@code admin}, which has no other. If n3 is alive after
 * all, the mark would take {@code admin} down, and if n3 is dead, it would not help {@code admin}.
 * So that Pod is spared ({@code MarkerTest#aPodThatIsTheLastEndpointOfAnotherServiceIsSpared}). An
 * endpoint on another missing node does not count as a replacement, or two nodes could each lose
 * their Pod because of the other's. Likewise, one Service that opts out protects a Pod, whatever
 * its other Services want.
 *
 * @param targets the Pods to mark
 * @param spared the Pods that opt in, but hold the last ready endpoints of some Service
 * @param excused the Pods of backends that opt out, whose annotations no status has checked
 */
record PodSelection(List<PodRef> targets, List<PodRef> spared, List<PodRef> excused) {
  private record Pool(ObjectName service, String family) {
    Pool(Slice slice) {
      this(slice.service(), slice.family());
    }
  }

  /**
   * Selects from the slices of whole namespaces, because a mark affects every Service of its Pod.
   *
   * @param doubtful the nodes whose endpoints may be dead or marked, although the slices show them
   */
  static PodSelection of(
      String node, List<Slice> slices, Scope scope, Set<String> doubtful, Set<Guard> guards) {
    Set<Pool> served = new HashSet<>();
    for (Slice slice : slices) {
      if (slice.endpoints().stream().anyMatch(it -> it.ready() && !doubtful.contains(it.node()))) {
        served.add(new Pool(slice));
      }
    }
    Set<PodRef> wanted = new LinkedHashSet<>();
    Set<PodRef> optedOut = new HashSet<>();
    Set<PodRef> excused = new LinkedHashSet<>();
    Set<PodRef> last = new HashSet<>();
    for (Slice slice : slices) {
      for (Slice.Endpoint endpoint : slice.endpoints()) {
        PodRef pod = endpoint.pod();
        if (pod == null || !endpoint.ready() || !endpoint.node().equals(node)) {
          continue;
        }
        if (scope.services().contains(slice.service())
            || slice.choice() == Slice.Choice.MARK
            || !guards.contains(Guard.NOT_OPTED_IN)) {
          wanted.add(pod);
        } else if (scope.optedOut().contains(slice.service())) {
          optedOut.add(pod);
        } else if (slice.choice() == Slice.Choice.SPARE) {
          excused.add(pod);
        }
        if (!served.contains(new Pool(slice)) && guards.contains(Guard.LAST_ENDPOINT)) {
          last.add(pod);
        }
      }
    }
    wanted.removeAll(optedOut);
    wanted.removeAll(excused);
    return new PodSelection(
        wanted.stream().filter(pod -> !last.contains(pod)).toList(),
        wanted.stream().filter(last::contains).toList(),
        List.copyOf(excused));
  }
}
