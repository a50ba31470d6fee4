package dev.starling.core.health.linkcheck;

import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.PeerMessage;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** One link of this node with its checks, and the inputs that change seldom. */
final class ServiceLink {
  final String name;
  final PathCheck path;
  final ReplyAddressCheck addressing = new ReplyAddressCheck();

  private Event.LinkAddressed configured;
  private Event.LinkAddressed latest;
  private long lostUntilNanos = Instants.NEVER;
  private long graceNanos = Instants.NEVER;
  private List<LinkAddress> addresses = List.of();
  private List<LinkAddress> reported = List.of();
  private List<ServiceIp> peerTargets = List.of();
  private List<LinkReport> peerReports = List.of();

  /** The peers whose heartbeats arrive by this link. */
  private List<ServiceIp> speakers = List.of();

  private Map<ServiceIp, SortedSet<String>> ipLinks = Map.of();
  private boolean named;
  private boolean bound;
  private boolean wasBound;

  /** The link is checked against its gateway, while the settings name other witnesses. */
  private boolean witnessIsFallback;

  private boolean farSide;
  private boolean checked;
  private boolean usable;
  private boolean general;

  ServiceLink(Event.LinkAddressed configured) {
    this.configured = configured;
    latest = configured;
    name = configured.link();
    path = new PathCheck(name);
  }

  /**
   * Takes the link's addresses for {@link #endGrace}. A loss without a gain waits for the grace.
   * Once it applies, it lasts as long, so that the peers finish the move before it ends.
   */
  void configure(Event.LinkAddressed next, long nowNanos) {
    latest = next;
    long dueNanos = lostUntilNanos == Instants.NEVER ? nowNanos : lostUntilNanos;
    graceNanos =
        Instants.earlier(graceNanos, isLoss() ? nowNanos + Delays.ADDRESS_GRACE_NANOS : dueNanos);
  }

  private boolean isLoss() {
    return configured.addresses().containsAll(latest.addresses())
        && !latest.addresses().containsAll(configured.addresses());
  }

  /**
   * Applies the latest addresses once they are due, and returns whether it did. A speaker that is
   * {@code alone} must not keep a peer from taking over.
   */
  boolean endGrace(boolean alone, long nowNanos) {
    boolean due =
        graceNanos != Instants.NEVER
            && (!usable || alone || Instants.hasCome(graceNanos, nowNanos));
    if (due) {
      lostUntilNanos = usable && isLoss() ? nowNanos + Delays.ADDRESS_GRACE_NANOS : Instants.NEVER;
      configured = latest;
      graceNanos = Instants.NEVER;
    }
    return due;
  }

  long graceNanos() {
    return graceNanos;
  }

  /** Whether the link is up and its path is checked. */
  boolean isChecked() {
    return checked && usable;
  }

  /** Whether the link is up and is one of {@code names}. */
  boolean serves(SortedSet<String> names) {
    return usable && (names.contains(name) || (general && names.contains(ServicePlan.ANY_LINK)));
  }

  /** Whether {@code ip} has cards of its own, and this is one of them. */
  boolean isCardOf(ServiceIp ip) {
    SortedSet<String> names = ipLinks.get(ip);
    return names != null && serves(names);
  }

  /** Whether a service names the link and it has no address, so that it may be on any segment. */
  boolean isBare() {
    return named && addresses.isEmpty();
  }

  /** Whether the link has the address that the speakers use among themselves. */
  boolean isBound() {
    return bound;
  }

  boolean hasLostBindAddress() {
    return wasBound && !bound && usable;
  }

  /** Whether a reply of the link's witness says nothing about the other links. */
  boolean witnessProvesOnlyThis() {
    return witnessIsFallback || isFarSide();
  }

  /** Whether the heartbeats use this link, and a witness can show that it works. */
  boolean isWitnessedBindLink() {
    return bound && !configured.witnesses().isEmpty();
  }

  /** A peer whose host has fallen silent on this link cannot reach its witness either. */
  boolean isFarSide() {
    return farSide && !path.peersHaveFallenSilent();
  }

  void farSide(boolean is) {
    farSide = is;
  }

