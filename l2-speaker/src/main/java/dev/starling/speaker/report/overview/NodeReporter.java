package dev.starling.speaker.report.overview;

import dev.starling.frr.model.Neighbor;
import dev.starling.frr.state.FrrState;
import dev.starling.membership.MembershipStatus;
import dev.starling.membership.Problem;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.announce.bgp.observe.Recipients;
import dev.starling.speaker.apps.health.CheckStatus;
import dev.starling.speaker.apps.hooks.ApplicationStatus;
import dev.starling.speaker.config.KubernetesSection;
import dev.starling.speaker.config.SpeakerSettings;
import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.core.SpeakerStatus.IpStatus;
import dev.starling.speaker.core.SpeakerStatus.LinkStatus;
import dev.starling.speaker.core.bgp.plan.PeerCandidate;
import dev.starling.speaker.core.explain.ElectionSnapshot;
import dev.starling.speaker.core.linkcheck.LinkEvidence;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.http.Findings;
import dev.starling.speaker.kube.plan.Unplanned;
import dev.starling.speaker.report.assignment.AssignmentReport;
import dev.starling.speaker.status.cluster.NodeReport;
import dev.starling.speaker.status.cluster.RouteTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Makes this node's report. It has no running time in it, so it differs from the last only after a
 * change, and its lists and texts are short, so it fits a few datagrams.
 */
public final class NodeReporter {
  private static final int LIST_MAX = 8;
  private static final int POOLS_MAX = 64;
  private static final int TEXT_MAX = 400;

  /** Ranking an IP costs time, so only this many without an owner are examined. */
  private static final int UNOWNED_MAX = 128;

  /** Only the winner of an election knows of these; the other members take it for the owner. */
  private static final Set<Silence> REFUSALS =
      Set.of(Silence.IP_OF_GATEWAY, Silence.IP_OF_LINK, Silence.ANSWERED_ELSEWHERE);

  /**
   * This speaker's state outside of the core.
   *
   * @param obstacles why a link is not captured, by link
   * @param apiServer what is wrong with the connection to the API server; empty if nothing is
   * @param unplanned the Kubernetes objects that are not announced
   */
  public record Facts(
      String version,
      Instant started,
      String scheduling,
      SpeakerSettings config,
      List<String> faults,
      MembershipStatus membership,
      Findings findings,
      Map<String, String> obstacles,
      String apiServer,
      List<Unplanned> unplanned) {}

  private RouteTable routes = new RouteTable(List.of());
  private BgpReport encodedFrom = BgpReport.NONE;
  private NodeReport.Routes encoded = routes.encode(_ -> false);

  /** Returns the routed IPs of a plan; the same object while the routes are the same. */
  synchronized RouteTable routes(BgpReport bgp) {
    if (!routes.isOf(bgp.status().routes())) {
      routes = new RouteTable(bgp.status().routes());
    }
    return routes;
  }

  @SuppressWarnings("ReferenceEquality") // Testing 20,000 routes four times a second is costly.
  private synchronized NodeReport.Routes delivered(BgpReport bgp) {
    if (bgp != encodedFrom) {
      encoded = routes(bgp).encode(new Recipients(bgp)::isDelivered);
      encodedFrom = bgp;
    }
    return encoded;
  }

  /** Returns the report. */
  public NodeReport report(ElectionSnapshot election, Facts facts) {
    SpeakerStatus status = election.status();
    Findings findings = facts.findings();
    AssignmentReport assignment = findings.assignment();
    List<Problem> warnings = new ArrayList<>(findings.addresses().warnings());
    warnings.addAll(assignment == null ? List.of() : assignment.warnings());
    warnings.addAll(findings.applications().failedCommands());
    NodeReport.Routes delivered = delivered(findings.bgp());
    return new NodeReport(
        facts.version(),
        facts.started().toEpochMilli(),
        status.state().name(),
        cut(status.why()),
        facts.membership().strained(),
        cut(facts.scheduling()),
        election.outcome().owners().values().stream().filter(status.node()::equals).count(),
        refused(election),
        cut(facts.apiServer()),
        notAnnounced(facts.unplanned()),
        settings(facts),
        first(status.links(), LinkStatus::usable, link -> link(link, facts)),
        status.links().size(),
        checks(findings.applications()),
        BgpFields.isInUse(findings.bgp()) ? bgp(findings.bgp(), delivered.count()) : null,
        delivered,
        assignment == null ? List.of() : List.copyOf(assignment.pools(POOLS_MAX)),
        problems(findings.problems()),
        problems(warnings));
  }

