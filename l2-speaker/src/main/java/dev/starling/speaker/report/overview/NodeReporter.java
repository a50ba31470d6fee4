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
import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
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
  private JsonObject encoded = routes.encode(_ -> false);

  /** Returns the routed IPs of a plan; the same object while the routes are the same. */
  synchronized RouteTable routes(BgpReport bgp) {
    if (!routes.isOf(bgp.status().routes())) {
      routes = new RouteTable(bgp.status().routes());
    }
    return routes;
  }

  @SuppressWarnings("ReferenceEquality") // Testing 20,000 routes four times a second is costly.
  private synchronized JsonObject delivered(BgpReport bgp) {
    if (bgp != encodedFrom) {
      encoded = routes(bgp).encode(new Recipients(bgp)::isDelivered);
      encodedFrom = bgp;
    }
    return encoded;
  }

  /** Returns the report. */
  public JsonObject report(ElectionSnapshot election, Facts facts) {
    SpeakerStatus status = election.status();
    Findings findings = facts.findings();
    AssignmentReport assignment = findings.assignment();
    List<Problem> warnings = new ArrayList<>(findings.addresses().warnings());
    warnings.addAll(assignment == null ? List.of() : assignment.warnings());
    warnings.addAll(findings.applications().failedCommands());
    JsonObject delivered = delivered(findings.bgp());
    return new JsonObject()
        .with("version", facts.version())
        .with("startedMillis", facts.started().toEpochMilli())
        .with("state", status.state().name())
        .with("why", cut(status.why()))
        .with("strained", facts.membership().strained())
        .with("scheduling", cut(facts.scheduling()))
        .with(
            "owned",
            election.outcome().owners().values().stream().filter(status.node()::equals).count())
        .with("refused", refused(election))
        .with("apiServer", cut(facts.apiServer()))
        .with("notAnnounced", notAnnounced(facts.unplanned()))
        .with("settings", settings(facts))
        .with("links", first(status.links(), LinkStatus::usable, link -> link(link, facts)))
        .with("linkCount", status.links().size())
        .with("checks", checks(findings.applications()))
        .with(
            "bgp",
            BgpFields.isInUse(findings.bgp())
                ? bgp(findings.bgp()).with("routes", delivered.get("count"))
                : null)
        .with("routes", delivered)
        .with("pools", assignment == null ? List.of() : assignment.pools(POOLS_MAX))
        .with("problems", problems(findings.problems()))
        .with("warnings", problems(warnings));
  }

  /** Returns a report as a peer reads it. */
  static JsonTree read(JsonObject report) {
    try {
      return JsonTree.read(report.bytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonObject refused(ElectionSnapshot election) {
    JsonObject refused = new JsonObject();
    OwnerTable.Outcome outcome = election.outcome();
    int left = Math.min(UNOWNED_MAX, outcome.wanted().size() - outcome.owners().size());
    var ips = outcome.wanted().keySet().iterator();
    for (int index = 0; left > 0 && ips.hasNext(); index++) {
      if (!outcome.owners().containsKey(ips.next())) {
        left--;
        IpStatus ip = election.status().ips().get(index);
        Silence silence = ip.silence();
        if (silence != null && REFUSALS.contains(silence)) {
          refused.with(ip.ip(), silence.name());
        }
      }
    }
    return refused;
  }

  private static List<Object> notAnnounced(List<Unplanned> all) {
    SortedMap<String, List<Unplanned>> byReason =
        all.stream()
            .collect(Collectors.groupingBy(Unplanned::reason, TreeMap::new, Collectors.toList()));
    return first(
        List.copyOf(byReason.values()),
        _ -> false,
        group ->
            new JsonObject()
                .with("reason", group.getFirst().reason())
                .with("count", group.size())
                .with("first", cut(group.getFirst().what())));
  }

  private static JsonObject settings(Facts facts) {
    SpeakerSettings config = facts.config();
    JsonObject values =
        new JsonObject()
            .with("detection.interval", config.detection().interval().toMillis() + "ms")
            .with("detection.timeout", config.detection().timeout().toMillis() + "ms")
            .with("detection.observers", String.valueOf(config.detection().observers()));
    KubernetesSection kubernetes = config.kubernetes();
    if (kubernetes != null) {
      values
          .with("kubernetes.loadBalancerClass", kubernetes.loadBalancerClass())
          .with(
              "kubernetes.drainAnnotation",
              Objects.requireNonNullElse(kubernetes.drainAnnotation(), ""));
    }
    return new JsonObject()
        .with("faults", first(facts.faults(), _ -> false, NodeReporter::cut))
        .with("values", values);
  }

  private static JsonObject link(LinkStatus link, Facts facts) {
    LinkEvidence check = facts.findings().links().get(link.name());
    return new JsonObject()
        .with("name", link.name())
        .with("mac", link.mac())
        .with("up", link.up())
        .with("carrier", link.carrier())
        .with("usable", link.usable())
        .with("obstacle", cut(facts.obstacles().getOrDefault(link.name(), "")))
        .with("reaches", check == null ? null : check.reach().word())
        .with("dead", check != null && check.dead());
  }

  private static JsonObject checks(ApplicationStatus applications) {
    Map<String, List<CheckStatus>> byState =
        applications.checks().stream()
            .collect(Collectors.groupingBy(check -> check.state().verdict().state().word()));
    JsonObject json = new JsonObject();
    for (String state : List.of("passing", "failing", "untested")) {
      json.with(state, byState.getOrDefault(state, List.of()).size());
    }
    return json.with(
        "failed",
        first(
            byState.getOrDefault("failing", List.of()),
            _ -> false,
            check ->
                new JsonObject()
                    .with("service", cut(check.service()))
                    .with("name", cut(check.name()))
                    .with("lastError", cut(check.state().lastError()))));
  }

  private static JsonObject bgp(BgpReport report) {
    Recipients recipients = new Recipients(report);
    List<Neighbor> peers =
        report.status().plan().peering().peers().stream().map(PeerCandidate::neighbor).toList();
    return new JsonObject()
        .with("sessionCount", peers.size())
        .with("establishedCount", peers.stream().filter(recipients::isEstablished).count())
        .with(
            "sessions",
            first(peers, recipients::isEstablished, peer -> session(peer, report.frr())));
  }

  private static JsonObject session(Neighbor peer, FrrState frr) {
    FrrState.SessionState session = frr.sessions().get(peer.address().text());
    FrrState.BfdState bfd = frr.bfd().get(peer.address().text());
    return new JsonObject()
        .with("name", cut(peer.name()))
        .with("address", peer.address().text())
        .with("state", session == null ? "Unknown" : session.state())
        .with("established", session != null && session.isEstablished())
        .with("bfd", peer.bfd() == null ? "" : bfd == null ? "unknown" : bfd.state())
        .with("lastError", session == null ? "" : cut(session.lastError()));
  }

  private static List<Object> problems(List<Problem> problems) {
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
            new JsonObject()
                .with("cause", each.cause())
                .with("peer", cut(each.peer()))
                .with("message", cut(each.message()))
                .with("remedy", cut(each.remedy())));
  }

  /** Converts the first items, and those that are {@code fine} only if there is room. */
  private static <T> List<Object> first(
      List<T> items, Predicate<T> fine, Function<T, Object> json) {
    return items.stream()
        .sorted(Comparator.comparing(fine::test))
        .limit(LIST_MAX)
        .map(json)
        .toList();
  }

  private static String cut(String text) {
    return text.codePointCount(0, text.length()) <= TEXT_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_MAX)) + "...";
  }
}
