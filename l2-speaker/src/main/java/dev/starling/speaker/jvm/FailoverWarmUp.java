package dev.starling.speaker.jvm;

import dev.starling.arpndp.link.FrameHandler;
import dev.starling.arpndp.link.Link;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.LinkListener;
import dev.starling.arpndp.link.LinkStats;
import dev.starling.arpndp.link.SendResult;
import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.responder.Responder;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.PeerMessage;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.Speaker;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.announce.l2.LinkAddresses;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.health.CheckResult;
import dev.starling.core.health.Reruns;
import dev.starling.core.health.RunHistory;
import dev.starling.core.health.Thresholds;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.hosts.ProbeSchedule;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.membership.detect.CutRehearsal;
import dev.starling.membership.jgroups.ViewRehearsal;
import dev.starling.speaker.announce.link.LinkOpener;
import dev.starling.speaker.announce.link.Port;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.connections.kernel.ClientLink;
import dev.starling.speaker.connections.kernel.Detours;
import dev.starling.speaker.loop.EffectExecutor;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.FrameLease;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.loop.NotificationDispatcher;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs simulated failovers on a private clock, so that the JVM has compiled that path before the
 * first real one. It counts, logs and sends nothing.
 */
final class FailoverWarmUp {
  /**
   * Each round has {@link #FAILOVERS_PER_ROUND} failovers. The first one links the calls, and the
   * others have the JVM compile what each step runs.
   */
  private static final int ROUNDS = Integer.getInteger("starling.warmUpRounds", 6);

  private static final int FAILOVERS_PER_ROUND = 3;

  /** The ARP probes that a silent host misses before it is suspected. */
  private static final int PROBES = 3;

  private static final long STEP_NANOS = 50_000_000;
  private static final long SETTLE_NANOS = 1_000_000_000;
  private static final String LINK = "rehearsal";
  private static final MacAddress MAC = new MacAddress(0x0200_0000_0001L);
  private static final MacAddress PEER_MAC = new MacAddress(0x0200_0000_0002L);
  private static final ServiceIp ADDRESS = ServiceIp.of("192.0.2.11");
  private static final ServiceIp PEER = ServiceIp.of("192.0.2.12");
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  private static final ShortTimers SHORT_TIMERS =
      new ShortTimers(Delays.PROBE_GAP_NANOS, 2 * Delays.PROBE_GAP_NANOS);

  /**
   * What the settings use, so that the rehearsal takes the same paths.
   *
   * @param connections whether failovers keep connections
   * @param early whether the successor claims before the view
   */
  record Features(boolean connections, boolean early) {
    static final Features NONE = new Features(/* connections= */ false, /* early= */ false);
  }

  /**
   * What a rehearsal has done.
   *
   * @param proxyRounds in how many rounds this speaker was the proxy of a crashed one
   * @param detours how many detours it has prepared for the kernel
   */
  record Result(SpeakerStatus status, int proxyRounds, int detours) {}

  private final List<MemberId> members = NODES.stream().map(node -> MemberId.of(node, 1)).toList();
  private final NoOpMembership membership = new NoOpMembership(members.getFirst());
  private final ProbeSchedule hostProbes = new ProbeSchedule();
  private final EventQueue queue;
  private final MembershipEvents events;
  private final Loop loop;
  private final Features features;
  private final Runnable giveWay;
  private final EffectExecutor executor;
  private @Nullable Throwable broken;
  private long views;
  private long descriptions;
  private long now;
  private int proxyRounds;
  private int detours;

