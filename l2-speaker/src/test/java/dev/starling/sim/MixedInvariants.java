package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Silence;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.search.Harm;
import dev.starling.membership.View;
import dev.starling.speaker.report.overview.Verdicts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What must hold in every mixed history, judged by what clients and applications see. */
final class MixedInvariants {
  /** A command may wait for the one before it, and an owner doubts a loss for a second. */
  private static final long COMMAND_MILLIS = 1_500;

  /** A gain waits 1.25 s for a peer that does not acknowledge it, after a second of settling. */
  private static final long MOVE_MILLIS = 2_500;

  /** A draining owner answers until the acknowledgements of its successor arrive. */
  private static final long HANDOVER_MILLIS = 20;

  private static final long ROUTE_MILLIS = 700;

  private static final String UNIQUE = "two answer for the unique IP";
  private static final String PRIMARIES = "two primaries";

  private final MixedExcuses excuses;
  private final Findings findings;
  private final MixedCopies copies;
  private final Cluster cluster;
  private final MixedSettings settings;
  private final List<MixedHost> hosts;
  private final Map<String, Long> brokenSinceNanos = new HashMap<>();

  /** The hosts that were promoted at rest without a running speaker, with their promotions then. */
  private final Map<MixedHost, Integer> stale = new HashMap<>();

  /**
   * The hosts that are sick, or have had no BGP session since they recovered. A router may keep the
   * route of such a host through its restart, but no peer can rely on that route yet.
   */
  private final Set<MixedHost> unreported = new HashSet<>();

  /** The host that must stay the primary; null while the database has a cause to move. */
  @Nullable MixedHost primary;

  /** The last primary, and why it may lose the database before the next rest. */
  private record Release(MixedHost host, String excuse) {}

  private @Nullable Release release;

  MixedInvariants(
      Cluster cluster,
      MixedSettings settings,
      List<MixedHost> hosts,
      MixedCopies copies,
      MixedExcuses excuses,
      Findings findings) {
    this.copies = copies;
    this.findings = findings;
    this.excuses = excuses;
    this.cluster = cluster;
    this.settings = settings;
    this.hosts = hosts;
  }

  /** Checks after each event that only a drain lets two speakers answer for a unique IP. */
  void checkUnique() {
    if (!settings.unique()) {
      return;
    }
    int most = 0;
    for (Answering.Entry entry : cluster.answering.now()) {
      most = Math.max(most, entry.nodes().size());
    }
    boolean twice = most > 1;
    boolean drains = twice && hosts.stream().anyMatch(it -> it.drained || it.node().draining);
    tolerate(Harm.TWO_OWNERS, UNIQUE, twice, drains ? HANDOVER_MILLIS : -1);
  }

  /** Sets the host that must stay the primary, and restarts all deadlines. */
  void holdTo(@Nullable MixedHost host) {
    primary = host;
    brokenSinceNanos.clear();
  }

  /** Lets the database move until the next rest. */
  void release(String excuse) {
    if (primary != null) {
      release = new Release(primary, excuse);
      primary = null;
    }
  }

  /** Checks what no overlap of faults excuses: speakers that are in touch agree on one primary. */
  void checkExclusion() {
    tolerate(Harm.TWO_PRIMARIES, PRIMARIES, areTwoInTouch(where(this::isPrimary)), MOVE_MILLIS);
    tolerate("two answer", areTwoInTouch(serving()), MOVE_MILLIS);
  }

  /** Checks that waits do not add up: the service returns soon after the view is whole. */
  void checkRecovery() {
    View view = hosts.getFirst().node().view;
    boolean whole =
        view != null
            && view.members().size() == hosts.size()
            && hosts.stream()
                .allMatch(
                    host ->
                        host.isInService()
                            && host.isChecking()
                            && !host.sick
                            && view.equals(host.node().view)
                            && hosts.stream()
                                .allMatch(
                                    other ->
                                        other == host
                                            || cluster.faults.areConnected(
                                                host.index, other.index)));
    tolerate("unserved in a whole view", whole && serving().isEmpty(), MOVE_MILLIS);
  }

