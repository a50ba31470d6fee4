package dev.starling.status.cluster;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.Silence;
import dev.starling.core.SpeakerStatus.IpStatus;
import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.node.ApplicationStatus;
import dev.starling.status.node.AssignmentStatus;
import dev.starling.status.node.ConnectionsStatus.Progress;
import dev.starling.status.node.KubernetesStatus;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.node.RoutingStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes this node's report. It has no running time in it, so it differs from the last only after a
 * change, and its lists and texts are short, so it fits a few datagrams.
 */
public final class NodeReporter {
  private static final int LIST_MAX = 8;
  private static final int POOLS_MAX = 64;
  private static final int ANSWERING_MAX = 2;
  private static final int ROLES_MAX = 64;
  private static final int TENURES_MAX = 64;
  private static final int TEXT_MAX = 400;

  /** Ranking an IP costs time, so only this many without an owner are examined. */
  private static final int UNOWNED_MAX = 128;

  /** Only the winner of an election knows of these; the other members take it for the owner. */
  private static final Set<Silence> REFUSALS =
      Set.of(Silence.IP_OF_GATEWAY, Silence.IP_OF_LINK, Silence.ANSWERED_ELSEWHERE);

  private NodeReporter() {}

  /**
   * Returns the report.
   *
   * @param settings the values that tools need, by name
   * @param failbacks as in {@link NodeReport.Settings}
   */
  public static NodeReport report(
      NodeStatus status,
      ElectionSnapshot election,
      Instant started,
      Map<String, String> settings,
      Map<String, String> failbacks,
      NodeReport.Routes delivered,
      List<? extends ClusterFeature> features) {
    AssignmentStatus assignment = status.assignment();
    List<AssignmentStatus.Pool> pools =
        assignment == null || !assignment.leads() ? List.of() : assignment.pools();
    KubernetesStatus kubernetes = status.kubernetes();
    List<Problem> warnings = new ArrayList<>(status.warnings());
    warnings.addAll(status.applications().failedCommands());
    warnings.addAll(status.applications().droppedMessages());
    return new NodeReport(
        status.version(),
        started.toEpochMilli(),
        status.state().name(),
        cut(status.state().why()),
        status.membership().strained(),
        cut(status.scheduling()),
        election.outcome().owners().values().stream().filter(status.node()::equals).count(),
        tenures(status, election),
        draining(status.connections().own()),
        status.connections().coverage(),
        refused(election),
        kubernetes == null ? "" : cut(kubernetes.trouble()),
        kubernetes == null ? List.of() : notAnnounced(kubernetes.notAnnounced()),
        new NodeReport.Settings(
            first(status.config().faults(), _ -> false, it -> cut(it.toString())),
            status.config().firstFault(),
            settings,
            limited(failbacks)),
        first(status.links(), NodeStatus.Link::usable, NodeReporter::link),
        status.links().size(),
        checks(status),
        status.primaries().stream().limit(ROLES_MAX).map(NodeReporter::primary).toList(),
        status.bgp() == null ? null : bgp(status.bgp(), delivered.count()),
        delivered,
        pools.stream().limit(POOLS_MAX).toList(),
        problems(status.problems()),
        problems(warnings),
        problems(status.notes()),
        omitted(status.problems().size(), warnings.size(), pools.size()),
        FeatureFields.of(features, it -> it.reportFields(status, election)));
  }

  private static NodeReport.@Nullable Omitted omitted(int problems, int warnings, int pools) {
    int moreProblems = Math.max(0, problems - LIST_MAX) + Math.max(0, warnings - LIST_MAX);
    int morePools = Math.max(0, pools - POOLS_MAX);
    return moreProblems + morePools == 0 ? null : new NodeReport.Omitted(moreProblems, morePools);
  }

  private static NodeReport.@Nullable Tenures tenures(
      NodeStatus status, ElectionSnapshot election) {
    OwnerTable.Outcome outcome = election.outcome();
    long nowMillis = Instant.parse(status.time()).toEpochMilli();
    // Whole seconds hide the jitter between the two clocks, which would change each report.
    TreeMap<Long, List<ServiceIp>> bySecond = new TreeMap<>();
    outcome
        .owners()
        .forEach(
            (ip, owner) -> {
              if (owner.equals(status.node())) {
                long claimed = nowMillis - outcome.sinceMillis(ip, election.status().atNanos());
                bySecond
                    .computeIfAbsent(Math.ceilDiv(claimed, 1_000), _ -> new ArrayList<>())
                    .add(ip);
              }
            });
    Map<String, Long> newest = new LinkedHashMap<>();
    for (var claim : bySecond.descendingMap().entrySet()) {
      if (claim.getKey().equals(bySecond.firstKey())
          || newest.size() + claim.getValue().size() > TENURES_MAX) {
        return new NodeReport.Tenures(newest, claim.getKey());
      }
      claim.getValue().forEach(ip -> newest.put(ip.text(), claim.getKey()));
    }
    return null;
  }