  private FailoverWarmUp(
      NotificationDispatcher notifications, Features features, Runnable giveWay) {
    this.giveWay = giveWay;
    this.features = features;
    queue = new EventQueue(this::now, cause -> broken = cause);
    events = new MembershipEvents(queue);
    FrameLease permit = new FrameLease(membership::leaseUntilNanos, now);
    PortTable ports = new PortTable(this::now, permit);
    SilentOpener opener = new SilentOpener();
    Port port =
        new Port(
            LINK,
            opener,
            new Responder(this::now, permit, Radar.DEAF, Responder.answerLimit()),
            (ended, end, detail) -> {});
    SortedSet<ServiceIp> ips = ips();
    port.configure(new LinkAddresses(ips, ips, false), List.of());
    port.seen(opener.info, now);
    ports.add(port);
    Speaker core =
        new Speaker(
            members.getFirst(), NODES.getFirst(), new Speaker.Patience(SETTLE_NANOS, 0), 1, now);
    executor =
        new EffectExecutor(ports, _ -> {}, membership, notifications, () -> {}, _ -> {}, this::now);
    executor.askKernelBy(this::applyRules);
    executor.setAddressesBy(request -> queue.post(new Event.AddressesSet(request.number())));
    executor.probeHostsBy(request -> hostProbes.order(request.orders(), now));
    loop = new Loop(queue, core, executor, this::now, permit, cause -> broken = cause);
    queue.post(new Event.RestartConfigured(30 * SETTLE_NANOS));
    queue.post(new Event.StallConfigured(3 * SETTLE_NANOS));
    queue.post(new Event.DampingConfigured(true));
    if (features.early) {
      queue.post(new Event.ShortTimersConfigured(SHORT_TIMERS));
    }
    configure(ips, PlacementRules.NONE);
    queue.post(new Event.LinkSeen(port.state()));
  }

  private void configure(SortedSet<ServiceIp> ips, PlacementRules placement) {
    var service =
        ServicePlan.alike(
            "web", ips, new TreeSet<>(List.of(LINK)), /* nodes= */ null, /* unique= */ false);
    Set<InetAddress> peers = Set.of(PEER.address());
    var policy =
        new LinkPolicy(
            NODES.getFirst(),
            ADDRESS.address(),
            new LinkPolicy.BindLink(),
            List.of(),
            peers,
            false);
    Map<ServiceIp, ConnectionRule> kept = new HashMap<>();
    if (features.connections) {
      ips.forEach(
          ip -> kept.put(ip, ConnectionRule.of("web", Duration.ofMinutes(1)).withReset(true)));
    }
    queue.post(
        new Event.PlanChanged(
            new Plan(new TreeSet<>(NODES), List.of(service)),
            policy,
            /* asked= */ true,
            /* fromFile= */ true,
            placement,
            Map.of("web", AddressMode.OWNER),
            BgpPlan.NONE,
            kept,
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE));
    queue.post(new Event.LinksConfigured());
    setAddress(ADDRESS);
  }

  private void setAddress(ServiceIp address) {
    queue.post(
        new Event.LinkAddressed(
            LINK, List.of(new LinkAddress(address, 24)), List.of(ServiceIp.of("192.0.2.254"))));
  }

  private void applyRules(KernelRequest request) {
    if (request instanceof KernelRequest.Forward forward) {
      var card = new ClientLink(/* index= */ 1, MAC, List.of(new LinkAddress(ADDRESS, 24)));
      detours += Detours.of(forward.rules(), Map.of(LINK, card)).size();
      queue.post(new Event.KernelReported(new KernelReport.Applied(forward.number())));
    }
  }

  /** Changes this speaker's address, so that it can forward to peers that echo its old one. */
  private void renumber() {
    var card = List.of(new LinkAddress(ServiceIp.of("192.0.2." + (100 + views)), 24));
    queue.post(
        new Event.KernelReported(
            new KernelReport.Support(
                /* forwards= */ true, /* resets= */ true, new TreeMap<>(Map.of(LINK, card)))));
  }

  private long now() {
    return now;
  }

  private static SortedSet<ServiceIp> ips() {
    SortedSet<ServiceIp> ips = new TreeSet<>();
    for (int i = 1; i <= 8; i++) {
      ips.add(ServiceIp.of("192.0.2." + i));
      ips.add(ServiceIp.of("2001:db8::" + i));
    }
    return ips;
  }

  /** Runs all rounds in a few hundred milliseconds, and calls {@code giveWay} before each step. */
  static Result run(Features features, Runnable giveWay) throws InterruptedException {
    try (NotificationDispatcher notifications = new NotificationDispatcher(new SilentListener())) {
      FailoverWarmUp warmUp = new FailoverWarmUp(notifications, features, giveWay);
      for (int round = 0; round < ROUNDS; round++) {
        warmUp.failOver(/* crashes= */ round % 2 == 1);
        // The first failover takes the paths of failback damping, which would then prevent others.
        warmUp.queue.post(new Event.DampingConfigured(false));
        for (int cuts = 1; cuts < FAILOVERS_PER_ROUND; cuts++) {
          warmUp.install(warmUp.members);
          warmUp.cutOff();
          warmUp.evict();
        }
      }
      if (warmUp.broken != null) {
        throw new IllegalStateException("in the failover warm-up", warmUp.broken);
      }
      return new Result(warmUp.loop.lastStatus(), warmUp.proxyRounds, warmUp.detours);
    }
  }

