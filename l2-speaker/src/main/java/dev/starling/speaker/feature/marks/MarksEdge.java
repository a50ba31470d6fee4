package dev.starling.speaker.feature.marks;

import dev.starling.core.SpeakerStatus;
import dev.starling.core.step.problems.Problem;
import dev.starling.kube.deadnode.marks.DeadNodes;
import dev.starling.kube.deadnode.marks.rules.Authority;
import dev.starling.kube.deadnode.marks.rules.MarkerStatus;
import dev.starling.membership.Membership;
import dev.starling.membership.PeerQueries;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.marks.MarkSettings;
import dev.starling.speaker.feature.ClusterContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import java.time.Duration;
import java.util.List;

/** Connects {@link DeadNodes}, which writes the marks, to the group and to the API server. */
final class MarksEdge implements FeatureEdge {
  private static final Duration STATUS_LIMIT = Duration.ofMillis(100);

  private final DeadNodes deadNodes;
  private final String namespace;

  MarksEdge(String node, KubernetesSection kubernetes, PeerQueries peers) {
    namespace = kubernetes.namespace();
    deadNodes = new DeadNodes(node, MarkSettings.of(kubernetes), kubernetes.events(), peers);
  }

  @Override
  public void listenTo(MembershipEvents group) {
    group.observedBy(deadNodes);
  }

  @Override
  public void attachToCluster(ClusterContext cluster) {
    cluster.plans().supply(deadNodes);
    deadNodes.start(cluster.prober(), () -> standing(cluster.loop(), cluster.membership()));
  }

  /** Returns whether this speaker coordinates the view, has a majority, and has its lease. */
  private static Authority standing(Loop loop, Membership membership) {
    long askedNanos = System.nanoTime();
    SpeakerStatus status = loop.status(STATUS_LIMIT);
    SpeakerStatus.ViewStatus view = status.view();
    // A loop that does not answer leaves an old status.
    if (view == null || askedNanos - status.atNanos() > STATUS_LIMIT.toNanos()) {
      return Authority.NONE;
    }
    long until = membership.leaseUntilNanos();
    return new Authority(
        loop.isSettled() && view.members().getFirst().self(),
        status.majority(),
        until == Long.MAX_VALUE || until - System.nanoTime() > 0);
  }

  @Override
  public List<Problem> clusterProblems() {
    return deadNodes.problems(namespace);
  }

  @Override
  public MarkerStatus counters() {
    return deadNodes.status();
  }

  @Override
  public void beginStop() {
    deadNodes.close();
  }
}
