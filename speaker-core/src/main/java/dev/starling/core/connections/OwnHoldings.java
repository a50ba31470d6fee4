package dev.starling.core.connections;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.ring.LocalDrains;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.connections.ring.Reachability;
import dev.starling.core.ownership.placement.LocalHealth;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which IPs this node <i>holds</i>, that is, may have connections to. It <i>serves</i> an
 * IP while it takes new connections, and <i>drains</i> one that it has lost while the old
 * connections finish.
 *
 * <p>Suppose that an IP moves from n1 to n2 during a download. On n1 this class sees the IP leave
 * the served ones, and begins a drain. n1 then keeps the address and tells its peers, so n2 passes
 * the download's packets to n1. Without the drain, n2 would reset the download. The class also ends
 * a drain early once it is useless, so that the clients reconnect and do not hang. See
 * ConnectionsSimTest, from {@code noPlannedMoveBreaksAConnection} on.
 *
 * <p><b>After a restart.</b> The connections of n1 outlive its speaker. Until the new speaker has
 * settled, it is not <i>ready</i>: it does not know yet which IPs it gets back, so it drains all
 * that the host has held, and ends no drain for health or reachability. Otherwise a restart would
 * remove the addresses under open connections. See {@code
 * RingSimTest.speakersMayStopCrashAndRestartInAnyOrder}.
 */
final class OwnHoldings {
  /** The members tell a new speaker of its predecessor's drains within this time. */
  private static final long REPORTS_NANOS = 1_250_000_000L;

  private final RingState ring;
  private final PeerHolders peers;
  private final LocalDrains drains;
  private final LocalHealth health;
  private final Supplier<FlowDivider> divider;
  private final Map<ServiceIp, KeptIp> ips = new LinkedHashMap<>();
  private Set<ServiceIp> drainable = Set.of();
  private Set<ServiceIp> serving = Set.of();
  private Set<ServiceIp> joining = Set.of();
  private Set<ServiceIp> undrained = Set.of();
  private Set<ServiceIp> kept = Set.of();
  private Set<ServiceIp> inheritable = Set.of();
  private KernelReport.Support support = KernelReport.Support.NONE;
  private boolean ready;

  OwnHoldings(RingState ring, LocalHealth health, Supplier<FlowDivider> divider) {
    this.ring = ring;
    this.health = health;
    this.divider = divider;
    peers = ring.peers();
    drains = ring.drains();
  }

  /** Takes the IPs of a new plan that keep or reset connections. */
  void plan(List<KeptIp> next) {
    ips.clear();
    next.forEach(it -> ips.put(it.ip(), it));
    drainable = ipsWhere(it -> it.rule().drains());
    inheritable = drainable;
  }

  void setSupport(KernelReport.Support next) {
    support = next;
  }

  /**
   * Follows an election and this node's routes: begins and ends drains. Returns when the divider
   * must choose again.
   */
  long follow(ElectedState elected, List<BgpStatus.Route> routes, long nowNanos, StepEffects out) {
    Set<ServiceIp> before = serving;
    long chooseNanos = chooseServed(elected, routes, nowNanos);
    beginDrains(before, nowNanos, out);
    joining = new HashSet<>(serving);
    joining.removeAll(before);
    if (!ready && elected.isSettled(ring.node())) {
      becomeReady(elected, nowNanos);
    }
    recordReachability(elected, nowNanos);
    drains.review(ips, ip -> earlyEnd(ip, nowNanos), nowNanos, out);
    // A stalled peer cannot take this node out of its ring.
    drains.lingerWhile(ip -> isVacantButHeld(ip, elected) || peers.isAnyStalled(), nowNanos);
    drains.expire(nowNanos);
    kept = new HashSet<>(drains.all().keySet());
    kept.addAll(divider.get().served());
    return chooseNanos;
  }

  private long chooseServed(ElectedState elected, List<BgpStatus.Route> routes, long nowNanos) {
    Set<ServiceIp> before = serving;
    serving = new HashSet<>(elected.assignment().served().keySet());
    routes.stream().filter(BgpStatus.Route::isAnnounced).forEach(route -> serving.add(route.ip()));
    var position =
        new FlowDivider.Position(
            elected.facts(),
            serving,
            it -> before.contains(it.ip()) || drains.all().containsKey(it.ip()),
            it -> wasHeldHere(it, nowNanos));
    long chooseNanos = divider.get().choose(position, nowNanos);
    serving.addAll(divider.get().served());
    undrained = new HashSet<>(serving);
    ips.values().stream()
        .filter(it -> it.rule().drains() && !isSick(it))
        .forEach(it -> undrained.remove(it.ip()));
    serving.retainAll(ips.keySet());
    return chooseNanos;
  }

  /**
   * Drains the IPs that this node has just lost. A sick node has nothing to drain, but passes
   * packets on for a moment, because its peers still have it in their rings.
   */
  private void beginDrains(Set<ServiceIp> before, long nowNanos, StepEffects out) {
    List<KeptIp> lost = new ArrayList<>();
    for (KeptIp ip : ips.values()) {
      boolean held =
          before.contains(ip.ip())
              || (!ready && wasHeldHere(ip, nowNanos) && !drains.passesOn(ip.ip()));
      if (held && isForwarded(ip) && !serving.contains(ip.ip())) {
        if (isSick(ip)) {
          drains.linger(ip.ip(), nowNanos);
        } else {
          lost.add(ip);
        }
      }
    }
    if (ready) {
      drains.begin(lost, nowNanos, out);
    } else {
      drains.inherit(lost, nowNanos);
    }
  }