  /** Rehearses the detectors' and JGroups' part of each failover. */
  static void runMembership(Runnable giveWay) throws InterruptedException {
    for (int cut = 0; cut < ROUNDS * FAILOVERS_PER_ROUND; cut++) {
      giveWay.run();
      var _ = CutRehearsal.run();
    }
    var _ = ViewRehearsal.run(ROUNDS * FAILOVERS_PER_ROUND, giveWay);
  }

  /**
   * Fails and recovers a health check in turn. The peers echo this speaker's challenges and
   * answers, so it plays both parts.
   *
   * @return how many runs of checks the speaker has asked for
   */
  static int runChecks(Runnable giveWay) throws InterruptedException {
    try (NotificationDispatcher notifications = new NotificationDispatcher(new SilentListener())) {
      return new FailoverWarmUp(notifications, Features.NONE, giveWay).changeHealth();
    }
  }

  private int changeHealth() throws InterruptedException {
    var runs = new AtomicInteger();
    RunHistory passing = RunHistory.NONE.after(CheckResult.PASSED, Thresholds.DEFAULT, 0, 0);
    Reruns<String> reruns = new Reruns<>(_ -> passing);
    executor.runChecksBy(
        request -> {
          runs.incrementAndGet();
          var _ = reruns.open(request, List.of(new Reruns.Check<>("check", "check", 1)), 0);
          reruns.finish(0).forEach(queue::post);
        });
    var rule = new ServiceRule(Preference.NONE, null, ServiceHealth.DEMOTED);
    configure(ips(), new PlacementRules(Preference.NONE, new TreeMap<>(Map.of("web", rule))));
    ViewId view = install(members);
    for (int round = 0; round < 2 * ROUNDS; round++) {
      ServiceHealth health = round % 2 == 0 ? ServiceHealth.HEALTHY : ServiceHealth.DEMOTED;
      queue.post(new Event.HealthChanged("web", health, 1, round % 2, SETTLE_NANOS));
      // The peers send the challenge, the answer and the new standing.
      for (int message = 0; message < 3; message++) {
        pass();
        echo(members, view);
      }
    }
    if (broken != null) {
      throw new IllegalStateException("in the warm-up of health checks", broken);
    }
    return runs.get();
  }

  /** Forms a group of three and fails the second node; a crashed speaker gets a proxy. */
  private void failOver(boolean crashes) throws InterruptedException {
    // The peers echo this speaker's link report, so briefly give the link their address.
    setAddress(PEER);
    install(members);
    setAddress(ADDRESS);
    if (features.connections) {
      renumber();
    }
    for (int i = 0; i < SETTLE_NANOS / STEP_NANOS / 4; i++) {
      pass();
    }
    if (crashes) {
      // A node keeps only the IPs that it has announced.
      for (SpeakerStatus.IpStatus each : loop.captureNow().get().ips()) {
        if (NODES.get(1).equals(each.owner())) {
          queue.post(
              new Event.ForeignClaim(ServiceIp.of(each.ip()), LINK, PEER_MAC.toString(), true));
        }
      }
      events.portClosed(members.get(1), now);
      events.suspected(members.get(1), now, /* silent= */ false, now);
    } else {
      cutOff();
    }
    evict();
    probeHosts(/* answers= */ true);
    pass();
    proxyRounds +=
        loop.diagnosis().graces().stream().anyMatch(it -> !it.answered().isEmpty()) ? 1 : 0;
    queue.ask(loop::captureNow);
    pass();
  }

  /** Plays the thread that probes hosts, for one probe of each. */
  private void probeHosts(boolean answers) {
    hostProbes.due(now).forEach(probe -> hostProbes.sent(probe, now));
    if (answers) {
      hostProbes.replied(LINK, PEER, PEER_MAC);
    }
    now += Delays.PROBE_GAP_NANOS;
    queue.post(new Event.HostsProbed(hostProbes.judge(now)));
  }