  private static Map<String, String> refused(ElectionSnapshot election) {
    Map<String, String> refused = new LinkedHashMap<>();
    OwnerTable.Outcome outcome = election.outcome();
    int left = Math.min(UNOWNED_MAX, outcome.wanted().size() - outcome.owners().size());
    var ips = outcome.wanted().keySet().iterator();
    for (int index = 0; left > 0 && ips.hasNext(); index++) {
      if (!outcome.owners().containsKey(ips.next())) {
        left--;
        IpStatus ip = election.status().ips().get(index);
        Silence silence = ip.silence();
        if (silence != null && REFUSALS.contains(silence)) {
          refused.put(ip.ip(), silence.name());
        }
      }
    }
    return refused;
  }

  private static List<NodeReport.NotAnnounced> notAnnounced(List<Unplanned> all) {
    SortedMap<String, List<Unplanned>> byReason =
        all.stream()
            .collect(Collectors.groupingBy(Unplanned::reason, TreeMap::new, Collectors.toList()));
    return first(
        List.copyOf(byReason.values()),
        _ -> false,
        group ->
            new NodeReport.NotAnnounced(
                group.getFirst().reason(), group.size(), cut(group.getFirst().what())));
  }

  private static NodeReport.Settings settings(Facts facts) {
    SpeakerSettings config = facts.config();
    Map<String, String> values = new LinkedHashMap<>();
    values.put("detection.interval", config.detection().interval().toMillis() + "ms");
    values.put("detection.timeout", config.detection().timeout().toMillis() + "ms");
    values.put("detection.observers", String.valueOf(config.detection().observers()));
    KubernetesSection kubernetes = config.kubernetes();
    if (kubernetes != null) {
      values.put("kubernetes.loadBalancerClass", kubernetes.loadBalancerClass());
      values.put(
          NodeReport.Settings.DRAIN_ANNOTATION,
          Objects.requireNonNullElse(kubernetes.drainAnnotation(), ""));
    }
    return new NodeReport.Settings(first(facts.faults(), _ -> false, NodeReporter::cut), values);
  }

  private static NodeReport.Link link(LinkStatus link, Facts facts) {
    LinkEvidence check = facts.findings().links().get(link.name());
    return new NodeReport.Link(
        link.name(),
        link.mac(),
        link.up(),
        link.carrier(),
        link.usable(),
        cut(facts.obstacles().getOrDefault(link.name(), "")),
        check == null ? null : check.reach().word(),
        check != null && check.dead());
  }

  private static NodeReport.Checks checks(ApplicationStatus applications) {
    Map<String, List<CheckStatus>> byState =
        applications.checks().stream()
            .collect(Collectors.groupingBy(check -> check.state().verdict().state().word()));
    return new NodeReport.Checks(
        byState.getOrDefault("passing", List.of()).size(),
        byState.getOrDefault("failing", List.of()).size(),
        byState.getOrDefault("untested", List.of()).size(),
        first(
            byState.getOrDefault("failing", List.of()),
            _ -> false,
            check ->
                new NodeReport.FailedCheck(
                    cut(check.service()), cut(check.name()), cut(check.state().lastError()))));
  }

  private static NodeReport.Bgp bgp(BgpReport report, int routes) {
    Recipients recipients = new Recipients(report);
    List<Neighbor> peers =
        report.status().plan().peering().peers().stream().map(PeerCandidate::neighbor).toList();
    return new NodeReport.Bgp(
        peers.size(),
        peers.stream().filter(recipients::isEstablished).count(),
        first(peers, recipients::isEstablished, peer -> session(peer, report.frr())),
        routes);
  }

  private static NodeReport.Session session(Neighbor peer, FrrState frr) {
    FrrState.SessionState session = frr.sessions().get(peer.address().text());
    FrrState.BfdState bfd = frr.bfd().get(peer.address().text());
    return new NodeReport.Session(
        cut(peer.name()),
        peer.address().text(),
        session == null ? "Unknown" : session.state(),
        session != null && session.isEstablished(),
        peer.bfd() == null ? "" : bfd == null ? "unknown" : bfd.state(),
        session == null ? "" : cut(session.lastError()));
  }

  private static List<Problem> problems(List<Problem> problems) {
    // One of each cause goes first, so that many of one kind hide no other.
    Set<String> causes = new HashSet<>();
    Set<Problem> leading = new HashSet<>();
    for (Problem problem : problems) {
      if (causes.add(problem.cause())) {
        leading.add(problem);
      }
    }
    return first(
        problems,
        each -> !leading.contains(each),
        each ->
            new Problem(each.cause(), cut(each.peer()), cut(each.message()), cut(each.remedy())));
  }

  /** Converts the first items, and those that are {@code fine} only if there is room. */
  private static <T, R> List<R> first(List<T> items, Predicate<T> fine, Function<T, R> convert) {
    return items.stream()
        .sorted(Comparator.comparing(fine::test))
        .limit(LIST_MAX)
        .map(convert)
        .toList();
  }

  private static String cut(String text) {
    return text.codePointCount(0, text.length()) <= TEXT_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_MAX)) + "...";
  }
}
