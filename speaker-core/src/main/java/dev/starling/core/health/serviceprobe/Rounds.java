package dev.starling.core.health.serviceprobe;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.health.serviceprobe.RoundResult.ProxyHealth;
import dev.starling.core.health.serviceprobe.ServiceProbeRound.Kind;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which service probes run next, and hands each result to what has waited for it.
 *
 * <p>A <i>round</i> is one request to the edge, for a few ports and one partner. Only one round
 * runs at a time, so the rate of probes does not grow with the number of services ({@code
 * ServiceProbeSimTest.theRateAtRestDoesNotGrowWithTheIps}). The next round is the first of these
 * that is due:
 *
 * <ol>
 *   <li>a poll of the new IPs that wait for the service proxy's rule ({@link RuleWaits});
 *   <li>a watch of the real clients at ports that refuse the probes ({@link RefusedPorts});
 *   <li>a comparison with the partner, for the ports on trial ({@link PortVerdicts});
 *   <li>a comparison that tests the {@link PodNetwork} of a joining node;
 *   <li>the <i>sample</i> at rest: one SYN to each of the next few ports. An unanswered one can
 *       begin a trial.
 * </ol>
 *
 * <p>A stream of new Services or of trials would keep the sample from ever running, and a new fault
 * would go unnoticed. So a sample that is 5 s overdue goes before the polls and the comparisons.
 * The tests of the {@link DataPlane} and of kube-proxy's health join the samples and the trials'
 * rounds.
 */
final class Rounds {
  private static final int PORTS_AT_REST = 8;

  /** How often kube-proxy's health is read, and how long a node without ports or partners rests. */
  private static final long PROXY_MILLIS = 10_000;

  /** The edge gives up long before this. */
  private static final long LIMIT_MILLIS = 5_000;

  /** Limits the rate while many ports are on trial. */
  private static final long GAP_MILLIS = 20;

  final PortVerdicts verdicts = new PortVerdicts();
  final DataPlane dataPlane = new DataPlane();
  final RuleWaits waits = new RuleWaits();
  final Partners partners;
  final PodNetwork network;
  Trial proxy = new Trial(ServiceProbePace.KUBERNETES);

  private final String node;
  private final MemberTable members;
  private final OwnerTable table;
  private final Predicate<ServicePort> watched;
  private ServiceProbePlan plan = ServiceProbePlan.NONE;
  private List<ServicePort> ports = List.of();
  private Set<ServicePort> portSet = Set.of();
  private @Nullable ServiceProbeRound open;

  /** Whether the open round is the Pod network's, and not a trial's. */
  private boolean testsNetwork;

  private boolean planned;
  private boolean kubernetes;

  /** Whether a service proxy has been seen to work. Until then no new IP waits for a rule. */
  private boolean hasProxy;

  private long numbers;
  private int cursor;
  private long limitNanos;
  private long gapNanos;
  private long restNanos;
  private long proxyNanos;
  private long deadlineNanos = Instants.NEVER;

  Rounds(String node, MemberTable members, OwnerTable table, Predicate<ServiceIp> served) {
    watched = port -> (!kubernetes || verdicts.excused.contains(port)) && served.test(port.ip());
    network = new PodNetwork(node, verdicts);
    this.node = node;
    this.members = members;
    this.table = table;
    partners = new Partners(node, members);
  }

  void plan(Event.PlanChanged changed, long nowNanos) {
    ServiceProbePlan before = plan;
    plan = changed.probes();
    kubernetes = !changed.fromFile();
    verdicts.pace = kubernetes ? ServiceProbePace.KUBERNETES : ServiceProbePace.HOSTS;
    ports = plan.targets().keySet().stream().filter(it -> target(it).isServedBy(node)).toList();
    portSet = new HashSet<>(ports);
    verdicts.retain(portSet);
    network.plan(plan);
    dataPlane.plan(
        plan.targets().keySet().stream().filter(it -> changed.drains(it.ip())).toList(), nowNanos);
    if (!planned) {
      planned = true;
      gapNanos = nowNanos;
      restNanos = nowNanos;
      proxyNanos = nowNanos;
    } else if (kubernetes && hasProxy) {
      waits.add(
          ports.stream().filter(it -> !before.assigned().containsKey(it.ip())).toList(), nowNanos);
    }
    if (!plan.enabled()) {
      proxy = new Trial(ServiceProbePace.KUBERNETES);
      open = null;
      hasProxy = false;
    }
  }

  /** Returns the ports that this node should serve. */
  List<ServicePort> ports() {
    return ports;
  }

