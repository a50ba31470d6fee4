package dev.starling.kube.pipeline;

import dev.starling.core.Event;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import dev.starling.kube.plan.PlanAddition;
import dev.starling.kube.plan.Planned;
import dev.starling.membership.Peer;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.PlanTargets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes each plan on: first the peers to the membership, then the plan to the core, each only if
 * it has changed. After the first plan it lets the speaker join. For the planner's thread.
 */
final class PlanDelivery {
  /** What the planners have decided beside the IPs and their candidates. */
  record Rules(
      PlacementRules placement,
      BgpPlan bgp,
      Map<ServiceIp, ConnectionRule> connections,
      ServiceProbePlan probes,
      PlanAddition added,
      Set<ServiceIp> withoutPool) {}

  private final PlanTargets targets;
  private @Nullable Planned last;
  private Event.@Nullable PlanChanged posted;
  private boolean joined;

  PlanDelivery(PlanTargets targets) {
    this.targets = targets;
  }

  boolean hasJoined() {
    return joined;
  }

  /** Returns {@code next}, which reuses the unchanged objects of the last plan. */
  Planned sharedWithLast(Planned next) {
    return last == null ? next : next.after(last);
  }

  void deliver(Planned next, Rules rules, SpeakerSettings config, KubernetesSection kubernetes) {
    Planned before = last;
    last = next;
    HashOrders orders =
        (posted == null ? HashOrders.NONE : posted.orders()).next(next.plan(), config.node());
    if (before == null || !before.peers().equals(next.peers())) {
      targets.expect().accept(peers(next, config));
    }
    var policy =
        new LinkPolicy(
            config.node(),
            config.bind(),
            new LinkPolicy.AllExcept(kubernetes.excludeInterfaces()),
            config.witness(),
            addresses(next),
            /* reservesHostAddresses= */ true,
            Map.of(),
            Map.of(),
            rules.added.replyRouters(),
            Set.of(),
            rules.withoutPool);
    var change =
        new Event.PlanChanged(
            next.plan(),
            policy,
            /* asked= */ false,
            /* fromFile= */ false,
            rules.placement,
            Map.of(),
            rules.bgp,
            rules.connections,
            orders,
            rules.probes,
            rules.added.features());
    if (!change.equals(posted)) {
      posted = change;
      targets.plans().accept(change);
    }
    if (!joined) {
      joined = true;
      targets.join().run();
    }
  }

  private static Set<InetAddress> addresses(Planned planned) {
    Set<InetAddress> addresses = new HashSet<>();
    for (dev.starling.kube.model.ExpectedSpeaker peer : planned.peers()) {
      for (boolean ofIpv6 : new boolean[] {false, true}) {
        ServiceIp host = peer.host(ofIpv6);
        if (host != null) {
          addresses.add(host.address());
        }
      }
    }
    return addresses;
  }

  private static List<Peer> peers(Planned planned, SpeakerSettings config) {
    boolean ipv6 = new ServiceIp(config.bind()).isIpv6();
    List<Peer> peers = new ArrayList<>();
    for (dev.starling.kube.model.ExpectedSpeaker peer : planned.peers()) {
      ServiceIp host = peer.host(ipv6);
      if (host != null) {
        peers.add(new Peer(peer.node(), new InetSocketAddress(host.address(), config.port())));
      }
    }
    return peers;
  }
}
