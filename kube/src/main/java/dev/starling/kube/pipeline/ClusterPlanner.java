package dev.starling.kube.pipeline;

import dev.starling.core.Owners;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.Admissions;
import dev.starling.kube.model.Admitted;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.NetworkHints;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Resolution;
import dev.starling.kube.model.Resolver;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.ServiceWarning;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.plan.ClusterRules;
import dev.starling.kube.plan.ConnectionPlanner;
import dev.starling.kube.plan.PingPlan;
import dev.starling.kube.plan.PlacementPlanner;
import dev.starling.kube.plan.PlanAddition;
import dev.starling.kube.plan.Planned;
import dev.starling.kube.plan.Planner;
import dev.starling.kube.plan.ServiceProbePlanner;
import dev.starling.kube.plan.Unplanned;
import dev.starling.kube.plan.bgp.BgpInputs;
import dev.starling.kube.plan.bgp.BgpPlanner;
import dev.starling.kube.write.rules.Conflict;
import dev.starling.settings.config.CommandValues;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.PlanTargets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the latest snapshot of the cluster into what the speaker acts on: the peers for the
 * membership, and the plan of IPs and candidate nodes for the core. It also passes the elected
 * owners to the writer of status objects. Without it no change of a Service, Node or pool would
 * reach the election.
 *
 * <p>The planners that it calls are pure. This class gives them their order, and runs them on one
 * thread. If several snapshots arrive during one plan, it plans only the last, so a burst of
 * changes builds no backlog. It keeps only the inputs of a plan. {@link PlanDelivery}, {@link
 * OwnerRecorder}, {@link PlanFindings} and {@link SpeakerPods} each keep what they need of the
 * result.
 *
 * <p>A speaker joins the group only when the cluster lists a Pod for its node, and only after it
 * has passed on its peers. Suppose that the Pod selector is wrong. n1 and n2 would know no peer,
 * and each would form a group of its own and answer for the same IPs. So both wait, and report why.
 * If the Pod goes away later, the speaker hands its IPs over. {@code ClusterPlannerTest} shows
 * these rules.
 */
public final class ClusterPlanner {

  /** What answers ping: a plan, and this node's addresses in the order of preference. */
  public record Pings(PingPlan plan, List<ServiceIp> node, Duration restartGrace) {}

  private final Consumer<List<dev.starling.kube.model.ExpectedSpeaker>> located;
  private final ClusterRecords records;
  private final Executor thread;
  private final BgpPlanner bgpPlanner = new BgpPlanner();
  private final SpeakerPods pods = new SpeakerPods();
  private final PlanFindings findings;
  private final PlanDelivery delivery;
  private final OwnerRecorder recorder;

  // What other threads have handed in, and the planner's thread has yet to take.
  private final AtomicReference<@Nullable Snapshot> arrived = new AtomicReference<>();
  private final AtomicReference<@Nullable Owners> elected = new AtomicReference<>();
  private volatile BgpObjects bgpObjects = BgpObjects.NONE;

  // The inputs of the last plan.
  private SpeakerSettings config;
  private @Nullable Snapshot snapshot;
  private @Nullable BgpObjects plannedObjects;

  // Set before the first snapshot.
  private PlanInputs.Source review = PlanInputs::asWritten;
  private @Nullable NodeDemotions demotions;
  private Consumer<Pings> pings = _ -> {};
  private Consumer<Map<ObjectName, ServiceVerdict>> verdicts = _ -> {};

  /**
   * Creates a planner without a snapshot.
   *
   * @param located receives the addresses of all speakers, this one included
   * @param thread runs one task after the other, and reports their exceptions
   * @param clock in nanoseconds
   */
  public ClusterPlanner(
      SpeakerSettings config,
      PlanTargets targets,
      Consumer<List<dev.starling.kube.model.ExpectedSpeaker>> located,
      ClusterRecords records,
      Executor thread,
      LongSupplier clock) {
    this.config = config;

    this.located = located;
    this.records = records;
    this.thread = thread;
    findings = new PlanFindings(clock);
    delivery = new PlanDelivery(targets);
    recorder = new OwnerRecorder(records);
  }

