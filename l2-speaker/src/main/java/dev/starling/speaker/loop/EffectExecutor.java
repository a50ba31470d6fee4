package dev.starling.speaker.loop;

import dev.starling.arpndp.responder.Announcements;
import dev.starling.core.Effect;
import dev.starling.core.Owners;
import dev.starling.core.PeerMessage;
import dev.starling.core.RestartState;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.membership.Membership;
import dev.starling.membership.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Executes the core's effects in order, on the loop's thread. */
public final class EffectExecutor {
  private static final long REPETITIONS_NANOS = 100_000_000;

  private final LinkOutput ports;
  private final Consumer<Effect.ConfigureLinks> configureLinks;
  private final Membership membership;
  private final NotificationDispatcher notifications;
  private final Runnable leave;
  private final Consumer<Owners> owners;
  private final LongSupplier clock;
  private Consumer<Effect.SetAddresses> setAddresses = _ -> {};
  private Consumer<Effect.RunChecks> runChecks = _ -> {};
  private Consumer<Effect.SetRoutes> setRoutes = _ -> {};
  private Consumer<KernelRequest> askKernel = _ -> {};
  private Consumer<ServiceProbeRound> probeServices = _ -> {};
  private Consumer<Effect.ProbePeer> probePeer = _ -> {};
  private final Map<Class<?>, Consumer<Effect.OfFeature>> featureEdges = new HashMap<>();

  private Consumer<Effect.ProbeHosts> probeHosts = _ -> {};
  private Consumer<PrimaryRequest> servePrimaries = _ -> {};
  private Runnable probeSource = () -> {};
  private Consumer<RestartState> restart;
  private boolean lastKnown;
  private @Nullable Owners last;
  private boolean announced;
  private long announcedNanos;

  /**
   * Creates an executor.
   *
   * @param configureLinks hands a request to the link thread
   * @param leave what {@link Effect.Leave} runs; must only hand over
   * @param owners hears who owns what whenever that has changed; must only hand over
   */
  public EffectExecutor(
      LinkOutput ports,
      Consumer<Effect.ConfigureLinks> configureLinks,
      Membership membership,
      NotificationDispatcher notifications,
      Runnable leave,
      Consumer<Owners> owners,
      LongSupplier clock) {
    this.ports = ports;
    this.configureLinks = configureLinks;
    this.membership = membership;
    this.notifications = notifications;
    this.leave = leave;
    restart = _ -> leave.run();
    this.owners = owners;
    this.clock = clock;
  }

  /** Sets what hands a request to the address thread. Call it before the loop starts. */
  public void setAddressesBy(Consumer<Effect.SetAddresses> handOver) {
    setAddresses = handOver;
  }

  /** Sets what hands a request to the health checks. Call it before the loop starts. */
  public void runChecksBy(Consumer<Effect.RunChecks> handOver) {
    runChecks = handOver;
  }

  /** Sets what hands a request to FRR's thread. Call it before the loop starts. */
  public void setRoutesBy(Consumer<Effect.SetRoutes> handOver) {
    setRoutes = handOver;
  }

  /**
   * Sets what {@link Effect.Restart} runs; it must only hand over. Call it before the loop starts.
   */
  public void restartBy(Consumer<RestartState> handOver) {
    restart = handOver;
  }

  /** Adds a receiver of the requests about connections. Call it before the loop starts. */
  public void askKernelBy(Consumer<KernelRequest> handOver) {
    askKernel = askKernel.andThen(handOver);
  }

  /** Adds a receiver of the requests for primaries. Call it before the loop starts. */
  public void servePrimariesBy(Consumer<PrimaryRequest> handOver) {
    servePrimaries = servePrimaries.andThen(handOver);
  }

  /** Sets what {@link Effect.ProbeSource} runs. Call it before the loop starts. */
  public void probeSourceBy(Runnable handOver) {
    probeSource = handOver;
  }

  /** Sets what hands a round to the service probes. Call it before the loop starts. */
  public void probeServicesBy(
      Consumer<ServiceProbeRound> handOver, Consumer<Effect.ProbePeer> ofPeer) {
    probeServices = handOver;
    probePeer = ofPeer;
  }

