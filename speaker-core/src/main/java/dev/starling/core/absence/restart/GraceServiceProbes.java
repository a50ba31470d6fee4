package dev.starling.core.absence.restart;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Description;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.nodes.Departure;
import dev.starling.core.cluster.nodes.InGrace;
import dev.starling.core.health.serviceprobe.PeerPort;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ends the restart grace of a node whose applications, Pods or proxy rules have gone with its
 * speaker.
 *
 * <p>During the <i>grace</i>, n1 keeps its IPs without a speaker as long as its kernel answers ARP.
 * Suppose that a script stops everything on n1 and flushes its rules, but leaves the host running.
 * The kernel still answers, so without this class clients would be sent to a node that serves
 * nothing, until the grace ends. See {@code
 * GraceProbesSimTest.allPeersEndTheGraceOfANodeWhoseRulesHaveGone}.
 *
 * <p>The member that has probed the node before goes on with the same probes, so a policy that
 * refuses them proves nothing. The proof is that the node's kernel answers, all ports that it has
 * passed are silent, and one of those Services works through this node. The member then names the
 * absent speaker in its description, and its peers end the grace too.
 *
 * <p>kube-proxy has separate rules for IPv4 and IPv6, and a script may flush only one set. So on
 * Kubernetes the ports of one family suffice as proof, although the other family still answers.
 *
 * <p>A host must refuse the SYNs, and another member must be able to serve. A host that owns a
 * service with {@code onClaim} keeps its grace, because a probe must not promote a database.
 */
public final class GraceServiceProbes implements Part, FieldSource {
  private static final int PORTS_MAX = 8;
  private static final long VALID_MILLIS = 60_000;

  /** A pass outlasts silence for this long: the rules may go seconds before the speaker does. */
  private static final long FAILING_MILLIS = 15_000;

  private static final long PAUSE_MILLIS = 500;

  /** The pause while a host serves, so that a usual restart stays below {@code ufw limit}. */
  private static final long HOST_PAUSE_MILLIS = 2_000;

  /**
   * On Kubernetes these span three seconds, which outlasts a firewall's reload and a proxy's delay.
   */
  private static final int SILENT_ROUNDS = 3;

  /** The edge gives up long before this. */
  private static final long LIMIT_MILLIS = 5_000;

  private static final ProbeOrder.Pace KERNEL_PACE = new ProbeOrder.Pace(100_000_000, 400_000_000);

  private final HostEvidence.Reader hosts;
  private final RestartGrace grace;
  private final LocalNode local;
  private final MemberTable members;
  private final OwnerTable table;
  private final PeerField<List<MemberId>> peers =
      new PeerField<>(FieldCodec.NOT_SERVING, GraceServiceProbes::parse, null);

  /** When each peer has answered at its latest ports, the oldest first. */
  private final Map<MemberId, LinkedHashMap<PeerPort, Long>> passed = new HashMap<>();

  private final Map<MemberId, List<Check>> checks = new HashMap<>();

  /** The speakers that this one declares, each until its grace would have ended. */
  private final Map<MemberId, Long> proven = new TreeMap<>();

  private boolean kubernetes;
  private ServiceProbePlan plan = ServiceProbePlan.NONE;
  private Set<String> withOnClaim = Set.of();

  /**
   * The probes of those ports of an absent node that would fall silent together. A <i>control</i>
   * shows that a move would help: the Service works through this node, or another host can serve.
   */
  private final class Check {
    final List<PeerPort> ports;

    /** The probes of the node's kernel on each link. */
    final List<WatchedHost> kernel;

    long dueNanos;
    int silentRounds;

    Check(List<PeerPort> ports, Departure host, long nowNanos) {
      kernel =
          host.addresses().entrySet().stream()
              .map(
                  on ->
                      new ProbeTarget.OnLink(
                          on.getKey(), on.getValue(), host.macs(), ProbeTarget.Proof.ANY_CARD))
              .map(target -> new WatchedHost(target, KERNEL_PACE))
              .toList();
      this.ports = ports;
      dueNanos = nowNanos;
    }

