package dev.starling.speaker.app;

import dev.starling.membership.Membership;
import dev.starling.membership.Problem;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.config.DeadNodeMode;
import dev.starling.speaker.config.KubernetesSection;
import dev.starling.speaker.config.SpeakerSettings;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.kube.deadnode.rules.MarkerStatus;
import dev.starling.speaker.kube.deadnode.rules.Standing;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.report.overview.peers.PeerQueries;
import dev.starling.speaker.source.PlanSource;
import dev.starling.speaker.source.deadnode.DeadNodes;
import dev.starling.speaker.source.deadnode.HostProber;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects the marking of dead nodes' Pods to a speaker. It does nothing while that is off. */
final class DeadNodeWiring {
  private static final Duration STATUS_LIMIT = Duration.ofMillis(100);

  private final @Nullable DeadNodes deadNodes;
  private final String namespace;

  DeadNodeWiring(SpeakerSettings config, PeerQueries peers) {
    KubernetesSection kubernetes = config.kubernetes();
    DeadNodeMode mode = config.deadNodes();
    namespace = kubernetes == null ? "" : kubernetes.namespace();
    deadNodes =
        kubernetes == null || mode == DeadNodeMode.IGNORE
            ? null
            : new DeadNodes(
                config.node(),
                mode == DeadNodeMode.MARK,
                kubernetes.deadNodesAllServices(),
                kubernetes.events(),
                peers);
  }

  /** Call it before the group is joined. */
  MembershipEvents listenTo(MembershipEvents events) {
    return deadNodes == null ? events : events.observedBy(deadNodes);
  }

  /** Call it before the plan source starts to watch. */
  void start(PlanSource plans, PortTable ports, Loop loop, Membership membership) {
    if (deadNodes != null) {
      var prober = new HostProber(ports::solicit, HostProber.KUBELET_PORT);
      ports.onNeighbourReply(prober::neighbourAnswered);
      plans.supply(deadNodes);
      deadNodes.start(prober, () -> standing(loop, membership));
    }
  }

  private static Standing standing(Loop loop, Membership membership) {
    long askedNanos = System.nanoTime();
    SpeakerStatus status = loop.status(STATUS_LIMIT);
    SpeakerStatus.ViewStatus view = status.view();
    // A loop that does not answer leaves an old status.
    if (view == null || askedNanos - status.atNanos() > STATUS_LIMIT.toNanos()) {
      return Standing.NONE;
    }
    long until = membership.permitUntilNanos();
    return new Standing(
        loop.isSettled() && view.members().getFirst().self(),
        status.majority(),
        until == Long.MAX_VALUE || until - System.nanoTime() > 0);
  }

  @Nullable MarkerStatus status() {
    return deadNodes == null ? null : deadNodes.status();
  }

  List<Problem> problems() {
    return deadNodes == null ? List.of() : deadNodes.problems(namespace);
  }

  void close() {
    if (deadNodes != null) {
      deadNodes.close();
    }
  }
}
