package dev.starling.speaker.app;

import dev.starling.core.Event;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.DeadNodeProber;
import dev.starling.kube.deadnode.marks.DeadNodes;
import dev.starling.kube.deadnode.marks.rules.Authority;
import dev.starling.kube.deadnode.marks.rules.MarkerStatus;
import dev.starling.membership.Membership;
import dev.starling.membership.PeerQueries;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.marks.DeadNodeMode;
import dev.starling.settings.config.marks.MarkSettings;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.connections.deadpods.DeadPods;
import dev.starling.speaker.connections.reset.ResetWorker;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.source.PlanSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects the avoiding and the marking of dead nodes' Pods to a speaker on Kubernetes. */
final class DeadNodeWiring {
  private static final Duration STATUS_LIMIT = Duration.ofMillis(100);

  private final @Nullable DeadNodes deadNodes;
  private final @Nullable DeadPods deadPods;
  private final String namespace;
  private SpeakerSettings settings;
  private Map<ServiceIp, ConnectionRule> connections = Map.of();

  DeadNodeWiring(SpeakerSettings config, PeerQueries peers, ResetWorker resets) {
    settings = config;
    KubernetesSection kubernetes = config.kubernetes();
    DeadNodeMode mode = MarkSettings.of(config).mode();
    namespace = kubernetes == null ? "" : kubernetes.namespace();
    deadPods =
        kubernetes == null
            ? null
            : new DeadPods(config.node(), config.cluster(), resets::wakeOfPods);
    deadNodes =
        kubernetes == null || mode == DeadNodeMode.IGNORE
            ? null
            : new DeadNodes(config.node(), MarkSettings.of(config), kubernetes.events(), peers);
  }

  /** Call it before the group is joined. */
  MembershipEvents listenTo(MembershipEvents events) {
    Stream.<Membership.Listener>concat(Stream.ofNullable(deadPods), Stream.ofNullable(deadNodes))
        .forEach(events::observedBy);
    return events;
  }

  synchronized void configure(SpeakerSettings changed) {
    settings = changed;
    if (deadPods != null) {
      deadPods.configure(changed, connections);
    }
  }

  synchronized void plan(Event.PlanChanged plan) {
    connections = plan.connections();
    configure(settings);
  }

  /** Call it before the plan source starts to watch. */
  void start(PlanSource plans, PortTable ports, Loop loop, Membership membership) {
    if (deadPods == null) {
      return;
    }
    var prober = new DeadNodeProber(ports::solicit, DeadNodeProber.KUBELET_PORT);
    ports.onNeighbourReply(prober::neighbourAnswered);
    plans.supply(deadPods);
    deadPods.prepare(prober, () -> isConnected(loop.status(STATUS_LIMIT)));
    if (deadNodes != null) {
      plans.supply(deadNodes);
      deadNodes.start(prober, () -> standing(loop, membership));
    }
  }

  /** The state of a drained speaker hides its isolation. */
  private static boolean isConnected(SpeakerStatus status) {
    return status.state() == SpeakerState.ACTIVE
        || (status.state() == SpeakerState.DRAINING && status.witnessed());
  }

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

  @Nullable MarkerStatus status() {
    return deadNodes == null ? null : deadNodes.status();
  }

  List<Problem> problems() {
    List<Problem> all = new ArrayList<>(deadPods == null ? List.of() : deadPods.problems());
    all.addAll(deadNodes == null ? List.of() : deadNodes.problems(namespace));
    return all;
  }

  void stopAvoiding() throws InterruptedException {
    if (deadPods != null) {
      deadPods.close();
    }
  }

  void stopMarking() {
    if (deadNodes != null) {
      deadNodes.close();
    }
  }
}