  /** Takes over the place of this host's previous speaker in each ring. */
  private void becomeReady(ElectedState elected, long nowNanos) {
    ready = true;
    Optional.ofNullable(peers.predecessor()).ifPresent(it -> ring.ranks().inherit(it, nowNanos));
    joining.addAll(drains.all().keySet());
    // Clients may still send here, as they did under the previous speaker.
    drainable.stream()
        .filter(ip -> isVacantButHeld(ip, elected))
        .forEach(ip -> drains.linger(ip, nowNanos));
  }

  /**
   * Whether clients may still send here although another node has their connections. Say that n1
   * drains, and the owner n2 falls sick without a successor. The clients keep sending to n2, which
   * has announced the IP last. If n2 removed its rule, it would reset n1's connections.
   */
  private boolean isVacantButHeld(ServiceIp address, ElectedState elected) {
    KeptIp ip = ips.get(address);
    return elected.isVacant(address)
        && (peers.isHeld(address) || (ip != null && peers.isHeldByAbsent(ip)));
  }

  /** Tells each drain whether its clients' packets still reach this node. */
  private void recordReachability(ElectedState elected, long nowNanos) {
    var reach =
        new Reachability(
            ring.node(), ring.members(), peers, support, elected.assignment(), elected.facts());
    for (ServiceIp address : drains.all().keySet()) {
      KeptIp ip = ips.get(address);
      if (ip == null || serving.contains(address)) {
        continue;
      }
      boolean tailOfAbsent =
          peers.isTailOfAbsent(ip, ring.silence(), ring.forwarding().lifetimeNanos(), nowNanos);
      if (ready && reach.isUnreachable(ip, tailOfAbsent, ring.cutOff().isSeparated())) {
        drains.recordUnreachable(address, reach.mayClaimLate(ip), nowNanos);
      } else {
        drains.recordReachable(address);
      }
    }
  }

  /** Returns why a drain ends although it may have connections and time left, or null. */
  private LocalDrains.@Nullable End earlyEnd(KeptIp ip, long nowNanos) {
    if (serving.contains(ip.ip())) {
      return LocalDrains.End.RETURNED;
    }
    if (!support.forwards()) {
      return LocalDrains.End.DISABLED;
    }
    if (isSick(ip)) {
      return LocalDrains.End.UNHEALTHY;
    }
    return drains.isCutOff(ip.ip(), nowNanos) ? LocalDrains.End.UNREACHABLE : null;
  }

  /**
   * Whether this node has nothing left that could serve a connection. A server that stops
   * gracefully fails its checks while it finishes its requests, so failing checks end no drain that
   * has connections ({@code ConnectionsSimTest.aServerMayStopGracefullyDuringADrain}).
   */
  private boolean isSick(KeptIp ip) {
    boolean waits = ip.isActiveActive() || drains.all().containsKey(ip.ip());
    return ready
        && (!ip.rule().hasBackend() || (isFailing(ip.ip()) && (!waits || drains.isIdle(ip.ip()))));
  }

  /**
   * Whether the IP's checks fail here. If several nodes serve it, that counts only while a peer
   * takes new flows: when a check fails on all nodes, no client would gain by reconnecting.
   */
  boolean isFailing(ServiceIp address) {
    KeptIp ip = ips.get(address);
    return ip != null
        && health.isDown(ip.rule().service())
        && (!ip.isActiveActive() || divider.get().isOfferedByPeer(ip));
  }

  /**
   * Narrows the {@link #inheritable} IPs down once the members have had time to report. Returns
   * when to call again.
   */
  long findInheritable(long viewNanos, long nowNanos) {
    if (nowNanos - viewNanos < REPORTS_NANOS) {
      inheritable = drainable;
      return viewNanos + REPORTS_NANOS;
    }
    inheritable = ipsWhere(ip -> wasHeldHere(ip, nowNanos));
    return Instants.NEVER;
  }

  private boolean wasHeldHere(KeptIp ip, long nowNanos) {
    return ring.inherited().has(ip) || peers.wasHeldHere(ip, nowNanos);
  }

  private Set<ServiceIp> ipsWhere(Predicate<KeptIp> test) {
    return ips.values().stream().filter(test).map(KeptIp::ip).collect(Collectors.toSet());
  }

  /** Whether the IP has a drain, and this host can forward its packets. */
  boolean isForwarded(KeptIp ip) {
    return support.forwards() && ip.rule().drains();
  }

  /** Returns the IPs whose connections this host goes on serving if its speaker stops. */
  List<KeptIp> held() {
    return ips.values().stream()
        .filter(
            it ->
                drains.all().containsKey(it.ip()) || (isForwarded(it) && serving.contains(it.ip())))
        .toList();
  }

  /** Returns the plan's IPs that keep or reset connections, in their order. */
  Map<ServiceIp, KeptIp> ips() {
    return ips;
  }

  /** Returns the plan's IPs that have a drain time. */
  Set<ServiceIp> drainable() {
    return drainable;
  }

  /** Returns those of the {@link #ips} for which this node takes new connections. */
  Set<ServiceIp> serving() {
    return serving;
  }

  /** Returns the IPs that need a rule since the last {@link #follow}, and did not before it. */
  Set<ServiceIp> joining() {
    return joining;
  }

  /** Returns the served IPs whose connections a move would break. */
  Set<ServiceIp> undrained() {
    return undrained;
  }

  /** Returns the IPs whose addresses this host needs even if it does not own them. */
  Set<ServiceIp> kept() {
    return kept;
  }

  /** Returns the IPs that a speaker that is not ready may find its host still draining. */
  Set<ServiceIp> inheritable() {
    return ready ? Set.of() : inheritable;
  }

  /** Returns what this host's kernel can do. */
  KernelReport.Support support() {
    return support;
  }

  /** Whether this speaker has settled once, and has taken over from its predecessor. */
  boolean isReady() {
    return ready;
  }
}
