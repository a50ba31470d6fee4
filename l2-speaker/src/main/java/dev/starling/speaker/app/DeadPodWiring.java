package dev.starling.speaker.app;

import dev.starling.core.Event;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.DeadNodeProber;
import dev.starling.membership.Membership;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.connections.deadpods.DeadPods;
import dev.starling.speaker.connections.reset.ResetWorker;
import dev.starling.speaker.feature.ClusterContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.hostprobe.HostProbes;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.source.PlanSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Connects the avoidance of a dead node's Pods to a speaker on Kubernetes. */
final class DeadPodWiring {
  private static final Duration STATUS_LIMIT = Duration.ofMillis(100);

  private final @Nullable DeadPods deadPods;
  private final List<FeatureEdge> features;
  private SpeakerSettings settings;
  private Map<ServiceIp, ConnectionRule> connections = Map.of();

  DeadPodWiring(SpeakerSettings config, ResetWorker resets, List<FeatureEdge> features) {
    this.features = features;
    settings = config;
    deadPods =
        config.kubernetes() == null
            ? null
            : new DeadPods(config.node(), config.cluster(), resets::wakeOfPods);
  }

  /** Call it before the group is joined. */
  void listenTo(MembershipEvents events) {
    if (deadPods != null) {
      events.observedBy(deadPods);
    }
  }

  synchronized void configure(SpeakerSettings changed) {
    settings = changed;
    if (deadPods != null) {
      deadPods.configure(changed, connections, SpeakerFeatures.coverDirectConnections(changed));
    }
  }

  synchronized void plan(Event.PlanChanged plan) {
    connections = plan.connections();
    configure(settings);
  }

  /**
   * Call it before the plan source starts to watch. It also attaches the features to the cluster,
   * which share the prober.
   */
  void start(
      PlanSource plans, PortTable ports, HostProbes hosts, Loop loop, Membership membership) {
    if (deadPods == null) {
      return;
    }
    var prober =
        new DeadNodeProber(
            (ip, wait, probes) ->
                ports.onLinksOf(ip, (link, mac) -> hosts.ask(link, ip, mac, wait, probes)),
            DeadNodeProber.KUBELET_PORT);
    plans.supply(deadPods);
    deadPods.prepare(prober, () -> isConnected(loop.status(STATUS_LIMIT)));
    var cluster = new ClusterContext(plans, loop, membership, prober);
    features.forEach(feature -> feature.attachToCluster(cluster));
  }

  /** The state of a drained speaker hides its isolation. */
  private static boolean isConnected(SpeakerStatus status) {
    return status.state() == SpeakerState.ACTIVE
        || (status.state() == SpeakerState.DRAINING && status.witnessed());
  }

  List<Problem> problems() {
    return deadPods == null ? List.of() : deadPods.problems();
  }

  void close() throws InterruptedException {
    if (deadPods != null) {
      deadPods.close();
    }
  }
}
