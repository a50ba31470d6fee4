package dev.starling.speaker.report.why;

import dev.starling.election.Eligibility;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.speaker.announce.bgp.observe.Recipients;
import dev.starling.speaker.config.Nearest;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.SpeakerStatus.IpStatus;
import dev.starling.speaker.core.bgp.BgpStatus;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.source.ClusterService;
import dev.starling.speaker.status.cluster.Drain;
import dev.starling.speaker.status.node.ApplicationStatus;
import dev.starling.speaker.status.node.AssignmentStatus;
import dev.starling.speaker.status.node.AssignmentStatus.Finding;
import dev.starling.speaker.status.why.IpFacts;
import dev.starling.speaker.status.why.KubernetesReasons;
import dev.starling.speaker.status.why.NodeAnswer;
import dev.starling.speaker.status.why.Reason;
import dev.starling.speaker.status.why.Subject;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects what one node knows about a subject. */
final class Answerer {
  /** With these limits an answer fits into one message to a peer. */
  static final int IPS_MAX = 16;

  private static final int LIST_MAX = 4;
  private static final int TEXT_MAX = 300;

  private final LocalState state;
  private final boolean whole;
  private final Map<String, SortedSet<ServiceIp>> ipsByName = new HashMap<>();

  private Answerer(LocalState state, boolean whole) {
    this.state = state;
    this.whole = whole;
    // On Kubernetes a plan's name lists all Services that share its IPs.
    if (state.cluster().isEmpty()) {
      state.services().forEach(service -> add(service.name(), service.ips()));
    }
    state.bgp().status().plan().services().forEach(it -> add(it.name(), it.ips()));
    state
        .cluster()
        .forEach(
            it ->
                add(
                    it.name(),
                    it.ips().stream().map(ServiceIp::parse).filter(Objects::nonNull).toList()));
    findings().forEach(finding -> add(finding.service(), List.of()));
  }

  /** Only a {@code whole} answer names the other nodes, so a peer's does not grow with them. */
  static NodeAnswer of(Subject subject, LocalState state, boolean whole) {
    return new Answerer(state, whole).about(subject);
  }

  private void add(String name, Collection<ServiceIp> ips) {
    ipsByName.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(ips);
  }

  private SortedSet<ServiceIp> ipsOf(String name) {
    return ipsByName.getOrDefault(name, new TreeSet<>());
  }

  private NodeAnswer about(Subject subject) {
    ServiceIp asked = subject.ip();
    List<String> names =
        asked == null
            ? subject.matches(ipsByName.keySet())
            : ipsByName.keySet().stream().filter(it -> ipsOf(it).contains(asked)).sorted().toList();
    if (names.isEmpty()) {
      return new NodeAnswer(
          asked == null ? subject.near(ipsByName.keySet(), Answerer::isTypo) : List.of(), null);
    }
    Collection<ServiceIp> ips =
        asked != null ? List.of(asked) : names.size() == 1 ? ipsOf(names.getFirst()) : List.of();
    var match =
        new NodeAnswer.Match(
            names.stream().limit(Subject.NEAR_MAX).map(this::service).toList(),
            ips.size(),
            ips.stream().limit(IPS_MAX).map(ip -> ip(ip, names.getFirst())).toList());
    return new NodeAnswer(null, match);
  }

  private static boolean isTypo(String typed, String name) {
    return Nearest.to(typed, List.of(name)) != null;
  }

  private List<Finding> findings() {
    AssignmentStatus assignment = state.node().assignment();
    return assignment == null ? List.of() : assignment.findings();
  }

  private NodeAnswer.Service service(String name) {
    NodeAnswer.Plan plan = null;
    for (ClusterService it : state.cluster()) {
      if (it.name().equals(name)) {
        plan =
            new NodeAnswer.Plan(
                it.reason(), cut(it.detail()), whole ? withOwnCause(it.excluded()) : null);
      }
    }
    NodeAnswer.Finding finding = null;
    for (Finding it : findings()) {
      if (it.service().equals(name)) {
        finding = new NodeAnswer.Finding(it.cause(), cut(it.message()));
      }
    }
    AssignmentStatus assignment = state.node().assignment();
    var allocator =
        assignment == null ? null : new NodeAnswer.Allocator(true, cut(assignment.waitingFor()));
    return new NodeAnswer.Service(name, plan, finding, allocator);
  }

