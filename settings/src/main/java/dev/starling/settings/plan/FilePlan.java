package dev.starling.settings.plan;

import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.cluster.DrainState;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.PeerMerge;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ConnectionSettings;
import dev.starling.settings.config.ExternalDelivery;
import dev.starling.settings.config.PlanAdditions;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.bgp.Announce;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.Fence;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Turns a settings file into the plan that the core follows. */
public final class FilePlan {
  private FilePlan() {}

  /**
   * Returns the plan of a file. The plan is equal on all nodes with the same services, whatever
   * their interfaces with the bind address are called.
   *
   * @param before the BGP peers of the previous plan
   */
  public static Event.PlanChanged of(SpeakerSettings config, Peering before) {
    SortedSet<String> expected = new TreeSet<>();
    expected.add(config.node());
    Set<InetAddress> speakers = new HashSet<>();
    for (SpeakerSettings.Peer peer : config.peers()) {
      expected.add(peer.name());
      speakers.add(peer.address().getAddress());
    }
    List<ServicePlan> services =
        config.services().stream()
            .filter(service -> service.announce().hasOwner())
            .map(FilePlan::service)
            .toList();
    Map<ServiceIp, SortedSet<String>> ipLinks = new HashMap<>();
    Map<ServiceIp, Integer> cardPrefixes = new HashMap<>();

    for (ServiceSettings service : config.services()) {
      if (!service.ipInterfaces().isEmpty()) {
        service.ips().forEach(ip -> ipLinks.put(ip, links(service, ip)));
      }
      cardPrefixes.putAll(service.cardPrefixes());
    }
    PlanAdditions features = SettingsFeatures.planAdditions(config);
    var policy =
        new LinkPolicy(
            config.node(),
            config.bind(),
            new LinkPolicy.BindLink(),
            config.witness(),
            speakers,
            /* reservesHostAddresses= */ false,
            ipLinks,
            cardPrefixes,
            features.replyRouters(),
            config.services().stream()
                .filter(service -> service.hooks().onClaim() != null)
                .map(ServiceSettings::name)
                .collect(Collectors.toSet()),
            Set.of());
    var plan =
        new Plan(expected, services, config.drain() ? DrainState.SETTING : "", config.voteOnly());
    return new Event.PlanChanged(
        plan,
        policy,
        /* asked= */ true,
        /* fromFile= */ true,
        placement(config),
        addresses(config),
        bgp(config, before),
        connections(config, features),
        HashOrders.NONE,
        FileServiceProbes.of(config),
        features.values());
  }

  /** Returns what the services with a primary need to know beside the plan. */
  public static PrimaryReport.Configured primaries(SpeakerSettings config) {
    Map<String, ServiceIp> peers = new TreeMap<>();
    config.peers().forEach(it -> peers.put(it.name(), new ServiceIp(it.address().getAddress())));
    Fence fence = config.fence();
    return new PrimaryReport.Configured(peers, fence == null ? 0 : fence.timeout().toNanos());
  }

  private static Map<ServiceIp, ConnectionRule> connections(
      SpeakerSettings config, PlanAdditions features) {
    Map<ServiceIp, ConnectionRule> rules = new HashMap<>();
    for (ServiceSettings service : config.services()) {
      ConnectionSettings kept = service.connections();
      if (kept.isOn()) {
        var rule =
            new ConnectionRule(
                service.name(),
                kept.drain(),
                kept.reset(),
                /* hasBackend= */ true,
                features.activeActiveOf(service));
        service.ips().forEach(ip -> rules.put(ip, rule));
      }
    }
    return rules;
  }

  private static BgpPlan bgp(SpeakerSettings config, Peering before) {
    BgpSettings settings = config.bgp();
    if (!settings.enabled()) {
      return BgpPlan.NONE;
    }
    return new BgpPlan(
        new PeerMerge(config.node(), config.bind()).merge(settings, List.of(), List.of(), before),
        config.services().stream()
            .filter(service -> service.announce().isRouted())
            .map(service -> routed(service, config.node()))
            .toList(),
        settings.fastWithdrawal(),
        settings.announceDelay());
  }

  private static RoutedService routed(ServiceSettings service, String node) {
    Announce announce = service.announce();
    Advertisement advertisement = announce.advertisement();
    return new RoutedService(
        service.name(),
        new TreeSet<>(service.ips()),
        advertisement == null ? List.of() : List.of(advertisement),
        announce.staticRoutes(),
        announce.ownerOnly(),
        service.unique(),
        service.allows(node) ? "" : "nodeNotListed");
  }

  private static Map<String, AddressMode> addresses(SpeakerSettings config) {
    Map<String, AddressMode> modes = new TreeMap<>();
    config.services().forEach(service -> modes.put(service.name(), service.address()));
    modes.values().removeIf(AddressMode.NONE::equals);
    return modes;
  }

  private static PlacementRules placement(SpeakerSettings config) {
    SortedMap<String, ServiceRule> rules = new TreeMap<>();
    for (ServiceSettings service : config.services()) {
      // The first IP leads, so that an IP which is appended later moves nothing.
      ServiceIp leader = service.together() ? service.ips().getFirst() : null;
      var rule =
          new ServiceRule(
              preference(service, config.defaults()),
              leader,
              untested(service),
              service.takeover(),
              service.hasRoleChecks());
      if (!rule.equals(ServiceRule.NONE)) {
        rules.put(service.name(), rule);
      }
    }
    return new PlacementRules(config.defaults(), rules);
  }

  /** A node that cannot test its application must not take the IPs from one that works. */
  private static Preference preference(ServiceSettings service, Preference defaults) {
    return service.hasOwnerChecks() && defaults.failback() == null
        ? service.preference().orElse(new Preference(null, Preference.NEVER))
        : service.preference();
  }

  private static ServiceHealth untested(ServiceSettings service) {
    return service.checks().stream()
        .map(Check::onFailure)
        .reduce(ServiceHealth.HEALTHY, ServiceHealth::worst);
  }

  private static SortedSet<String> links(ServiceSettings service, ServiceIp ip) {
    SortedSet<String> named = service.interfacesOf(ip);
    boolean onLink = service.announce().l2() || service.announce().isDelivered();
    String link = onLink ? ServicePlan.ANY_LINK : ServicePlan.ROUTED;
    return named.isEmpty() ? new TreeSet<>(List.of(link)) : named;
  }

  private static ServicePlan service(ServiceSettings service) {
    SortedSet<String> links = new TreeSet<>();
    service.ips().forEach(ip -> links.addAll(links(service, ip)));
    ExternalDelivery delivery = service.announce().delivery();
    ServicePlan plan =
        ServicePlan.alike(
            service.name(), new TreeSet<>(service.ips()), links, service.nodes(), service.unique());
    return delivery == null ? plan : plan.deliveredBy(delivery.planWord());
  }
}