  private static NodeReport.@Nullable Draining draining(List<Progress> own) {
    long open = 0;
    for (Progress each : own) {
      if (each.open() == null) {
        return new NodeReport.Draining(own.size(), null);
      }
      open += each.open();
    }
    return own.isEmpty() ? null : new NodeReport.Draining(own.size(), open);
  }

  private static Map<String, String> refused(ElectionSnapshot election) {
    Map<String, String> refused = new LinkedHashMap<>();
    OwnerTable.Outcome outcome = election.outcome();
    int left = Math.min(UNOWNED_MAX, outcome.rankings().size() - outcome.owners().size());
    var ips = outcome.rankings().keySet().iterator();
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

  private static List<NodeReport.NotAnnounced> notAnnounced(
      List<KubernetesStatus.NotAnnounced> all) {
    SortedMap<String, List<KubernetesStatus.NotAnnounced>> byReason =
        all.stream()
            .collect(
                Collectors.groupingBy(NodeReporter::reasonOf, TreeMap::new, Collectors.toList()));
    List<NodeReport.NotAnnounced> groups = new ArrayList<>();
    byReason.forEach(
        (reason, group) ->
            groups.add(
                new NodeReport.NotAnnounced(reason, group.size(), cut(group.getFirst().what()))));
    return first(groups, group -> !group.isOutage(), group -> group);
  }

  private static String reasonOf(KubernetesStatus.NotAnnounced entry) {
    return entry.detail().equals(KubernetesStatus.LEFT_TO_BGP)
        ? "noL2Advertisement"
        : entry.reason();
  }

  private static NodeReport.Link link(NodeStatus.Link link) {
    return new NodeReport.Link(
        link.name(),
        link.mac(),
        link.up(),
        link.carrier(),
        link.usable(),
        cut(link.obstacle()),
        link.reaches(),
        link.dead());
  }

  private static NodeReport.Checks checks(NodeStatus status) {
    Map<String, List<ApplicationStatus.Check>> byState =
        status.applications().checks().stream()
            .collect(Collectors.groupingBy(ApplicationStatus.Check::state));
    return new NodeReport.Checks(
        byState.getOrDefault("passing", List.of()).size()
            + byState.getOrDefault(ApplicationStatus.REPLICA, List.of()).size()
            + byState.getOrDefault(ApplicationStatus.UNSELECTED, List.of()).size(),
        byState.getOrDefault("failing", List.of()).size(),
        byState.getOrDefault("untested", List.of()).size(),
        first(
            byState.getOrDefault("failing", List.of()),
            _ -> false,
            check ->
                new NodeReport.FailedCheck(
                    cut(check.service()), cut(check.name()), cut(check.lastError().toString()))),
        byState.containsKey("failing") ? down(status) : List.of(),
        limited(status.applications().roles()));
  }

  private static Map<String, String> limited(Map<String, String> byService) {
    return byService.entrySet().stream()
        .limit(ROLES_MAX)
        .collect(
            Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (a, _) -> a, TreeMap::new));
  }

  private static PrimaryStatus primary(PrimaryStatus own) {
    return new PrimaryStatus(
        own.service(),
        own.role(),
        own.term(),
        own.holder(),
        cut(own.unfit()),
        own.answering().stream().limit(ANSWERING_MAX).toList());
  }

  private static List<String> down(NodeStatus status) {
    return status.downByAnnouncedService().entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .limit(LIST_MAX)
        .toList();
  }

  private static NodeReport.Bgp bgp(RoutingStatus bgp, int routes) {
    return new NodeReport.Bgp(
        bgp.peers().size(),
        bgp.peers().stream().filter(RoutingStatus.Peer::established).count(),
        first(bgp.peers(), RoutingStatus.Peer::established, NodeReporter::session),
        routes);
  }

  private static NodeReport.Session session(RoutingStatus.Peer peer) {
    return new NodeReport.Session(
        cut(peer.name()),
        peer.address(),
        peer.state(),
        peer.established(),
        peer.bfd() == null ? "" : peer.bfd().state(),
        cut(peer.lastError()));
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
    // The verdict's level depends on the critical ones, so the limit must not cut them off.
    return first(
        problems.stream()
            .sorted(Comparator.comparing(each -> !ProblemCatalog.isCritical(each)))
            .toList(),
        each -> !leading.contains(each),
        each ->
            new Problem(each.cause(), cut(each.peer()), cut(each.message()), cut(each.remedy()))
                .withService(each.service()));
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