  ServiceProbePlan.Target target(ServicePort port) {
    return Objects.requireNonNull(plan.targets().get(port));
  }

  /** Begins a trial, also after this step's {@link #advance}. */
  void begin(ServicePort port, long nowNanos) {
    verdicts.begin(port, nowNanos);
    verdicts.trial(port).hurry(nowNanos);
    deadlineNanos = Instants.earlier(deadlineNanos, nowNanos);
  }

  /** Begins the wait for the Pod network, also after this step's {@link #advance}. */
  void awaitNetwork(long nowNanos) {
    if (kubernetes) {
      network.await(nowNanos);
      deadlineNanos = Instants.earlier(deadlineNanos, network.roundNanos());
    }
  }

  /** Begins the trials of further ports, because one has failed. */
  void sweep(long nowNanos) {
    if (!kubernetes) {
      // A host's other services at the same port number are most likely broken too.
      ports.stream()
          .filter(
              port -> verdicts.failed.keySet().stream().anyMatch(it -> it.port() == port.port()))
          .forEach(port -> verdicts.begin(port, nowNanos));
      return;
    }
    for (int left = Math.min(ports.size(), PortVerdicts.TRIALS_MAX); left > 0; left--) {
      verdicts.begin(ports.get(Math.floorMod(cursor++, ports.size())), nowNanos);
    }
  }

  /** Has the next round include kube-proxy's health. */
  void askProxy(long nowNanos) {
    if (kubernetes) {
      proxy.begin(nowNanos);
    }
  }

  /** Sends the round that is due, and returns whether a verdict may have changed. */
  boolean advance(long nowNanos, StepEffects out) {
    waits.expire(nowNanos);
    boolean changed =
        open != null
            && Instants.hasCome(limitNanos, nowNanos)
            && finish(RoundResult.empty(numbers), nowNanos);
    changed |= verdicts.expire(nowNanos);
    changed |= proxy.expire(nowNanos);
    changed |= network.expire(nowNanos);
    if (plan.enabled()) {
      partners.update(nowNanos);
    }
    if (!plan.enabled() || partners.all().isEmpty()) {
      // Nothing waits for a probe that no member can send.
      changed |= !verdicts.pending.isEmpty();
      verdicts.pending.clear();
      changed |= !verdicts.refused.ports().isEmpty();
      verdicts.refused.ports().clear();
      if (!waits.ips().isEmpty()) {
        waits.end(_ -> true);
      }
      deadlineNanos = plan.enabled() ? Instants.after(nowNanos, PROXY_MILLIS) : Instants.NEVER;
      return changed;
    }
    if (open == null && Instants.hasCome(dueNanos(), nowNanos)) {
      open = next(nowNanos);
      limitNanos = Instants.after(nowNanos, LIMIT_MILLIS);
      out.send(new Effect.ProbeServices(open));
    }
    deadlineNanos = Instants.earlier(waits.deadlineNanos(), open == null ? dueNanos() : limitNanos);
    return changed;
  }

  private long dueNanos() {
    long trialNanos = Instants.earlier(verdicts.dueNanos(), verdicts.refused.watchNanos(watched));
    trialNanos = Instants.earlier(trialNanos, network.roundNanos());
    return waits.ips().isEmpty()
        ? Instants.later(gapNanos, Instants.earlier(sampleNanos(), trialNanos))
        : gapNanos;
  }

  private long sampleNanos() {
    return Instants.earlier(restNanos, Instants.earlier(dataPlane.urgentNanos(), proxy.dueNanos()));
  }

