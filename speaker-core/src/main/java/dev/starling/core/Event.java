package dev.starling.core;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.health.Mandate;
import dev.starling.core.health.linkcheck.ReplyPath;
import dev.starling.core.health.serviceprobe.PeerPort;
import dev.starling.core.health.serviceprobe.RoundResult;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.hosts.ProbeTally;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An input of the core. Each event causes one {@link Speaker#step}. */
public sealed interface Event {
  /** An event that an optional feature declares in its own package, and only its parts handle. */
  non-sealed interface OfFeature extends Event {
    /** Returns the {@code kind} label of {@code starling_lost_total}, which is a released name. */
    String kind();
  }

  /**
   * The plan from the plan source, at the start and after each change. The speaker answers it with
   * {@link Effect.ConfigureLinks}.
   *
   * @param asked whether an operator changed a file, so that the plan is logged in any case
   * @param fromFile whether the services come from this node's own file, which may differ from
   *     those of its peers
   * @param addresses the setting {@code address} by service; those with {@code none} are missing
   * @param features what each optional feature adds to the plan
   */
  record PlanChanged(
      Plan plan,
      LinkPolicy linkPolicy,
      boolean asked,
      boolean fromFile,
      PlacementRules placement,
      Map<String, AddressMode> addresses,
      BgpPlan bgp,
      Map<ServiceIp, ConnectionRule> connections,
      HashOrders orders,
      ServiceProbePlan probes,
      FeatureValues features)
      implements Event {

    /** Returns a copy with other nodes and services, or another drain. */
    public PlanChanged withPlan(Plan plan) {
      return new PlanChanged(
          plan,
          linkPolicy,
          asked,
          fromFile,
          placement,
          addresses,
          bgp,
          connections,
          orders,
          probes,
          features);
    }

    /** Returns a copy that is logged in any case, or only if it differs. */
    public PlanChanged withAsked(boolean asked) {
      return new PlanChanged(
          plan,
          linkPolicy,
          asked,
          fromFile,
          placement,
          addresses,
          bgp,
          connections,
          orders,
          probes,
          features);
    }

    /** Returns a copy with other rules for open connections. */
    public PlanChanged withConnections(Map<ServiceIp, ConnectionRule> connections) {
      return new PlanChanged(
          plan,
          linkPolicy,
          asked,
          fromFile,
          placement,
          addresses,
          bgp,
          connections,
          orders,
          probes,
          features);
    }

    /** Whether the IP has a connection drain. */
    public boolean drains(ServiceIp ip) {
      ConnectionRule rule = connections.get(ip);
      return rule != null && rule.drains();
    }

    /** Returns the names of the services that have service probes. */
    public Set<String> probedServices() {
      return probes.targets().values().stream()
          .map(ServiceProbePlan.Target::service)
          .collect(Collectors.toSet());
    }

    /** Returns the services whose IPs the speaker puts on {@code lo}. */
    public Set<String> onLoopback() {
      return addresses.entrySet().stream()
          .filter(it -> it.getValue() == AddressMode.OWNER || it.getValue() == AddressMode.HEALTHY)
          .map(Map.Entry::getKey)
          .collect(Collectors.toSet());
    }
  }

  /**
   * The result of a service's health checks on this node; posted after the plan, for the first
   * result and for each change. It stays valid across later plans while the service has checks.
   *
   * @param weight of the failing checks; it orders the demoted nodes
   * @param failing the failing checks, as a set of {@code Reruns.bit}
   * @param lagNanos how long the slowest check may take to follow a change; 0 if no check answers
   *     an {@link Effect.RunChecks}
   * @param roleUnknown whether nothing excludes the node but a role check that has no answer
   * @param batch equal for the services that have the same checks and have changed together, so
   *     that one challenge stands for all; 0 for a result that stands alone
   */
  record HealthChanged(
      String service,
      ServiceHealth health,
      int weight,
      int failing,
      long lagNanos,
      boolean roleUnknown,
      long batch)
      implements Event {
    /** A result that stands alone. */
    public HealthChanged(
        String service,
        ServiceHealth health,
        int weight,
        int failing,
        long lagNanos,
        boolean roleUnknown) {
      this(service, health, weight, failing, lagNanos, roleUnknown, /* batch= */ 0);
    }

    public HealthChanged inBatch(long number) {
      return new HealthChanged(service, health, weight, failing, lagNanos, roleUnknown, number);
    }

    /** A result that leaves no doubt about a role. */
    public HealthChanged(
        String service, ServiceHealth health, int weight, int failing, long lagNanos) {
      this(service, health, weight, failing, lagNanos, /* roleUnknown= */ false);
    }
  }

  /**
   * The checks of an {@link Effect.RunChecks} have run, and any change of health has been posted.
   *
   * @param unsteady whether one of them has recently had a result that contradicts its verdict
   */
  record ChecksRan(long id, boolean unsteady) implements Event {}

  /** The names of the neighbors whose BGP sessions are established; replaces the last set. */
  record SessionsChanged(Set<String> established) implements Event {
    /** Copies the set. */
    public SessionsChanged {
      established = Set.copyOf(established);
    }
  }

  /** The first {@link LinkSeen} of each of these links follows. */
  record LinksListed(Set<String> names) implements Event {}

  /** The links are configured for the last {@link Effect.ConfigureLinks}. */
  record LinksConfigured() implements Event {}

  /** The host has added what it can of the {@link Effect.SetAddresses} with this number. */
  record AddressesSet(long number) implements Event {}

  /** The services whose addresses this host cannot add; replaces the last set. */
  record AddressesRefused(Set<String> services) implements Event {
    /** Copies the set. */
    public AddressesRefused {
      services = Set.copyOf(services);
    }
  }

  /** The addresses that this node must not claim, each with the reason; replaces the last set. */
  record AddressesReserved(SortedMap<ServiceIp, Silence> addresses) implements Event {
    /** Copies the map. */
    public AddressesReserved {
      addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }
  }

  /**
   * The state of a plan source that all nodes share; posted at the start and on each change. Each
   * time is {@link Long#MAX_VALUE} until it has happened.
   *
   * @param connected whether changes arrive, as far as the source knows
   * @param heardNanos when the server was last heard while that was so
   * @param changedNanos when the last change arrived, even one that left the plan as it was
   */
  record SourceSeen(boolean connected, long heardNanos, long changedNanos) implements Event {}

  /** A report of the edges that keep connections. */
  record KernelReported(KernelReport report) implements Event {}

  /** The end of an {@link Effect.ProbeServices}. */
  record ServicesProbed(RoundResult result) implements Event {}

  /**
   * This node has probed a peer, at its request or for an {@link Effect.ProbePeer}.
   *
   * @param servedHere whether a silent port has accepted a connection through this node
   */
  record PeerProbed(
      MemberId peer, List<PeerPort> answered, List<PeerPort> silent, boolean servedHere)
      implements Event {}

  /** A tool prepares the drain of a node, and waits for new service probes on the others. */
  record ProbesWanted() implements Event {}

  /** The commands for these orders of {@link Speaker#mandate} have ended. */
  record CommandsEnded(List<Mandate.Result> results) implements Event {}

  /** A report of the edges that serve the primaries. */
  record PrimaryReported(PrimaryReport report) implements Event {}

  /** The operator declares that the nodes outside the view serve nothing. */
  record MissingNodesDismissed() implements Event {}

  /** Probes of {@link Effect.ProbeHosts} have ended. The key is the id of their order. */
  record HostsProbed(Map<Long, ProbeTally> tallies) implements Event {}

  /** The membership has installed a view. */
  record ViewInstalled(View view) implements Event {}

  /** See {@link Membership.Listener#suspected}. */
  record Suspected(MemberId member, long lastHeardNanos, boolean silent) implements Event {}

  /** See {@link Membership.Listener#unsuspected}. */
  record Unsuspected(MemberId member) implements Event {}

  /** See {@link Membership.Listener#dropped}. */
  record Dropped(MemberId subject, MemberId observer, long view, long heardNanos)
      implements Event {}

  /** A message from a peer; {@code message} is null if it could not be parsed. */
  record MessageReceived(MemberId from, @Nullable PeerMessage message) implements Event {}

  /** See {@link Membership.Listener#outsiderHeard}. */
  record OutsiderHeard(Membership.Outsider outsider) implements Event {}

  /**
   * The lease was lost or regained. A speaker starts with a lease. A loss counts as having arrived
   * when the lease ended, which a paused speaker notices much later.
   */
  record LeaseChanged(boolean held) implements Event {}

  /** A link appeared, vanished or changed. */
  record LinkSeen(LinkState link) implements Event {}

  /**
   * The addresses and witnesses of a link; posted before its {@link LinkSeen}, and on each change.
   *
   * @param witnesses the gateways or configured witnesses that are expected on this link
   */
  record LinkAddressed(String link, List<LinkAddress> addresses, List<ServiceIp> witnesses)
      implements Event {
    /** Copies the lists. */
    public LinkAddressed {
      addresses = List.copyOf(addresses);
      witnesses = List.copyOf(witnesses);
    }
  }

  /** The paths that are not {@link ReplyPath#DIRECT}, by link; replaces the last set. */
  record ReplyPathsChanged(Map<String, ReplyPath> paths) implements Event {}

  /** The MAC addresses that the ports of this host's bonds have; replaces the last set. */
  record BondPortsChanged(Set<MacAddress> macs) implements Event {}

  /**
   * The target of an {@link Effect.ProbeLink}, {@link Effect.ProbeNeighbours} or {@link
   * Effect.Survey} has replied from {@code mac}.
   */
  record ProbeAnswered(String link, ServiceIp target, MacAddress mac) implements Event {}

  /** The witness of a link has answered. */
  record WitnessHeard(String link) implements Event {}

  /**
   * Another host on {@code link} uses {@code ip} with the MAC address {@code mac}.
   *
   * @param states true for a reply or an announcement; false if the IP is only the frame's sender
   */
  record ForeignClaim(ServiceIp ip, String link, String mac, boolean states) implements Event {}

  /** The frames of the last {@link Effect.Announce} are on the wire. */
  record Announced() implements Event {}

  /** The sender has dropped an {@link Effect.Announce}, because the lease ended during its step. */
  record AnnouncementsDropped() implements Event {}

  /** The speaker must hand its IPs over and then leave the group. */
  record DrainRequested() implements Event {}

  /**
   * The setting {@code restartGrace}.
   *
   * @param graceNanos how long the peers answer for this node's IPs after a restart or a crash; 0
   *     is off
   */
  record RestartConfigured(long graceNanos) implements Event {}

  /**
   * The speaker is to end and will be started again. It ends with {@link Effect.Restart}, or as
   * after {@link DrainRequested} if it has no grace, is draining, or has a peer of an older
   * release.
   */
  record RestartRequested() implements Event {}

  /** What the previous speaker left at its restart. It comes before the first plan. */
  record Restored(RestartState state) implements Event {}

  /** The setting {@code detection.stallGrace}; 0 is off. */
  record StallConfigured(long graceNanos) implements Event {}

  /** The settings ask for early claims. Only a restart changes the timers. */
  record ShortTimersConfigured(ShortTimers timers) implements Event {}

  /** The setting {@code failbackDamping}. It is off until this event. */
  record DampingConfigured(boolean enabled) implements Event {}

  /**
   * The operator holds a service on this node; an end that has passed resumes it.
   *
   * @param until the end as a time of day, for the status
   */
  record Paused(String service, long endNanos, String until) implements Event {}

  /**
   * The operator has moved a service without a primary.
   *
   * @param host null to return the service to its usual place
   */
  record ServiceMoved(String service, @Nullable String host) implements Event {}

  /** See {@link Membership.Listener#stallChanged}. */
  record StallChanged(Stall stall) implements Event {}

  /** See {@link Membership.Listener#echoUnanswered}. */
  record EchoUnanswered(Set<MemberId> members) implements Event {}

  /** See {@link Membership.Listener#portClosed}. */
  record PortClosed(MemberId member) implements Event {}

  /** See {@link Membership.Listener#signOfLife}. */
  record SignOfLife(MemberId member) implements Event {}

  /** The deadline from {@link Speaker#nextDeadlineNanos} has passed. */
  record TimePassed() implements Event {}
}