  /** Plans without the refused edits, and with the kept IPs. Call it before the first snapshot. */
  public void enableReview(PlanInputs.Source enabled) {
    review = enabled;
  }

  /** Ranks this node by its cordon and its Pods. Call it before the first snapshot. */
  public void enableDemotions(ProxyChecks checks, EvictionWatch watch) {
    demotions = new NodeDemotions(checks, watch);
  }

  /** Passes on which IPs answer ping. Call it before the first snapshot. */
  public void sharePings(Consumer<Pings> receiver) {
    pings = receiver;
  }

  /** Passes on the verdicts of each plan. Call it before the first snapshot. */
  public void shareVerdicts(Consumer<Map<ObjectName, ServiceVerdict>> receiver) {
    verdicts = verdicts.andThen(receiver);
  }

  public void replan() {
    thread.execute(this::plan);
  }

  /** A changed file. */
  public void configure(SpeakerSettings next) {
    thread.execute(
        () -> {
          config = next;

          plan();
        });
  }

  /** What the cluster wants now. */
  public void accept(Snapshot next) {
    arrived.set(next);
    thread.execute(
        () -> {
          // Several may have come while the last one was planned: the latest says it all.
          Snapshot latest = arrived.getAndSet(null);
          if (latest != null) {
            snapshot = pods.check(latest, snapshot, config);
            plan();
          }
        });
  }

  /** What the cluster has for BGP now. */
  public void acceptBgp(BgpObjects next) {
    bgpObjects = next;
    thread.execute(
        () -> {
          if (!bgpObjects.equals(plannedObjects)) {
            plan();
          }
        });
  }

  /** Who owns what now. */
  public void elected(Owners now) {
    elected.set(now);
    thread.execute(
        () -> {
          Owners latest = elected.getAndSet(null);
          if (latest != null) {
            recorder.elected(latest);
          }
        });
  }

  /** Sets the Warnings that this speaker posts, by Service. */
  public void warn(Map<String, String> texts) {
    thread.execute(() -> recorder.warn(texts));
  }

  /** A stranger claims {@code ip}. */
  public void conflict(String ip, Conflict heard) {
    thread.execute(() -> recorder.conflict(ip, heard));
  }

  /** What is not announced as the cluster asks. */
  public List<Unplanned> unplanned() {
    return findings.unplanned();
  }

  /** Lists the Services of the last plan, on the caller's thread. */
  public List<ClusterService> services() {
    return findings.services();
  }

  /** Why this speaker takes no part; empty if it does. */
  public String problem() {
    return pods.problem();
  }

  private void plan() {
    KubernetesSection kubernetes = config.kubernetes();
    if (snapshot != null && kubernetes != null) {
      BgpObjects objects = bgpObjects;
      plannedObjects = objects;
      plan(snapshot, review.of(config, snapshot, objects), kubernetes);
    }
  }