    boolean hasAskedFor(Event.PeerProbed round) {
      return ports.containsAll(round.answered()) && ports.containsAll(round.silent());
    }

    private boolean answersAt(MacAddress mac) {
      return kernel.stream().anyMatch(it -> it.answers() && mac.equals(it.mac()));
    }

    void record(Event.PeerProbed round, long nowNanos) {
      boolean silent =
          round.answered().isEmpty() && round.silent().stream().anyMatch(it -> answersAt(it.mac()));
      // A failed control proves nothing either way: it may have drawn a Pod of the absent node.
      boolean control =
          kubernetes
              ? round.servedHere()
              : round.silent().stream().anyMatch(GraceServiceProbes.this::hasSuccessor);
      silentRounds = silent ? silentRounds + (control ? 1 : 0) : 0;
      dueNanos =
          Instants.after(
              nowNanos, kubernetes || (silent && control) ? PAUSE_MILLIS : HOST_PAUSE_MILLIS);
    }
  }

  public GraceServiceProbes(
      RestartGrace grace, LocalNode local, OwnerTable table, HostEvidence evidence) {
    hosts = evidence.newReader();
    this.grace = grace;
    this.local = local;
    members = local.members();
    this.table = table;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, _) -> plan(it));
    on.report(Event.PeerProbed.class, (it, now, _) -> probed(it, now));
  }

  private void plan(Event.PlanChanged changed) {
    kubernetes = !changed.fromFile();
    plan = changed.probes();
    withOnClaim = changed.linkPolicy().withOnClaim();
  }

  /** Returns false for a round with a member, which only a later grace of its node reads. */
  private boolean probed(Event.PeerProbed round, long nowNanos) {
    List<Check> open = checks.get(round.peer());
    if (open != null) {
      open.stream()
          .filter(check -> check.hasAskedFor(round))
          .forEach(check -> check.record(round, nowNanos));
    } else if (members.members().contains(round.peer())) {
      remember(round, nowNanos);
    }
    return open != null;
  }

  private void remember(Event.PeerProbed round, long nowNanos) {
    var ports = passed.computeIfAbsent(round.peer(), _ -> new LinkedHashMap<>());
    ports
        .entrySet()
        .removeIf(
            it ->
                round.silent().contains(it.getKey())
                    && (!kubernetes
                        || Instants.millisBetween(it.getValue(), nowNanos) > FAILING_MILLIS));
    round.answered().stream()
        .filter(it -> !kubernetes || shouldServe(members.nameOf(round.peer()), it))
        .forEach(it -> ports.putLast(it, nowNanos));
    while (ports.size() > PORTS_MAX) {
      ports.pollFirstEntry();
    }
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    peers.update(members);
    proven.values().removeIf(endNanos -> Instants.hasCome(endNanos, nowNanos));
    grace.absent.all().forEach(each -> probe(each, nowNanos, out));
    grace.absent.stoppedServing(
        member -> proven.containsKey(member) || peers.all().anyMatch(it -> it.contains(member)),
        out);
    checks.keySet().removeIf(member -> !isAbsent(member));
    passed.keySet().retainAll(members.members());
    hosts.follow(allChecks().flatMap(it -> it.kernel.stream()).toList(), out::frame);
  }

  private boolean isAbsent(MemberId member) {
    return grace.absent.all().stream().anyMatch(it -> it.departure().member().equals(member));
  }

  private void probe(InGrace absent, long nowNanos, StepEffects out) {
    MemberId member = absent.departure().member();
    Map<PeerPort, Long> before = passed.remove(member);
    if (before != null && !mayBePrimary(absent.node())) {
      if (kubernetes) {
        before.values().removeIf(it -> Instants.millisBetween(it, nowNanos) > VALID_MILLIS);
      } else {
        // A host's ports take turns, and each may have passed minutes ago.
        before.keySet().removeIf(it -> !plan.targets().containsKey(it.port()));
      }
      checks.put(member, checksOf(before.keySet(), absent.departure(), nowNanos));
    }
    checks.getOrDefault(member, List.of()).forEach(check -> advance(check, absent, nowNanos, out));
  }

  private List<Check> checksOf(Set<PeerPort> ports, Departure host, long nowNanos) {
    return ports.stream()
        .collect(Collectors.partitioningBy(it -> kubernetes && it.port().ip().isIpv6()))
        .values()
        .stream()
        .filter(group -> !group.isEmpty())
        .map(group -> new Check(group, host, nowNanos))
        .toList();
  }

  private Stream<Check> allChecks() {
    return checks.values().stream().flatMap(List::stream);
  }

  private void advance(Check check, InGrace absent, long nowNanos, StepEffects out) {
    MemberId member = absent.departure().member();
    if (check.silentRounds >= SILENT_ROUNDS && proven.size() < RestartField.ABSENT_MAX) {
      proven.put(member, absent.endNanos);
    } else if (Instants.hasCome(check.dueNanos, nowNanos)) {
      check.dueNanos = Instants.after(nowNanos, LIMIT_MILLIS);
      List<PeerPort> ports =
          check.ports.stream().filter(it -> shouldServe(absent.node(), it)).toList();
      if (!ports.isEmpty()) {
        out.send(new Effect.ProbePeer(member, ports));
      }
    }
  }

  private boolean mayBePrimary(String node) {
    return !withOnClaim.isEmpty()
        && table.rankings().values().stream()
            .anyMatch(
                it ->
                    withOnClaim.contains(it.service().name())
                        && node.equals(table.owners().get(it.ip())));
  }

  private boolean isCandidate(MemberId member) {
    Description peer = members.descriptionOf(member);
    return members.others().contains(member)
        ? peer.settled() && !peer.draining()
        : local.isCandidate();
  }

  private boolean hasSuccessor(PeerPort port) {
    ServiceIp ip = port.port().ip();
    IpRanking ranking = table.rankings().get(ip);
    return ranking != null
        && members.members().stream()
            .filter(this::isCandidate)
            .map(members::nameOf)
            .filter(node -> ranking.service().eligibility().of(node) != null)
            .anyMatch(
                node ->
                    !node.equals(table.owners().get(ip)) && table.standings().canServe(node, ip));
  }

  /*
   * A node without rules routes the SYN for another node's IP to that owner, which answers. And
   * during a grace, a Service may be deleted or its Pod may leave the node.
   */
  private boolean shouldServe(String node, PeerPort port) {
    ServiceIp ip = port.port().ip();
    IpRanking ranking = table.rankings().get(ip);
    return ranking != null
        && node.equals(table.owners().get(ip))
        && ranking.service().eligibility().of(node) != null;
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(
        FieldCodec.NOT_SERVING, proven.isEmpty() ? null : encode(List.copyOf(proven.keySet())));
  }

  /** A count of one byte, and the node's hash and the incarnation of each speaker. */
  static List<Byte> encode(List<MemberId> speakers) {
    ByteBuffer out = ByteBuffer.allocate(1 + 2 * Long.BYTES * speakers.size());
    out.put((byte) speakers.size());
    speakers.forEach(it -> out.putLong(it.node()).putLong(it.incarnation()));
    return FieldCodec.written(out);
  }

  static @Nullable List<MemberId> parse(List<Byte> field) {
    return FieldCodec.read(
        field,
        in -> {
          List<MemberId> speakers = new ArrayList<>();
          for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            speakers.add(new MemberId(in.getLong(), in.getLong()));
          }
          return speakers;
        });
  }

  @Override
  public long deadlineNanos() {
    long next = proven.values().stream().reduce(Instants.NEVER, Instants::earlier);
    return allChecks().map(it -> it.dueNanos).reduce(next, Instants::earlier);
  }
}