  private IpFacts ip(ServiceIp ip, String service) {
    IpStatus status = find(state.status().ips(), ip);
    // Of Services that share an IP, one is enough for its route.
    List<BgpStatus.Route> routes =
        state.bgp().status().routes().stream().filter(it -> it.ip().equals(ip)).toList();
    IpFacts.Route route =
        Stream.concat(routes.stream().filter(BgpStatus.Route::isAnnounced), routes.stream())
            .findFirst()
            .map(this::route)
            .orElse(null);
    return new IpFacts(
        ip.text(),
        service,
        status == null ? null : election(ip, status),
        route,
        failedCheck(service).orElse(null));
  }

  /** A binary search ranks 15 of 20,000 IPs. */
  static @Nullable IpStatus find(List<IpStatus> sorted, ServiceIp ip) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      IpStatus status = sorted.get(middle);
      int order = ServiceIp.of(status.ip()).compareTo(ip);
      if (order == 0) {
        return status;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle;
    }
    return null;
  }

  private IpFacts.Election election(ServiceIp ip, IpStatus status) {
    String self = state.status().node();
    Optional<ServicePlan> plan =
        state.services().stream().filter(it -> it.ips().contains(ip)).findFirst();
    ServiceIp key = plan.map(it -> it.keyOf(ip)).orElse(ip);
    Map<String, String> excluded = withOwnCause(status.excluded());
    if (status.candidates().isEmpty()
        && !state.cluster().isEmpty()
        && plan.isPresent()
        && plan.get().eligibility() instanceof Eligibility.Listed(var nodes)) {
      // The election knows only the Nodes that have a speaker's Pod.
      nodes.keySet().forEach(node -> excluded.putIfAbsent(node, "noOwnPod"));
    }
    var election = state.election();
    boolean preferred = election != null && election.isPreferred(ip, status.candidates());
    return new IpFacts.Election(
        true,
        plan.filter(ServicePlan::isRouted).isEmpty(),
        status.owner(),
        status.answering(),
        state.status().permit().held(),
        status.silence() == null ? null : status.silence().name(),
        status.sinceMillis(),
        status.answering() ? links(status) : null,
        status.candidates().indexOf(self) + 1,
        excluded.get(self),
        status.candidates().size(),
        !preferred && Rendezvous.order(key, status.candidates()).indexOf(self) == 0,
        whole ? status.candidates() : null,
        whole ? excluded : null,
        grace(ip));
  }

  private IpFacts.@Nullable Grace grace(ServiceIp ip) {
    for (Grace grace : state.graces().reversed()) {
      if (grace.holders().containsKey(ip)) {
        return new IpFacts.Grace(
            grace.leftMillis(state.status().atNanos()),
            grace.answered().contains(ip) && state.status().permit().held());
      }
    }
    return null;
  }

  private Map<String, String> withOwnCause(Map<String, ?> excluded) {
    Map<String, String> words = new TreeMap<>();
    excluded.forEach((node, code) -> words.put(node, code.toString()));
    words.computeIfPresent(state.status().node(), (_, code) -> ownCause(code));
    return words;
  }

  /** A speaker whose own Node is excluded drains, and has the cause only in its state. */
  private String ownCause(String otherwise) {
    String cause = Drain.parse(state.status().why()).reasons().getFirst();
    return KubernetesReasons.node(cause).kind() == Reason.Kind.UNKNOWN ? otherwise : cause;
  }

  private List<String> links(IpStatus status) {
    boolean any = status.links().contains(ServicePlan.ANY_LINK);
    return state.links().stream()
        .filter(it -> it.usable() && (status.links().contains(it.name()) || (any && it.general())))
        .limit(LIST_MAX)
        .map(it -> it.name() + " (" + it.mac() + ")")
        .toList();
  }

  private IpFacts.Route route(BgpStatus.Route route) {
    Recipients recipients = new Recipients(state.bgp());
    List<Neighbor> peers = recipients.of(route);
    return new IpFacts.Route(
        route.withheld().equals("draining") ? ownCause("draining") : route.withheld(),
        recipients.isDelivered(route),
        route.service().gatesStaticBfd() || route.service().advertisements().isEmpty(),
        names(peers.stream().filter(recipients::isEstablished)),
        names(peers.stream().filter(peer -> !recipients.isEstablished(peer))));
  }

  private static List<String> names(Stream<Neighbor> peers) {
    return peers.limit(LIST_MAX).map(peer -> peer.address().text()).toList();
  }

  private Optional<String> failedCheck(String service) {
    return state.node().applications().checks().stream()
        .filter(it -> it.service().equals(service))
        .filter(ApplicationStatus.Check::isFailing)
        .findFirst()
        .map(it -> cut("check " + it.name() + ": " + it.lastError()));
  }

  private static String cut(String text) {
    return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
  }
}