  private boolean areTwoInTouch(List<MixedHost> some) {
    for (MixedHost one : some) {
      for (MixedHost other : some) {
        if (one != other && one.isAwake() && other.isAwake() && canExchangeHealth(one, other)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Checks one moment. */
  void check() {
    List<MixedHost> serving = serving();
    List<MixedHost> promoted =
        where(host -> isPrimary(host) && host.promotions != stale.getOrDefault(host, -1));
    MixedHost fixed = primary;
    if (fixed != null && !(promoted.equals(List.of(fixed)) && promoted.containsAll(serving))) {
      findings.add(
          Harm.MILD,
          "moved without a cause",
          "moved without a cause from %s: %s promoted, %s serving"
              .formatted(fixed, promoted, serving));
    }
    checkRoutes(serving);
    // Only its successor answers for the unique IP of a stalled speaker.
    boolean lacksSuccessor =
        settings.unique()
            && settings.excludes()
            && hosts.stream().noneMatch(host -> host.isInService() && !host.sick);
    tolerate(
        "no answer for the primary",
        fixed != null
            && !lacksSuccessor
            && serving.isEmpty()
            && hosts.stream()
                .anyMatch(host -> host.isInService() && host.node().speaker.isSettled()),
        COMMAND_MILLIS);
    // A speaker that does not run cannot demote its host.
    List<MixedHost> able = where(host -> isPrimary(host) && host.isAwake() && host.isConnected());
    tolerate(Harm.TWO_PRIMARIES, PRIMARIES, able.size() > 1, COMMAND_MILLIS);
    tolerate(
        "no onRelease after a loss",
        !serving.isEmpty() && !serving.containsAll(able),
        COMMAND_MILLIS);
    tolerate(
        "a sick host has the database",
        anyHears(
            serving,
            host -> host.sick && host.isChecking(),
            hosts,
            host -> !host.sick && host.isInService() && !awaitsRestart(host) && copies.isFit(host)),
        MOVE_MILLIS);
    unreported.addAll(where(host -> host.sick));
    unreported.removeIf(host -> !host.sick && host.isAwake() && hasSession(host));
    List<MixedHost> hops = nextHops();
    tolerate(
        "a sick host has a route",
        anyHears(
            hops,
            host -> host.sick && host.isInService() && hasSession(host),
            hops,
            host -> !unreported.contains(host) && host.isConnected()),
        ROUTE_MILLIS);
  }

  /** The primary has its route through restarts and stalls, and a standby has none. */
  private void checkRoutes(List<MixedHost> serving) {
    if (primary != null && !primary.route.exists()) {
      findings.add(Harm.MILD, "no route", "the primary " + primary + " lacks its route");
    }
    List<MixedHost> routing =
        where(
            host -> host.route.kept && host.isAwake() && host.isConnected() && !host.isDraining());
    tolerate(
        "a draining host lacks the route",
        hosts.stream().anyMatch(host -> host.isAwake() && host.hasDrain() && !host.route.exists()),
        MOVE_MILLIS);
    // An IP that moves and returns leaves two routes in turn, each with its own time.
    for (MixedHost host : hosts) {
      tolerate(
          "a route on the standby " + host,
          !serving.isEmpty() && routing.contains(host) && !serving.contains(host),
          MOVE_MILLIS);
    }
  }

  /** Whether a sick host knows of a fit one. In a partition each side has its own last resort. */
  private boolean anyHears(
      List<MixedHost> some,
      Predicate<MixedHost> sick,
      List<MixedHost> others,
      Predicate<MixedHost> fit) {
    return some.stream()
        .filter(sick)
        .anyMatch(
            host -> others.stream().filter(fit).anyMatch(other -> canExchangeHealth(host, other)));
  }

  /** Two views cannot merge while one of them is still being delivered, for up to 2 s. */
  private boolean canExchangeHealth(MixedHost one, MixedHost other) {
    return cluster.faults.areConnected(one.index, other.index)
        && (Objects.equals(one.node().view, other.node().view)
            || cluster.nodes.stream().noneMatch(it -> it.isAwaitingView(cluster.nowNanos())));
  }

  /** An old primary may serve its open connections; {@link MixedClients} checks for how long. */
  private boolean isPrimary(MixedHost host) {
    return host.promoted && (!host.retiring || host == primary);
  }

  /** A speaker that starts during another's grace waits for its end. */
  private boolean awaitsRestart(MixedHost host) {
    return !host.node().speaker.isSettled()
        && hosts.stream()
            .anyMatch(
                each ->
                    each.isAwake()
                        && each.node().speaker.diagnosis().graces().stream()
                            .anyMatch(grace -> !grace.node().equals(host.name)));
  }

  private boolean hasSession(MixedHost host) {
    return cluster.router.runsOn(host.index) && cluster.router.isEstablished(host.index);
  }

  /** Checks that no speaker goes on saying "healthy" while an IP is served wrongly. */
  void checkVerdicts() {
    // A failing check is a warning in any case, and a stalled host serves without its speaker.
    String fault =
        hosts.stream()
                .anyMatch(
                    host ->
                        host.sick
                            || host.hasClosedPorts()
                            || (host.node().alive && !host.isAwake()))
            ? ""
            : fault();
    boolean untrue = !fault.isEmpty() && verdicts().contains("healthy");
    if (untrue) {
      cluster.say("healthy, but " + fault);
    }
    tolerate("the verdict is healthy", untrue, COMMAND_MILLIS);
  }

  private List<String> verdicts() {
    List<Verdicts.Member> running =
        where(MixedHost::isAwake).stream().map(MixedHost::report).toList();
    return running.stream().map(each -> Verdicts.of(each, running).level()).toList();
  }

  /** Checks a cluster that has had time to settle, and holds it to its primary from now on. */
  void checkAtRest() {
    findings.check("at rest", this::checkService);
    findings.check("a false alarm", this::checkAlarms);
    findings.check("addresses and routes", this::checkKernels);
    findings.check("a silence without its cause", this::checkSilences);
    stale.clear();
    where(host -> !host.isAwake()).forEach(host -> stale.put(host, host.promotions));
    primary = serving().stream().findFirst().orElse(null);
    if (release != null && release.host != primary) {
      excuses.count("move", release.excuse);
    }
    release = null;
  }

  void checkService() {
    assertThat(fault()).as("at rest").isEmpty();
  }

  private void checkAlarms() {
    List<ServiceIp> ips = hosts.getFirst().ips;
    if (!hosts.stream()
        .allMatch(
            host ->
                host.isInService()
                    && !host.hasClosedPorts()
                    && host.ips.equals(ips)
                    && cluster.network.serves(host.index))) {
      return;
    }
    int sick = where(host -> host.sick).size();
    if (sick == 0 && !hosts.stream().allMatch(copies::isFit)) {
      assertThat(verdicts()).as("a false alarm").doesNotContain("critical");
    } else if (sick == 0) {
      List<Problem> problems =
          hosts.stream().flatMap(it -> it.node().speaker.diagnosis().problems().stream()).toList();
      assertThat(verdicts()).as("a false alarm, beside %s", problems).containsOnly("healthy");
    } else if (sick == hosts.size()) {
      assertThat(verdicts()).as("an outage").containsOnly("critical");
    } else if (hosts.stream().anyMatch(host -> !host.sick && !host.isBackingOff())) {
      List<Verdicts.Member> all = hosts.stream().map(MixedHost::report).toList();
      assertThat(all)
          .flatMap(each -> Verdicts.of(each, all).findings())
          .as("a false alarm")
          .noneMatch(finding -> finding.cause().equals("service_down"));
    }
  }

  private void checkKernels() {
    List<MixedHost> addressed =
        where(host -> host.isAwake() && cluster.addresses.hasAny(host.node(), cluster.ips));
    List<MixedHost> serving = serving();
    assertThat(addressed)
        .as("hosts with the address")
        .containsAll(serving)
        .allMatch(host -> host.retiring || serving.contains(host));
    assertThat(where(it -> it.isAwake() && it.route.kept && it.route.exists() && !it.isDraining()))
        .as("hosts with the route")
        .isEqualTo(serving);
  }

  private void checkSilences() {
    for (MixedHost host : where(MixedHost::isInService)) {
      assertThat(host.report().election().status().ips())
          .as("a silence without its cause on " + host)
          .noneMatch(ip -> ip.silence() == Silence.SETTLING);
    }
  }

  private boolean spreads() {
    List<MixedHost> able = where(MixedHost::isInService);
    return settings.even() && !able.isEmpty() && able.stream().noneMatch(MixedHost::hasClosedPorts);
  }

  /** Checks that each spread IP has one owner. */
  void checkSpreadOwners() {
    if (spreads()) {
      MixedSettings.OTHERS.forEach(
          ip -> assertThat(serving(List.of(ip))).as("owners of " + ip).hasSize(1));
    }
  }

  /** Checks that equal hosts have equal shares. */
  void checkLoads() {
    if (!spreads()) {
      return;
    }
    List<MixedHost> able = where(MixedHost::isInService);
    List<MixedHost> owners = new ArrayList<>(serving());
    MixedSettings.OTHERS.forEach(ip -> owners.addAll(serving(List.of(ip))));
    owners.addAll(serving(List.of(MixedSettings.SHOP)));
    owners.addAll(serving(List.of(MixedSettings.EXTRA)));
    if (hosts.stream().allMatch(host -> host.ips.equals(able.getFirst().ips))) {
      List<Integer> loads =
          able.stream()
              .filter(host -> !host.sick && !settings.prefer().contains(host.name))
              .map(host -> Collections.frequency(owners, host))
              .toList();
      assertThat(loads).as("loads").allMatch(load -> load <= Collections.min(loads) + 1);
    }
  }

  /** Returns what differs from the right state, or an empty text. */
  private String fault() {
    List<MixedHost> healthy = where(host -> host.isInService() && !host.sick);
    List<MixedHost> fittest = healthy.isEmpty() ? where(MixedHost::isInService) : healthy;
    List<MixedHost> hops = nextHops().stream().filter(MixedHost::isConnected).toList();
    List<MixedHost> open = fittest.stream().filter(host -> !host.hasClosedPorts()).toList();
    if (settings.routed() && !hops.equals(open)) {
      return "the router uses " + hops + " in place of " + open;
    }
    int present = where(host -> host.isAwake() && host.isConnected()).size();
    boolean silent =
        fittest.isEmpty()
            || (settings.excludes() && healthy.isEmpty())
            || (settings.unique() && 2 * present <= hosts.size())
            || (settings.promotes() && 2 * present < hosts.size());
    List<MixedHost> serving = serving();
    List<MixedHost> promoted = where(host -> isPrimary(host) && host.isAwake());
    // A host that has missed a promotion is no successor, so a sick primary may stay.
    // Nor is any host while the primary's host answers without its speaker.
    boolean blocked =
        fittest.stream().noneMatch(copies::isFit)
            || (settings.promotes() && hosts.stream().anyMatch(MixedHost::servesUnattended));
    if ((serving.size() != (silent ? 0 : 1) && !(blocked && serving.isEmpty()))
        || !(blocked || fittest.containsAll(serving))
        || !promoted.equals(serving.stream().filter(it -> !blocked || it.isAwake()).toList())) {
      return serving + " serving, " + promoted + " promoted, " + fittest + " fit";
    }
    for (MixedHost host : serving) {
      for (ServiceIp ip : host.ips) {
        if (serving(List.of(ip)).isEmpty() || !cluster.addresses.has(host.index, ip)) {
          return host + " does not serve " + ip;
        }
      }
    }
    return "";
  }

  /** Returns the hosts that a new client of the database is sent to. */
  List<MixedHost> serving() {
    return serving(cluster.ips);
  }

  /** Returns the hosts that a new client is sent to. */
  private List<MixedHost> serving(List<ServiceIp> ips) {
    Set<String> macs = new HashSet<>();
    ips.forEach(ip -> macs.addAll(cluster.segment.given(ip)));
    return where(host -> host.isConnected() && macs.contains(cluster.segment.macOf(host.index)));
  }

  private List<MixedHost> nextHops() {
    return cluster.router.nextHops(MixedSettings.WEB).stream().map(hosts::get).toList();
  }

  private List<MixedHost> where(Predicate<MixedHost> test) {
    return hosts.stream().filter(test).toList();
  }

  private void tolerate(String fault, boolean broken, long millis) {
    tolerate(Harm.MILD, fault, broken, millis);
  }

  private void tolerate(Harm harm, String fault, boolean broken, long millis) {
    long now = cluster.nowNanos();
    if (!broken) {
      Long since = brokenSinceNanos.remove(fault);
      if (since != null) {
        excuses.count("brief", fault, (now - since) / 1_000_000);
      }
    } else if (now - brokenSinceNanos.computeIfAbsent(fault, _ -> now) > millis * 1_000_000) {
      findings.add(harm, fault, fault + " for more than " + millis + " ms");
    }
  }
}
