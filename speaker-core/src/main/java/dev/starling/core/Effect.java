package dev.starling.core;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.announce.address.CardAddress;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.health.serviceprobe.PeerPort;
import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Routing;
import dev.starling.membership.MemberId;
import dev.starling.membership.QuorumDemand;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A command from the core to the edges. A step's effects must be executed in their order. */
public sealed interface Effect {
  /** An effect that an optional feature declares in its own package, and only its edge executes. */
  non-sealed interface OfFeature extends Effect {}

  /** Replace the IPs that each link answers for. Answers also need a valid lease. */
  record Publish(SortedMap<String, SortedSet<ServiceIp>> answers) implements Effect {}

  /**
   * Configure the links for a plan, then post {@link Event.LinksConfigured}. Only {@link
   * Event.PlanChanged} leads to this effect.
   */
  record ConfigureLinks(Plan plan, LinkPolicy policy) implements Effect {}

  /**
   * Add or renew the wanted addresses on {@code lo}, post {@link Event.AddressesSet}, and remove
   * the speaker's other addresses. Replaces the last request. The collections must not be modified.
   *
   * @param services the service of each IP that this host may have to add
   * @param fading the addresses that stay if they are there, but are neither added nor renewed
   * @param cards the IPs that belong on a card instead
   * @param companions what each {@code AddressCompanion} wants on the host beside the addresses
   */
  record SetAddresses(
      long number,
      SortedMap<ServiceIp, String> services,
      SortedSet<ServiceIp> wanted,
      SortedSet<ServiceIp> fading,
      int lifetimeSeconds,
      Map<ServiceIp, CardAddress> cards,
      FeatureValues companions)
      implements Effect {}

  /**
   * Run checks of a service ahead of their interval, and post {@link Event.ChecksRan}.
   *
   * @param passing the checks to run if they pass now, as a set of {@code Reruns.bit}
   * @param failing the checks to run if they fail now
   * @param quick whether to skip the checks that take long
   */
  record RunChecks(long id, String service, int passing, int failing, boolean quick)
      implements Effect {}

  /** Bring FRR to this state, and post {@link Event.SessionsChanged}. Replaces the last request. */
  record SetRoutes(Routing routing, BgpStatus status) implements Effect {}

  /** Send these announcements on {@code link}, in this order, while the lease is valid. */
  record Announce(String link, List<AnnouncementSchedule.Due<ServiceIp>> items) implements Effect {
    /** Copies the list. */
    public Announce {
      items = List.copyOf(items);
    }
  }

  /** Probe on {@code link} for other hosts that answer for {@code ips}. */
  record Ask(String link, List<ServiceIp> ips) implements Effect {}

  /**
   * Send one ARP request or neighbour solicitation, and post the reply as {@link
   * Event.ProbeAnswered}.
   *
   * @param mac where to send it, or null for a broadcast
   */
  record ProbeLink(String link, ServiceIp target, @Nullable MacAddress mac) implements Effect {}

  /**
   * Send a unicast probe to a few of the machines that have asked for an address on {@code link}. A
   * reply arrives as {@link Event.ProbeAnswered}.
   */
  record ProbeNeighbours(String link) implements Effect {}

  /**
   * Probe for other machines that have these owned IPs. A reply arrives as {@link
   * Event.ProbeAnswered}, so it is no claim and causes no defence.
   */
  record Survey(String link, List<ServiceIp> ips) implements Effect {}

  /**
   * From now on, leave the peers' probes for these IPs unanswered, and probe for them without a
   * source address. A peer that can serve them then claims them, although the two share no view.
   *
   * @param macs the MAC addresses of the peers
   * @param speakers the IP addresses of the peers
   */
  record Defer(SortedSet<ServiceIp> ips, Set<MacAddress> macs, Set<InetAddress> speakers)
      implements Effect {
    /** Answers every probe. */
    public static final Defer NONE = new Defer(Collections.emptySortedSet(), Set.of(), Set.of());
  }

  /** See {@link dev.starling.membership.Membership#demandQuorum}. */
  record DemandQuorum(QuorumDemand demand) implements Effect {}

  /** See {@link dev.starling.membership.Membership#stallPolicy}. */
  record SetStallPolicy(StallPolicy policy) implements Effect {}

  /** See {@link dev.starling.membership.Membership#judgeStall}. */
  record JudgeStall(MemberId member, Stall.Finding finding) implements Effect {}

  /** A request to the edges that keep connections. */
  record AskKernel(KernelRequest request) implements Effect {}

  /** Run a round of service probes, and post {@link Event.ServicesProbed}. */
  record ProbeServices(ServiceProbeRound round) implements Effect {}

  /** Probe the node of an absent speaker, and post {@link Event.PeerProbed}. */
  record ProbePeer(MemberId peer, List<PeerPort> ports) implements Effect {}

  /** Keep probing these hosts, and post {@link Event.HostsProbed}. Replaces the last request. */
  record ProbeHosts(List<ProbeOrder> orders) implements Effect {}

  /** A request to the edges that serve the primaries. */
  record ServePrimaries(PrimaryRequest request) implements Effect {}

  /** Send a message to every other member. */
  record Broadcast(PeerMessage message) implements Effect {}

  /** Send a message to one member. */
  record Send(MemberId to, PeerMessage message) implements Effect {}

  /** Probe the witnesses of {@code link}. A reply arrives as {@link Event.WitnessHeard}. */
  record AskWitness(String link) implements Effect {}

  /**
   * Send a hello to every expected speaker outside the view, so that a live one replies at once.
   */
  record Hail() implements Effect {}

  /** Probe the plan source's server. A response shows in {@link Event.SourceSeen}. */
  record ProbeSource() implements Effect {}

  /** Report a note to the log and the metrics. */
  record Tell(Note note) implements Effect {}

  /** Leave the group and end. */
  record Leave() implements Effect {}

  /** Leave the group and end, but leave the addresses and routes in place for the next speaker. */
  record Restart(RestartState state) implements Effect {}

  /**
   * Replace the IPs of absent or stalled nodes that each link answers for, each with the MAC
   * address of its node. Answers also need a valid lease. The collections must not be modified.
   */
  record PublishProxies(SortedMap<String, Map<ServiceIp, MacAddress>> answers) implements Effect {}
}