  /** Gives a second opinion on the third node, and then claims the IPs of the second. */
  private void claimEarly() throws InterruptedException {
    pass();
    receive(members.get(1), new PeerMessage.SilenceQuestion(1, members.getLast()));
    for (int probe = 0; probe < 2 * PROBES; probe++) {
      probeHosts(/* answers= */ probe < PROBES);
      turnAll();
    }
    receive(members.getLast(), new PeerMessage.SilenceConfirmed(Long.MAX_VALUE, members.get(1)));
  }

  private void receive(MemberId from, PeerMessage message) throws InterruptedException {
    events.messageReceived(from, PeerMessageCodec.encode(message), now);
    turnAll();
  }

  /** Reports a cut as the detector does, and lets the core probe the host in between. */
  private void cutOff() throws InterruptedException {
    if (features.early) {
      claimEarly();
    }
    MemberId member = members.get(1);
    long sinceNanos = now - STEP_NANOS;
    events.stallChanged(new Stall(member, Stall.Phase.LATE, now - sinceNanos));
    for (int probe = 0; probe < PROBES; probe++) {
      turnAll();
      probeHosts(/* answers= */ false);
    }
    events.stallChanged(new Stall(member, Stall.Phase.HOST_SILENT, now - sinceNanos));
    events.suspected(member, sinceNanos, /* silent= */ true, now);
  }

  private void evict() throws InterruptedException {
    install(List.of(members.getFirst(), members.getLast()));
  }

  private ViewId install(List<MemberId> present) throws InterruptedException {
    ViewId id = new ViewId(members.getFirst(), ++views);
    events.viewInstalled(new View(id, present, List.of()), now);
    turnAll();
    echo(present, id);
    return id;
  }

  private void echo(List<MemberId> present, ViewId id) throws InterruptedException {
    descriptions++;
    Description description =
        new Description(/* settled= */ true, /* draining= */ false, new TreeSet<>(List.of(LINK)));
    for (MemberId member : present.subList(1, present.size())) {
      Set<MacAddress> macs = member.equals(members.get(1)) ? Set.of(PEER_MAC) : Set.of();
      var plain =
          PeerMessage.Described.ofThisRelease(
              descriptions, id, description, true, new TreeSet<>(macs));
      PeerMessage said = new PeerMessage.Extended(plain, membership.lastFields());
      events.messageReceived(member, PeerMessageCodec.encode(said), now);
    }
    confirm(present);
  }

  private void pass() throws InterruptedException {
    now += STEP_NANOS;
    confirm(members);
  }

  private void confirm(List<MemberId> present) throws InterruptedException {
    for (MemberId member : present.subList(1, present.size())) {
      byte[] applied = PeerMessageCodec.encode(new PeerMessage.Applied(membership.lastSequence()));
      events.messageReceived(member, applied, now);
    }
    turnAll();
  }

  private void turnAll() throws InterruptedException {
    while (queue.depth() > 0) {
      giveWay.run();
      loop.turn();
    }
  }

  /** Opens links that send nowhere. */
  private static final class SilentOpener implements LinkOpener {
    private final LinkInfo info =
        new LinkInfo(
            LINK,
            /* present= */ true,
            /* index= */ 1,
            /* up= */ true,
            /* carrier= */ true,
            /* carrierChanges= */ 1,
            MAC,
            /* noArp= */ false,
            /* portOf= */ "",
            /* mtu= */ 1_500,
            List.of());

    @Override
    public Opening open(
        LinkInfo of, Collection<InetAddress> named, FrameHandler handler, LinkListener listener) {
      return new Opening.Opened(new SilentLink(of));
    }

    @Override
    public void refilter(Link of, Collection<InetAddress> named) {}
  }

  /** Discards all frames. */
  private record SilentLink(LinkInfo info) implements Link {
    @Override
    public SendResult send(byte[] frame, int length) {
      return SendResult.SENT;
    }

    @Override
    public boolean isAlive() {
      return true;
    }

    @Override
    public long busySinceNanos() {
      return 0;
    }

    @Override
    public LinkStats stats() {
      return new LinkStats(0, 0, 0, 0, 0);
    }

    @Override
    public void close() {}
  }

  /** Discards all notes. */
  private static final class SilentListener implements NotificationDispatcher.Listener {
    @Override
    public void onNote(Note note, long nanos) {}

    @Override
    public void onIdle(long nanos) {}
  }
}
