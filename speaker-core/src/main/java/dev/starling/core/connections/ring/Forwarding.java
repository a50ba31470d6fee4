package dev.starling.core.connections.ring;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.step.KernelWait;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the forwarding rules to the kernel, renews them, and holds a claim until they apply.
 *
 * <p>Suppose that an IP moves from n1 to n2 during a download. n2 needs a rule that passes the
 * download's packets to n1. If n2 announced the IP first, a packet could arrive before the rule,
 * and n2's kernel would reset the connection. So the claim waits in the {@link #gate} for the
 * kernel's confirmation ({@code
 * ConnectionsSimTest.aSlowKernelDelaysAPlannedMoveAndBreaksNoConnection}). If n1's host may be
 * dead, clients are without service already, and the wait is much shorter ({@code
 * RingSimTest.aSlowKernelHardlyDelaysTheFailoverFromADeadHost}).
 *
 * <p>Each rule has a lifetime, and is renewed every second. It must outlast a restart of the
 * speaker, but a host whose speaker never returns must not forward for ever. A rule that leads to
 * an older holder lasts for the whole drain time, since it may be the only way to that holder's
 * connections ({@code ConnectionsSimTest.theRulesOfDeadSpeakersExpireWithTheDrain}).
 */
public final class Forwarding {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final int LIFETIME_SECONDS = 5;

  /** How long a claim waits for its rule if the old owner's host may be dead. */
  private static final long URGENT_NANOS = 50_000_000L;

  /** An early claim is announced within this time, and its new rules would compete for a core. */
  private static final long CLAIM_NANOS = 10_000_000L;

  /** A client that has missed an announcement asks again within this time. */
  private static final long NEIGHBOUR_NANOS = 60 * SECOND_NANOS;

  private final StepContext step;
  public final KernelWait gate = new KernelWait();
  private @Nullable Map<Hop, Set<ServiceIp>> rules;
  private Set<ServiceIp> forwarded = Set.of();
  private Set<ServiceIp> standby = Set.of();
  private long renewNanos = Instants.NEVER;
  private boolean urgent;
  private boolean claiming;

  /** Whether this node forwarded nothing when it was asked to drain or stop. */
  private boolean idleAtStop;

  private boolean anyActiveActive;
  private long drainNanos;

  public Forwarding(StepContext step) {
    this.step = step;
  }

  public void subscribe(Subscriptions on) {
    on.report(
        Event.KernelReported.class,
        (it, _, _) ->
            it.report() instanceof KernelReport.Applied(long number) && gate.confirmed(number));
    on.change(
        Event.DrainRequested.class,
        (_, _, _) -> idleAtStop = rules != null && standby.containsAll(forwarded));
  }

  /**
   * Returns how long a rule lasts without renewal: through a stall and a restart of the speaker.
   */
  public long lifetimeNanos() {
    return LIFETIME_SECONDS * SECOND_NANOS + step.stallGraceNanos() + step.restartGraceNanos();
  }

  /** Sets the IPs whose connections a host without a speaker may keep. */
  public void outlast(Collection<KeptIp> ips) {
    anyActiveActive = ips.stream().anyMatch(KeptIp::isActiveActive);
    drainNanos = ips.stream().mapToLong(KeptIp::afterStopNanos).max().orElse(0);
  }

  /**
   * Returns how long the rules last without renewal if several nodes serve an IP. A client that has
   * missed the next announcement still sends to this host, which would otherwise reset its
   * connections to all other nodes.
   */
  public long activeActiveNanos() {
    return Math.max(drainNanos, lifetimeNanos() + NEIGHBOUR_NANOS);
  }

  /**
   * Replaces the rules. The newly {@code claimed} IPs wait for theirs.
   *
   * @param early whether a claim is an early one. The standby rule serves it, because that leads to
   *     the only other holder that matters: the owner, in case it is alive
   * @param lost whether the host that served an IP may be dead
   */
  public void set(
      Rings next,
      Set<ServiceIp> claimed,
      Predicate<ServiceIp> early,
      Predicate<ServiceIp> lost,
      long nowNanos) {
    if (!next.rules.equals(rules)) {
      Set<ServiceIp> ready = new HashSet<>(claimed);
      ready.removeIf(ip -> !standby.contains(ip) || !forwarded.contains(ip) || !early.test(ip));
      // Any other claim waits for its present rule, even if the kernel has an earlier one.
      Set<ServiceIp> sufficient = unchangedIn(next.rules);
      sufficient.addAll(ready);
      gate.request(sufficient);
      rules = next.rules;
      forwarded = new HashSet<>();
      rules.values().forEach(forwarded::addAll);
      boolean mayWait = !ready.isEmpty() && ready.equals(claimed);
      renewNanos = mayWait ? Instants.earlier(renewNanos, nowNanos + CLAIM_NANOS) : nowNanos;
    }
    standby = next.standby;
    gate.retain(forwarded);
    gate.claim(claimed.stream().filter(forwarded::contains).collect(Collectors.toSet()));
    urgent = gate.waiting().stream().anyMatch(lost);
  }