  /** Whether a neighbour answers that is not among the witnesses of a speaker that is alone. */
  boolean hasOtherEvidence() {
    return path.peerAnswers() || (witnessProvesOnlyThis() && path.witnessAnswers());
  }

  boolean hasPeerReports() {
    return !peerReports.isEmpty();
  }

  /**
   * Derives the inputs of the checks, after a change of the link or the plan.
   *
   * @param named whether a service names the link
   */
  void refresh(
      LinkState state, boolean named, LinkPolicy policy, SortedMap<ServiceIp, ?> serviceIps) {
    this.named = named;
    ipLinks = policy.ipLinks();
    usable = state.usable();
    general = state.general();
    addresses =
        configured.addresses().stream()
            .filter(each -> !each.isLinkLocal())
            .filter(each -> !(each.isHostRoute() && serviceIps.containsKey(each.ip())))
            .toList();
    addressing.update(addresses, List.of());
    Set<Subnet> seen = new HashSet<>();
    reported =
        addresses.stream()
            .filter(each -> !each.isHostRoute() && !serviceIps.containsKey(each.ip()))
            .sorted(Comparator.comparing(LinkAddress::ip))
            .filter(each -> seen.add(each.subnet()))
            .limit(LinkReport.ADDRESSES_MAX)
            .toList();
    if (reported.isEmpty()) {
      // Peers can still probe a link that has no address but the one that IPv6 gives it.
      reported =
          configured.addresses().stream()
              .filter(each -> each.ip().isIpv6() && each.isLinkLocal())
              .limit(1)
              .toList();
    }
    ServiceIp bind = new ServiceIp(policy.bind());
    witnessIsFallback =
        !policy.witnesses().isEmpty()
            && configured.witnesses().stream()
                .noneMatch(ip -> policy.witnesses().contains(ip.address()));
    bound = addresses.stream().anyMatch(each -> each.ip().equals(bind));
    wasBound |= bound;
    speakers =
        !bound
            ? List.of()
            : policy.speakers().stream()
                .map(ServiceIp::new)
                .filter(
                    ip -> !ip.equals(bind) && ReplyAddressCheck.contains(addressing.present(), ip))
                .sorted()
                .toList();
    // On Kubernetes a service is on every interface, and most of them lead to Pods only.
    boolean routed = !addresses.isEmpty() && !configured.witnesses().isEmpty();
    checked =
        PeerMessage.isLinkName(name) && (named || bound || routed || hasServiceIp(serviceIps));
  }

  /** Takes over what the peers report of this link's segment. */
  void refreshPeers(PeerLinks peers) {
    addressing.update(addresses, named ? peers.subnetsOf(name) : List.of());
    peerReports = peers.reportsOf(name, reported);
    peerTargets = speakers.isEmpty() ? peers.targetsOf(name, reported) : speakers;
  }

  /** Returns the address of {@code node} on this link's segment, or null. */
  @Nullable ServiceIp addressOf(String node, PeerLinks peers) {
    return peers.targetOf(node, name, reported);
  }

  private boolean hasServiceIp(SortedMap<ServiceIp, ?> serviceIps) {
    return reported.stream().anyMatch(address -> containsAny(address.subnet(), serviceIps));
  }

  static boolean containsAny(Subnet subnet, SortedMap<ServiceIp, ?> serviceIps) {
    SortedMap<ServiceIp, ?> from = serviceIps.tailMap(subnet.first());
    return !from.isEmpty() && subnet.contains(from.firstKey());
  }

  void update(LinkChecks.Group group, long nowNanos, StepEffects out) {
    boolean carriesHeartbeats = !speakers.isEmpty();
    // Heartbeats make probes of the peers needless, until no heartbeat arrives.
    List<ServiceIp> targets = carriesHeartbeats && !group.alone() ? List.of() : peerTargets;
    var segment = new Segment(targets, peerReports, group.reported(), group.members());
    path.update(configured.witnesses(), segment, carriesHeartbeats, nowNanos, out);
  }

  LinkReport report() {
    return path.report(name, reported);
  }
}