  /** Sets the edge that probes the peers' hosts. Call it before the loop starts. */
  public void probeHostsBy(Consumer<Effect.ProbeHosts> handOver) {
    probeHosts = handOver;
  }

  /**
   * Sets the edge that executes one effect of an optional feature. Call it before the loop starts.
   */
  public <E extends Effect.OfFeature> void executeBy(Class<E> kind, Consumer<E> handOver) {
    featureEdges.put(kind, effect -> handOver.accept(kind.cast(effect)));
  }

  /** Performs the effects of the step at {@code nowNanos}. */
  void execute(List<Effect> effects, long nowNanos) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Publish publish -> ports.publish(publish.answers());
        case Effect.ConfigureLinks request -> configureLinks.accept(request);
        case Effect.SetAddresses request -> setAddresses.accept(request);
        case Effect.RunChecks request -> runChecks.accept(request);
        case Effect.SetRoutes request -> setRoutes.accept(request);
        case Effect.AskKernel(KernelRequest request) -> askKernel.accept(request);
        case Effect.ProbeServices(ServiceProbeRound round) -> probeServices.accept(round);
        case Effect.ProbePeer request -> probePeer.accept(request);
        case Effect.OfFeature request ->
            featureEdges.getOrDefault(request.getClass(), _ -> {}).accept(request);

        case Effect.ProbeHosts request -> probeHosts.accept(request);
        case Effect.ServePrimaries(PrimaryRequest request) -> servePrimaries.accept(request);
        case Effect.Announce announce -> announce(announce);
        case Effect.Broadcast(PeerMessage message) ->
            membership.broadcast(PeerMessageCodec.encode(message));
        case Effect.Send send ->
            membership.send(send.to(), PeerMessageCodec.encode(send.message()));
        case Effect.AskWitness(String link) -> ports.askWitness(link);
        case Effect.Ask ask -> ports.ask(ask.link(), ask.ips());
        case Effect.Survey survey -> ports.survey(survey);
        case Effect.ProbeLink probe -> ports.probe(probe);
        case Effect.ProbeNeighbours(String link) -> ports.probeNeighbours(link);
        case Effect.Defer defer -> ports.defer(defer);
        case Effect.DemandQuorum request -> membership.demandQuorum(request.demand());
        case Effect.SetStallPolicy request -> membership.stallPolicy(request.policy());
        case Effect.JudgeStall stall -> membership.judgeStall(stall.member(), stall.finding());
        case Effect.ProbeSource _ -> probeSource.run();
        case Effect.Hail _ -> membership.hail();
        case Effect.Tell tell -> notifications.post(tell.note(), nowNanos);
        case Effect.Leave _ -> leave.run();
        case Effect.Restart(RestartState state) -> restart.accept(state);
        case Effect.PublishProxies proxies -> ports.proxy(proxies);
      }
    }
  }

  private void announce(Effect.Announce announce) {
    boolean sent = ports.announce(announce.link(), announce.items());
    if (sent && !announced && isNews(announce)) {
      announced = true;
      announcedNanos = clock.getAsLong();
    }
  }

  /** The core times a claim's first frame. A step for each batch of repetitions would be waste. */
  private boolean isNews(Effect.Announce announce) {
    return announce.items().stream().anyMatch(it -> it.part() == Announcements.Part.FIRST)
        || clock.getAsLong() - announcedNanos >= REPETITIONS_NANOS;
  }

  /** Who owns what after a step. The same owners are news again when they become {@code known}. */
  void owners(@Nullable Owners now, boolean known, boolean releasesChanged) {
    if (now != null && (!now.equals(last) || known != lastKnown || releasesChanged)) {
      lastKnown = known;
      last = now;
      owners.accept(now);
    }
  }

  /** The effects of the step for {@code view} are performed: its permit is ours from now on. */
  void viewTaken(View view) {
    membership.viewTaken(view);
  }

  /** Returns whether an announcement was dropped for want of a permit since the last call. */
  boolean pollUnleased() {
    return ports.pollUnleased();
  }

  void answerAfterLapse() {
    ports.answerAfterLapse();
  }

  /** Whether announcements went out of which the core has not heard. */
  boolean hasAnnounced() {
    return announced;
  }

  /** When they had gone out; the core hears of them once. */
  long pollAnnouncedNanos() {
    announced = false;
    return announcedNanos;
  }
}