  private Set<ServiceIp> unchangedIn(Map<Hop, Set<ServiceIp>> next) {
    Map<Hop, Set<ServiceIp>> last = Objects.requireNonNullElse(rules, Map.of());
    Set<Hop> hops = new HashSet<>(last.keySet());
    hops.addAll(next.keySet());
    Set<ServiceIp> unchanged = new HashSet<>(forwarded);
    for (Hop hop : hops) {
      Set<ServiceIp> before = last.getOrDefault(hop, Set.of());
      Set<ServiceIp> after = next.getOrDefault(hop, Set.of());
      unchanged.removeIf(ip -> before.contains(ip) != after.contains(ip));
    }
    return unchanged;
  }

  /** Sends new rules or a renewal, and starts the timeout of the claims that wait for them. */
  public void sendIfDue(long nowNanos, StepEffects out) {
    if (Instants.hasCome(renewNanos, nowNanos)) {
      // After a crash or a slow restart, the older holders must stay within reach.
      out.frame(request(rules, hasTail() || leadsOn() ? drainNanos : 0));
      renewNanos = forwarded.isEmpty() ? Instants.NEVER : nowNanos + SECOND_NANOS;
    }
    // The step that elects 1,000 IPs would use up the short wait, so a later one starts it.
    if (urgent && claiming) {
      gate.startWaiting(URGENT_NANOS, nowNanos);
    } else {
      gate.startWaiting(nowNanos);
    }
    claiming = !gate.waiting().isEmpty();
  }

  /** Whether a claim waited for its rule at the end of the last step. */
  public boolean isClaiming() {
    return claiming;
  }

  /**
   * Returns the requests of a stop. The host serves the {@code held} IPs on without its speaker,
   * and leads to the hosts that stopped before it.
   */
  public List<Effect> beforeStop(List<KeptIp> held) {
    Map<ServiceIp, Integer> seconds = new HashMap<>();
    for (KeptIp ip : held) {
      if (ip.managed()) {
        seconds.put(ip.ip(), (int) Math.ceilDiv(ip.afterStopNanos(), SECOND_NANOS));
      }
    }
    Effect keep = new Effect.AskKernel(new KernelRequest.KeepAddresses(seconds));
    if (isDispensable()) {
      Set<ServiceIp> ips = held.stream().map(KeptIp::ip).collect(Collectors.toSet());
      return List.of(keep, new Effect.AskKernel(new KernelRequest.RemoveTable(ips)));
    }
    List<Effect> effects = new ArrayList<>(List.of(keep));
    if (rules != null && !rules.isEmpty()) {
      Map<Hop, Set<ServiceIp>> lasting = new HashMap<>();
      rules.forEach(
          (hop, ips) -> lasting.computeIfAbsent(hop.lasting(), _ -> new HashSet<>()).addAll(ips));
      effects.add(request(lasting, leadsOn() ? drainNanos : 0));
    }
    return effects;
  }

  private boolean leadsOn() {
    return rules != null && rules.keySet().stream().anyMatch(it -> it.onward() != null);
  }

  /** Returns a request for these rules, which then last for {@code nanos} or more. */
  private Effect request(@Nullable Map<Hop, Set<ServiceIp>> hops, long nanos) {
    long least = anyActiveActive ? activeActiveNanos() : lifetimeNanos();
    int seconds = (int) Math.ceilDiv(Math.max(nanos, least), SECOND_NANOS);
    return new Effect.AskKernel(
        new KernelRequest.Forward(
            gate.request(forwarded), Objects.requireNonNullElse(hops, Map.of()), seconds));
  }

  /** Whether packets of the IP may pass through this node. */
  public boolean covers(ServiceIp ip) {
    return forwarded.contains(ip) && !standby.contains(ip);
  }

  /**
   * Whether a stop needs no rules. Those of its own handover lead to the successor, whose clients
   * send there already.
   */
  private boolean isDispensable() {
    return idleAtStop && !hasTail();
  }

  private boolean hasTail() {
    return rules != null && rules.keySet().stream().anyMatch(hop -> hop.tail() != null);
  }

  public long deadlineNanos() {
    return Instants.earlier(renewNanos, gate.deadlineNanos());
  }
}