  private ServiceProbeRound next(long nowNanos) {
    testsNetwork = false;
    List<ServicePort> due = verdicts.due(nowNanos);
    // A stream of new Services must not keep the other rounds from running.
    boolean overdue = Instants.hasCome(Instants.after(restNanos, LIMIT_MILLIS), nowNanos);
    if (!waits.ips().isEmpty() && !overdue) {
      return round(partners.choose(_ -> true, 0), Kind.POLL, waits.next(), null, false);
    }
    if (Instants.hasCome(verdicts.refused.watchNanos(watched), nowNanos)) {
      return round(
          partners.choose(_ -> true, 0),
          Kind.WATCH,
          verdicts.refused.toWatch(watched, nowNanos),
          null,
          false);
    }
    boolean asksProxy =
        kubernetes && Instants.hasCome(proxy.isRunning() ? proxy.dueNanos() : proxyNanos, nowNanos);
    ServicePort forwarded = dataPlane.due(nowNanos);
    if (!due.isEmpty() && !overdue) {
      MemberId partner = partnerOf(due.getFirst());
      List<ServicePort> batch =
          due.stream()
              .filter(it -> partnerOf(it).equals(partner))
              .limit(ServiceProbeRound.PORTS_MAX)
              .toList();
      return round(partner, verdicts.pace.comparison, batch, forwarded, asksProxy);
    }
    if (Instants.hasCome(network.roundNanos(), nowNanos) && !overdue) {
      testsNetwork = true;
      List<ServicePort> chosen = network.sample();
      ServiceIp ip = chosen.getFirst().ip();
      MemberId partner =
          partners.choose(peer -> table.standings().canServe(peer, ip), network.attempts());
      return round(partner, Kind.COMPARE, chosen, null, false);
    }
    List<ServicePort> sample = List.of();
    if (kubernetes || Instants.hasCome(restNanos, nowNanos)) {
      sample = kubernetes ? sampleOfServices(forwarded) : sampleOfHost(nowNanos);
      restNanos =
          Instants.after(nowNanos, ports.isEmpty() ? PROXY_MILLIS : verdicts.pace.restMillis);
    }
    return round(
        partners.choose(_ -> true, proxy.attempts), Kind.SAMPLE, sample, forwarded, asksProxy);
  }

  private List<ServicePort> sampleOfServices(@Nullable ServicePort forwarded) {
    Set<ServicePort> sample = new LinkedHashSet<>();
    if (forwarded != null && portSet.contains(forwarded)) {
      sample.add(forwarded);
    }
    for (int left = Math.min(PORTS_AT_REST, ports.size()); left > 0; left--) {
      sample.add(ports.get(Math.floorMod(cursor++, ports.size())));
    }
    sample.removeIf(verdicts::isOnTrial);
    return List.copyOf(sample);
  }

  /**
   * Takes at most one port of each IP family, because a rate limit counts all of a source. The
   * families are half a turn apart, so a port that is closed for both is found twice as soon.
   */
  private List<ServicePort> sampleOfHost(long nowNanos) {
    List<ServicePort> sample = new ArrayList<>();
    for (boolean ipv6 : List.of(false, true)) {
      List<ServicePort> due =
          ports.stream()
              .filter(it -> it.ip().isIpv6() == ipv6)
              .filter(it -> !verdicts.isOnTrial(it) && !verdicts.refused.isPaused(it, nowNanos))
              .toList();
      if (!due.isEmpty()) {
        sample.add(due.get(Math.floorMod(cursor + (ipv6 ? due.size() / 2 : 0), due.size())));
      }
    }
    cursor++;
    return sample;
  }

  private ServiceProbeRound round(
      MemberId partner,
      Kind kind,
      List<ServicePort> chosen,
      @Nullable ServicePort forwarded,
      boolean asksProxy) {
    return new ServiceProbeRound(
        ++numbers,
        partner,
        kind,
        chosen,
        forwarded,
        asksProxy,
        having(chosen, ServiceProbePlan.Target::guessed),
        having(chosen, ServiceProbePlan.Target::exposesProbes));
  }

  private Set<ServicePort> having(
      List<ServicePort> chosen, Predicate<ServiceProbePlan.Target> test) {
    return chosen.stream()
        .filter(it -> portSet.contains(it) && test.test(target(it)))
        .collect(Collectors.toSet());
  }

  private MemberId partnerOf(ServicePort port) {
    return partners.choose(peer -> serves(peer, port), verdicts.trial(port).attempts);
  }

  private boolean serves(String peer, ServicePort port) {
    return target(port).isServedBy(peer) && table.standings().canServe(peer, port.ip());
  }

