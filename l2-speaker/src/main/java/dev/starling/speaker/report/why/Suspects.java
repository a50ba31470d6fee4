package dev.starling.speaker.report.why;

import dev.starling.core.Owners;
import dev.starling.core.ServicePlan;
import dev.starling.core.Silence;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.Recipients;
import dev.starling.status.why.Suspect;
import dev.starling.status.why.WarningSchedule;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Finds the Services that this speaker may have to warn of. The leader speaks for all, except that
 * only the winner of an election knows that it refuses the IP. For one thread.
 */
public final class Suspects {
  private static final long ROUTES_NANOS = Duration.ofSeconds(30).toNanos();

  private final Supplier<Map<String, String>> withheld;
  private final Supplier<SpeakerStatus> status;
  private final Supplier<BgpReport> bgp;
  private final Supplier<Set<ServiceIp>> unannounced;
  private Set<ServiceIp> unrouted = Set.of();
  private long routesDueNanos = Instants.NEVER;

  /**
   * Creates a finder that reads each source only when it must.
   *
   * @param withheld why the plan leaves a Service out, by name
   * @param unannounced asks all members
   */
  public Suspects(
      Supplier<Map<String, String>> withheld,
      Supplier<SpeakerStatus> status,
      Supplier<BgpReport> bgp,
      Supplier<Set<ServiceIp>> unannounced) {
    this.withheld = withheld;
    this.status = status;
    this.bgp = bgp;
    this.unannounced = unannounced;
  }

  Map<String, Suspect> find(Owners owners, long nowNanos) {
    Map<String, Suspect> found = unowned(owners);
    if (owners.leader()) {
      withheld
          .get()
          .forEach((name, code) -> found.put(name, new Suspect(code, /* routed= */ false)));
    }
    if (owners.leader() || !found.isEmpty()) {
      BgpReport report = bgp.get();
      Set<ServiceIp> ips = owners.leader() ? refreshUnrouted(report, nowNanos) : Set.of();
      for (BgpStatus.Route route : report.status().routes()) {
        found.computeIfPresent(
            route.service().name(), (_, it) -> new Suspect(it.code(), /* routed= */ true));
        if (ips.contains(route.ip())) {
          found.putIfAbsent(route.service().name(), Suspect.NO_ROUTE);
        }
      }
    }
    return found;
  }

  private Map<String, Suspect> unowned(Owners owners) {
    Map<String, Suspect> found = new HashMap<>();
    List<ServicePlan> services = owners.wanted().services();
    if (services.stream().mapToInt(it -> it.ips().size()).sum() == owners.byIp().size()) {
      return found;
    }
    List<ServiceIp> ips = services.stream().flatMap(it -> it.ips().stream()).sorted().toList();
    // The status has the same order, and ranks an IP only when it is read.
    List<SpeakerStatus.IpStatus> ranked = status.get().ips();
    IntStream.range(0, Math.min(ips.size(), ranked.size()))
        .filter(index -> !owners.byIp().containsKey(ips.get(index)))
        .limit(WarningSchedule.SERVICES_MAX)
        .mapToObj(ranked::get)
        .forEach(
            ip -> {
              Silence silence = ip.silence();
              boolean refused = silence == Silence.IP_OF_GATEWAY || silence == Silence.IP_OF_LINK;
              if (silence != null && (refused || owners.leader())) {
                // The name lists all Services that share the IP.
                for (String name : ip.service().split(" ", -1)) {
                  found.put(name, new Suspect(silence.name(), /* routed= */ false));
                }
              }
            });
    return found;
  }

  /** The members are asked only while this node's own routes do not settle the question. */
  private Set<ServiceIp> refreshUnrouted(BgpReport report, long nowNanos) {
    if (routesDueNanos == Instants.NEVER || Instants.hasCome(routesDueNanos, nowNanos)) {
      routesDueNanos = nowNanos + ROUTES_NANOS;
      boolean delivered =
          report.status().routes().stream().allMatch(new Recipients(report)::isDelivered);
      unrouted = delivered ? Set.of() : unannounced.get();
    }
    return unrouted;
  }
}