  private void plan(Snapshot asWritten, PlanInputs inputs, KubernetesSection kubernetes) {
    Snapshot known = inputs.snapshot();
    var keeper =
        new ConnectionPlanner(
            new ConnectionPlanner.Setting<>(config.connections().drain(), CommandValues::drain),
            new ConnectionPlanner.Setting<>(config.connections().reset(), CommandValues::reset));
    boolean keeps = keeper.isNeeded(known) || PlanFeatures.needServices(kubernetes, known);
    boolean admits = keeps || config.serviceProbes() || !inputs.rules().kept().isEmpty();

    BgpPlanner.Result result = resolve(inputs, kubernetes, admits);
    PlanAddition added = PlanFeatures.plan(config, known, result.admitted());
    ConnectionPlanner.Result connections =
        keeps
            ? keeper.plan(
                known,
                result.admitted(),
                PlanFeatures.extendConnections(kubernetes, known, result.planned().verdicts()),
                config.node())
            : ConnectionPlanner.Result.NONE;
    Resolution resolved = result.resolution();
    located.accept(resolved.peers());
    Planned next = result.planned();
    findings.logPoolSource(known, kubernetes);
    PlacementPlanner.Result placement =
        PlacementPlanner.plan(known, next, config.defaults(), CommandValues::failback);
    findings.setUnplanned(
        List.of(next.unplanned(), placement.faults(), connections.faults(), added.faults()));
    pods.reportAbsence(next.absence(), resolved.peers().size(), delivery.hasJoined(), config);
    Planned shared = delivery.sharedWithLast(next);
    findings.setServices(inputs, shared);
    verdicts.accept(shared.verdicts());
    if (!delivery.hasJoined() && next.absence() != null) {
      return;
    }
    Boolean cordonedLast = kubernetes.nodeStates().cordonedLast();
    NodeDemotions.Result own =
        demotions == null
            ? new NodeDemotions.Result(Map.of(), connections.rules())
            : demotions.plan(known, result, connections.rules(), config.node(), cordonedLast);
    planPings(kubernetes.ping(), known, result);
    var rules =
        new PlanDelivery.Rules(
            withDemotions(placement.rules(), own.demotions(), known, cordonedLast),
            result.bgp(),
            own.rules(),
            probes(known, result),
            added,
            inputs.inUse().withoutPool());
    delivery.deliver(shared, rules, config, kubernetes);
    var ignored = ServiceWarning.join(connections.ignored(), added.ignored());
    recorder.planned(new OwnerRecorder.Basis(asWritten, shared, result.withoutLayer2(), ignored));
  }

  private PlacementRules withDemotions(
      PlacementRules placement,
      Map<ServiceIp, ClusterDemotion> own,
      Snapshot known,
      @Nullable Boolean cordonedLast) {
    return new PlacementRules(
        config.defaults(),
        placement.services(),
        own,
        !own.isEmpty() && cordonedLast == null,
        NetworkHints.isSetOn(known.nodes().get(config.node())));
  }

  private void planPings(boolean on, Snapshot known, BgpPlanner.Result result) {
    PingPlan plan =
        on
            ? PingPlan.of(known, result.admitted(), result.planned().plan(), result.bgp())
            : PingPlan.NONE;
    var bind = new ServiceIp(config.bind());
    List<ServiceIp> own = new ArrayList<>(List.of(bind));
    result.resolution().peers().stream()
        .filter(it -> it.node().equals(config.node()))
        .flatMap(it -> Stream.ofNullable(it.host(!bind.isIpv6())))
        .forEach(own::add);
    pings.accept(new Pings(plan, own, config.restartGrace()));
  }

  private ServiceProbePlan probes(Snapshot known, BgpPlanner.Result result) {
    return config.serviceProbes()
        ? ServiceProbePlanner.plan(
            known, result.admitted(), result.planned().plan(), result.bgp(), config.node())
        : ServiceProbePlan.NONE;
  }

  private BgpPlanner.Result resolve(
      PlanInputs inputs, KubernetesSection kubernetes, boolean admits) {
    Snapshot known = NetworkHints.without(inputs.snapshot());
    BgpSettings bgp = config.bgp();
    ModelRules rules =
        inputs.rules().announcingWithoutEndpoints(PlanFeatures.needingNoEndpoint(known));
    if (!bgp.enabled()) {
      Admissions all =
          admits || kubernetes.ping()
              ? Resolver.admit(known, rules, config.node(), _ -> true)
              : null;
      Resolution resolved =
          all == null ? Resolver.resolve(known, rules, config.node()) : all.resolution();
      List<Admitted> admitted = all == null ? List.of() : all.services();
      return new BgpPlanner.Result(
          resolved,
          Planner.plan(resolved, ClusterRules.self(config)),
          BgpPlan.NONE,
          Set.of(),
          Set.of(),
          admitted);
    }
    BgpPlanner.Setup setup = BgpInputs.setup(config, kubernetes).withRules(rules);
    BgpPlanner.Result result = bgpPlanner.plan(known, inputs.bgp(), setup, inputs.refused());
    records.needSecrets(result.secrets());
    return result;
  }
}
