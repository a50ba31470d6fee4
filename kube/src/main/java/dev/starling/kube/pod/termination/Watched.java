package dev.starling.kube.pod.termination;

import dev.starling.kube.client.json.JsonTree;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the watches know of the speaker's Pod, its Node and its DaemonSet at one moment. {@link
 * TerminationWatch} builds it, and {@link TerminationQuery} decides from it whether a SIGTERM is a
 * restart or a stop.
 *
 * <p>It keeps the states of open watches apart from those of closed ones. Suppose that n1's watch
 * of the DaemonSet has closed, and the DaemonSet is then deleted. By the old state the deletion of
 * n1's Pod looks like a rollout, and n1 would keep its IPs for a speaker that never comes. So an
 * old state counts only if the API server cannot be asked. See {@code
 * TerminationQueryTest.aDaemonSetThatWasOnlyListedCountsOnlyIfTheServerIsAway}.
 */
record Watched(Seen pod, Seen node, Seen daemonSet) {
  /**
   * The last state of one object.
   *
   * @param object null before the first list; without fields if the object does not exist
   * @param current whether its watch is open
   */
  record Seen(@Nullable JsonTree object, boolean current) {
    static final Seen NEVER = new Seen(null, false);

    private @Nullable JsonTree ifCurrent() {
      return current ? object : null;
    }
  }

  /**
   * Decides from the open watches. They decide nothing while they show no cause for the signal:
   * either the Pod's watch lags behind the kubelet's, or the node shuts down.
   */
  Optional<Termination> current(String podUid) {
    return decide(podUid, pod.ifCurrent(), node.ifCurrent(), daemonSet.ifCurrent());
  }

  /** Decides in the same way from the last states, also those of a watch that is not open. */
  Optional<Termination> lastKnown(String podUid) {
    return decide(podUid, pod.object, node.object, daemonSet.object);
  }

  /** Returns whether an open watch may still bring the Pod's deletion. */
  boolean mayCatchUp() {
    return pod.current && pod.object != null && !Termination.isDeleted(pod.object);
  }

  private static Optional<Termination> decide(
      String podUid,
      @Nullable JsonTree pod,
      @Nullable JsonTree node,
      @Nullable JsonTree daemonSet) {
    return pod == null || node == null
        ? Optional.empty()
        : Termination.of(podUid, pod, node, daemonSet);
  }
}