  /** Takes the result of the open round, and returns whether a verdict may have changed. */
  boolean finish(RoundResult result, long nowNanos) {
    ServiceProbeRound round = open;
    if (round == null || round.number() != result.number()) {
      return false;
    }
    open = null;
    gapNanos = Instants.after(nowNanos, GAP_MILLIS);
    if (round.kind() == Kind.WATCH) {
      round.ports().forEach(it -> watch(it, result.ports().get(it), nowNanos));
      return true;
    }
    if (!round.ports().isEmpty()) {
      if (partners.isOutOfReach(round.partner(), result)) {
        partners.passOver(round.partner(), nowNanos);
        return false;
      }
      partners.record(round, result);
    }
    if (testsNetwork) {
      network.sampled(result.ports(), nowNanos);
      return true;
    }
    Map<ServicePort, Observation> seen = new LinkedHashMap<>(result.ports());
    seen.keySet().retainAll(portSet);
    round.ports().stream()
        .filter(portSet::contains)
        .forEach(
            it ->
                verdicts.unprobed.compute(it, (_, _) -> ServiceProbeProblems.obstacle(result, it)));
    seen.values().removeIf(Observation.PRIVATE::equals);
    result.ports().keySet().stream()
        .filter(it -> !seen.containsKey(it))
        .forEach(verdicts.passed::remove);
    switch (round.kind()) {
      case WATCH -> {}
      case POLL ->
          seen.forEach(
              (port, each) -> waits.end(ip -> each.own().passes(1) && ip.equals(port.ip())));
      case SAMPLE -> verdicts.sampled(seen, nowNanos);
      case COMPARE, CONFIRM ->
          round.ports().stream()
              .filter(verdicts::isOnTrial)
              .forEach(it -> compare(it, result.ports().get(it), round, nowNanos));
    }
    hasProxy |= result.ownProxy() == ProxyHealth.HEALTHY || !verdicts.passed.isEmpty();
    ServicePort forwarded = round.forwarded();
    if (forwarded != null) {
      dataPlane.tested(
          forwarded,
          result.forwarding(),
          !kubernetes || verdicts.passed.contains(forwarded),
          nowNanos);
    }
    if (round.asksProxy()) {
      proxyNanos = Instants.after(nowNanos, PROXY_MILLIS);
      proxy.record(scoreOfProxy(result), nowNanos);
    }
    return true;
  }

  private void watch(ServicePort port, @Nullable Observation seen, long nowNanos) {
    boolean failed = verdicts.refused.failsClients(port);
    verdicts.refused.record(
        port, seen == null ? Observation.Clients.NONE : seen.clients(), nowNanos);
    if (kubernetes && !failed && verdicts.refused.failsClients(port)) {
      verdicts.begin(port, nowNanos);
    }
  }

  /**
   * Records the observation, and returns whether a network policy explains a comparison on
   * Kubernetes, and no client fails.
   */
  private boolean tryExcuse(ServicePort port, Observation seen, long nowNanos) {
    network.observe(port, seen);
    if (!seen.isExplainedByPolicy(target(port))) {
      verdicts.excused.remove(port);
      if (!verdicts.trial(port).hasFailed()) {
        // Another fault may have caused the failures of clients so far.
        verdicts.refused.ports().remove(port);
      }
      return false;
    }
    verdicts.excused.add(port);
    verdicts.refused.add(port, nowNanos);
    return !verdicts.refused.failsClients(port);
  }

  private void compare(
      ServicePort port, @Nullable Observation seen, ServiceProbeRound round, long nowNanos) {
    if (kubernetes && seen != null && tryExcuse(port, seen, nowNanos)) {
      verdicts.excuse(port, nowNanos);
      return;
    }
    ServiceProbePlan.Target target = target(port);
    String partner = members.nameOf(round.partner());
    Trial trial = verdicts.trial(port);
    Trial.Score score =
        seen == null
            ? null
            : seen.scaledFrom(round.kind().count).score(target, target.isServedBy(partner));
    if (seen != null
        && (Trial.Score.PASSED.equals(score)
            || seen.equals(Observation.PRIVATE)
            || (target.guessed() && seen.isLeftToCheck(target))
            || seen.own().listening() == Observation.Listening.BUSY)) {
      verdicts.refused.ports().remove(port);
    } else if (seen != null) {
      verdicts.refused.add(port, nowNanos);
    }
    if (!partners.any(peer -> serves(peer, port))) {
      trial.release(nowNanos);
    }
    // Two nodes that have booted together may both be broken.
    boolean bothFail =
        score != null
            && score.partner() == 0
            && trial.attempts == 0
            && partners.any(peer -> !peer.equals(partner) && serves(peer, port));
    if ((seen != null && !bothFail) || !trial.retry()) {
      verdicts.compared(
          port,
          score,
          seen == null ? Observation.Listening.UNKNOWN : seen.own().listening(),
          nowNanos);
    }
  }

  /* A proxy that does not answer is restarting, or is not kube-proxy. The probes then decide. */
  private static Trial.Score scoreOfProxy(RoundResult result) {
    return result.ownProxy() == ProxyHealth.UNHEALTHY
        ? new Trial.Score(0, result.partnersProxy() == ProxyHealth.HEALTHY ? Trial.COUNT : 0)
        : Trial.Score.PASSED;
  }

  long deadlineNanos() {
    return Instants.earlier(deadlineNanos, network.deadlineNanos());
  }
}
