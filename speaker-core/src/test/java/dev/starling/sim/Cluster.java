package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.Note;
import dev.starling.core.PeerMessage;
import dev.starling.core.RestartState;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.core.step.wire.Protocol;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import dev.starling.membership.QuorumDemand;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The speakers, what runs them, and what lies between them. */
final class Cluster {
  private static final long MS = 1_000_000;

  /** How often a message is looked at again whose view is not there yet. */
  private static final int LOOKS_MAX = 20;

  final Timeline timeline;
  final Faults faults;
  final Wires wires;
  final SimLinks links;
  final SimAddresses addresses;
  final SimRouter router;
  final SimDetectors detectors = new SimDetectors(this);
  final SimKernels kernels;
  final SimProbes probes;
  final ServiceNetwork network;
  final List<SimNode> nodes = new ArrayList<>();
  final List<ServiceIp> ips;
  final ServiceIp uniqueIp = ServiceIp.of("192.0.2.200");
  final SimHostProbes hostProbes = new SimHostProbes(this);
  double loss;
  double duplication;
  long delayMaxNanos = MS / 2;
  SimNode.Timing timing = SimNode.Timing.standard();
  Sabotage sabotage = Sabotage.NONE;

  /** Whether all watch all, so that a view soon loses every member that is out of reach. */
  boolean allWatchAll = true;

  /** Whether the speakers leave the number of observers to the view, as on Kubernetes. */
  boolean fewerObservers;

  /** Whether a view's number follows its coordinator's alone, as in JGroups, or all members'. */
  boolean consecutiveViews;

  /** The nodes that make no view after a suspicion, as while a merge blocks their coordinator. */
  final Set<Integer> keepingViews = new HashSet<>();

  /** How many signals the detectors have sent. */
  long signals;

  /** How many of them carried sightings. */
  long relays;

  /** Whether each node has a settings file of its own, or all share one source. */
  boolean fromFiles;

  /** How often a speaker took another for a stranger. */
  int conflicts;

  /** The times without an owner that the speakers have reported. */
  final List<Note.Vacancy> vacancies = new ArrayList<>();

  /** The setting {@code restartGrace} of each speaker that starts. */
  long graceNanos;

  /** The same for {@code detection.stallGrace}. */
  long stallNanos;

  /** Null without early claims. */
  @Nullable ShortTimers shortTimers;

  /** What the last speaker of each node has left for the next. */
  final Map<Integer, RestartState> stored = new HashMap<>();

  /** Hears of each step, as the threads around a real loop do. */
  BiConsumer<SimNode, List<Effect>> afterStep = (_, _) -> {};

  /** Runs when a speaker starts, before its first plan. */
  Consumer<SimNode> beforePlan = _ -> {};

  /** Gets each line of {@link #report}. */
  Consumer<String> reader = _ -> {};

  final Configuration configuration = new Configuration(this);
  final Handovers handovers = new Handovers(this);
  final Answering answering = new Answering(this);
  final SimLoops loops = new SimLoops(this);
  final SimApi api = new SimApi(this);
  final SimConnections connections = new SimConnections(this);

  private final int size;
  private final SplittableRandom random;
  final Groups groups;
  final Segment segment;
  private final SortedMap<MemberId, SimNode> byId = new TreeMap<>();
  private final StringBuilder story = new StringBuilder();
  private final Runnable check;

  Cluster(int size, long seed, Runnable check) {
    this.size = size;
    random = new SplittableRandom(seed);
    timeline = new Timeline(random.nextLong());
    faults = new Faults(size);
    wires = new Wires(this, random.split());
    links = new SimLinks(this, seed);
    addresses = new SimAddresses(this, seed);
    router = new SimRouter(this, seed);
    kernels = new SimKernels(this, seed);
    probes = new SimProbes(this, seed);
    network = new ServiceNetwork(this, size, seed);
    fromFiles = new SplittableRandom(seed + 1).nextBoolean();
    groups = new Groups(this);
    segment = new Segment(this, size, random.split());
    this.check = check;
    ips =
        List.of(
            ServiceIp.of("192.0.2." + random.nextInt(1, 100)),
            ServiceIp.of("2001:db8::" + random.nextInt(1, 100)),
            ServiceIp.of("192.0.2." + random.nextInt(100, 200)),
            uniqueIp);
    for (int i = 0; i < size; i++) {
      SimNode notYet = newLife(i);
      notYet.alive = false;
      nodes.add(notYet);
    }
  }

  long nowNanos() {
    return timeline.nowNanos();
  }

  /** Everything that happened so far, one line each. */
  String story() {
    return story.toString();
  }

  void say(String line) {
    if (story.length() < 200_000) {
      story.append(timeline.nowNanos() / MS % 1_000_000).append(' ').append(line).append('\n');
    }
  }

  /** Tells of a fault or a command, which belongs in a transcript as well as in the story. */
  void report(String line) {
    say(line);
    reader.accept(line);
  }

  void runMillis(long millis) {
    timeline.run(millis * MS, check);
  }

  /** Starts the process on node {@code index}, anew if one ran there before. */
  void start(int index) {
    nodes.set(index, newLife(index));
    SimNode node = nodes.get(index);
    say("start " + node.name);
    groups.start(node);
    if (graceNanos > 0) {
      step(node, new Event.RestartConfigured(graceNanos));
    }
    RestartState state = stored.remove(index);
    if (state != null) {
      step(node, new Event.Restored(state));
    }
    connections.recall(node);
    beforePlan.accept(node);
    step(node, new Event.StallConfigured(stallNanos));
    if (shortTimers != null) {
      step(node, new Event.ShortTimersConfigured(shortTimers));
    }
    step(node, configuration.change(node, false));
    links.open(node);
    loops.start(node);
  }

  /** Starts all processes in one view, which saves a large cluster a view for each member. */
  void startTogether() {
    for (int i = 0; i < size; i++) {
      start(i);
    }
    groups.form();
  }

  private SimNode newLife(int index) {
    long drawn = random.nextLong();
    MemberId id = MemberId.of(SimNode.nameOf(index), Observers.incarnation(drawn, fewerObservers));
    var node = new SimNode(index, id, timing, random.nextLong(), timeline.nowNanos());
    byId.put(id, node);
    return node;
  }

  /** The process ends without a word; its kernel tells whoever asks. */
  void kill(int index) {
    SimNode node = nodes.get(index);
    say("kill " + node.name);
    node.alive = false;
    node.endedNanos = nowNanos();
    for (SimNode other : nodes) {
      if (other != node && random.nextInt(3) > 0 && !kernels.withoutErrors.contains(index)) {
        timeline.in(
            random.nextLong(30 * MS),
            () -> {
              if (other.isAwake(nowNanos()) && faults.areConnected(other.index, index)) {
                detectors.portClosed(other, node.id);
              }
            });
      }
    }
  }

  void pause(int index, long millis) {
    SimNode node = nodes.get(index);
    say("pause " + node.name + " for " + millis);
    node.pausedUntilNanos = nowNanos() + millis * MS;
  }

  void drain(int index, boolean draining) {
    SimNode node = nodes.get(index);
    if (node.alive) {
      say((draining ? "drain " : "undrain ") + node.name);
      node.draining = draining;
      whenAwake(
          node,
          () -> {
            node.drainUntilNanos = nowNanos() + (draining ? Handovers.DRAIN_NANOS : 0);
            step(node, configuration.change(node, draining));
          });
    }
  }

  /** SIGTERM: hand over, then leave. */
  void terminate(int index) {
    SimNode node = nodes.get(index);
    if (node.alive) {
      say("terminate " + node.name);
      node.draining = true;
      whenAwake(
          node,
          () -> {
            node.drainUntilNanos = nowNanos() + Handovers.DRAIN_NANOS;
            step(node, new Event.DrainRequested());
          });
      if (sabotage == Sabotage.BREAK_BEFORE_MAKE) {
        node.publish(new TreeMap<>());
      }
    }
  }

  void link(SimNode node, boolean usable) {
    say("link of " + node.name + (usable ? " up" : " down"));
    node.linkUp = usable;
    String mac = segment.macOf(node.index);
    var state =
        new LinkState(
            SimNode.LINK,
            true,
            usable,
            usable,
            usable,
            mac,
            2,
            network.hasRouter,
            0,
            network.general,
            List.of());
    whenAwake(node, () -> step(node, network.addressed(node.index)));
    whenAwake(node, () -> step(node, new Event.LinkSeen(state)));
  }

  /**
   * Only {@code allowed} may own the IPs, or everybody; each node hears of it at a moment of its
   * own.
   */
  void allow(@Nullable SortedSet<String> allowed, long withinNanos) {
    say("allow " + allowed);
    configuration.allow(allowed);
    for (SimNode node : nodes) {
      timeline.in(
          random.nextLong(withinNanos),
          () -> {
            say(node.name + " hears of " + allowed);
            whenAwake(node, () -> step(node, configuration.change(node, false)));
          });
    }
  }

  @Nullable SimNode node(MemberId id) {
    return byId.get(id);
  }

  /** Hands {@code event} to the speaker's event loop. */
  void step(SimNode node, Event event) {
    if (!node.alive || (sabotage == Sabotage.NEVER_YIELD && event instanceof Event.OutsiderHeard)) {
      return;
    }
    loops.post(node, event);
  }

  void act(SimNode node, List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Publish(var answers) -> {
          say(node.name + " answers for " + answers);
          if (sabotage != Sabotage.KEEP_ANSWERS_AFTER_RELEASE
              || answers.values().stream().mapToInt(a -> a.size()).sum()
                  >= node.published().size()) {
            node.publish(sabotage == Sabotage.NEVER_CLAIM ? new TreeMap<>() : answers);
          }
        }
        case Effect.ConfigureLinks request -> links.configure(node, request);
        case Effect.SetAddresses request -> addresses.submit(node, request);
        case Effect.RunChecks _, Effect.OfFeature _, Effect.ServePrimaries _ -> {}
        case Effect.ProbeHosts(var orders) -> hostProbes.order(node, orders);
        case Effect.ProbeServices(var round) -> probes.run(node, round);
        case Effect.ProbePeer request -> probes.probeAbsent(node, request);
        case Effect.AskKernel(var request) -> connections.ask(node, request);
        case Effect.SetRoutes request -> router.set(node, request);
        case Effect.Announce announce -> announce(node, announce);
        case Effect.Broadcast(PeerMessage message) -> {
          for (MemberId member : Objects.requireNonNull(node.view).members()) {
            deliver(node, member, message);
          }
        }
        case Effect.Send(MemberId to, PeerMessage message) -> deliver(node, to, message);
        case Effect.AskWitness _ -> askWitness(node);
        case Effect.Ask(_, List<ServiceIp> asked) -> {
          links.requireConfigured(node, asked);
          segment.ask(node, asked);
        }
        case Effect.Survey survey -> segment.survey(node, survey);
        case Effect.ProbeLink probe -> network.probe(node, probe);
        case Effect.ProbeNeighbours(String link) -> network.probeNeighbours(node, link);
        case Effect.Defer defer -> node.deferred = defer.ips();
        case Effect.DemandQuorum(var demand) -> demand(node, demand);
        case Effect.SetStallPolicy(var policy) -> kernels.setPolicy(node, policy);
        case Effect.JudgeStall stall -> kernels.judge(node, stall);
        case Effect.ProbeSource _ -> api.ping(node);
        case Effect.Hail _ -> groups.helloNow(node);
        case Effect.Tell(Note.Vacancy vacancy) -> vacancies.add(vacancy);
        case Effect.Tell(Note note) -> conflicts += note instanceof Note.ConflictHeard ? 1 : 0;
        case Effect.Leave _, Effect.Restart _ -> groups.leave(node);
        case Effect.PublishProxies(var answers) ->
            node.proxied = answers.getOrDefault(SimNode.LINK, Map.of());
      }
    }
    afterStep.accept(node, effects);
  }

  private void announce(SimNode node, Effect.Announce announce) {
    SortedSet<ServiceIp> answered =
        node.publishedByLink().getOrDefault(announce.link(), new TreeSet<>());
    if (!announce.items().stream().allMatch(item -> answered.contains(item.key()))
        && sabotage == Sabotage.NONE) {
      throw new AssertionError(node.name + " announces what it does not answer for");
    }
    List<ServiceIp> announced = announce.items().stream().map(item -> item.key()).toList();
    links.requireConfigured(node, announced);
    addresses.requirePresent(node, announced);
    segment.announce(node, announced);
    timeline.in(MS / 10, () -> whenAwake(node, () -> step(node, new Event.Announced())));
  }

  /** Ends {@link #keepingViews}: those nodes act on the suspicions that they have collected. */
  void resumeViews() {
    List<SimNode> blocked = nodes.stream().filter(it -> keepingViews.contains(it.index)).toList();
    keepingViews.clear();
    for (SimNode node : blocked) {
      whenAwake(
          node,
          () ->
              node.suspected.stream()
                  .findFirst()
                  .ifPresent(member -> groups.suspect(node, member)));
    }
  }

  /** The others drop a member whose lease still runs, as after a false crash hint. */
  void evictEarly(SimNode member) {
    say("evict " + member.name);
    for (SimNode node : nodes) {
      if (node != member && node.view != null && node.isAwake(nowNanos())) {
        step(node, new Event.Suspected(member.id, 0, false));
        groups.suspect(node, member.id);
      }
    }
  }

  private void demand(SimNode node, QuorumDemand demand) {
    if (sabotage != Sabotage.NO_QUORUM_LEASE) {
      node.detector.demandQuorum(demand, nowNanos());
    }
  }

  private void deliver(SimNode from, MemberId to, PeerMessage message) {
    SimNode target = node(to);
    if (target == null || target == from) {
      return;
    }
    PeerMessage sent = from.protocol == Protocol.CURRENT ? message : from.declared(message);
    PeerMessage copy = PeerMessageCodec.parse(PeerMessageCodec.encode(sent));
    wires.reliably(from, target, () -> arrive(from, target, copy, LOOKS_MAX));
  }

  /* What comes before its view is kept back until the view is there. */
  private void arrive(SimNode from, SimNode target, @Nullable PeerMessage message, int left) {
    View view = target.view;
    if (target.deafUntilNanos - nowNanos() > 0) {
      timeline.at(target.deafUntilNanos, () -> arrive(from, target, message, left));
    } else if (view != null && view.members().contains(from.id)) {
      step(target, new Event.MessageReceived(from.id, message));
    } else if (left > 0) {
      timeline.in(20 * MS, () -> whenAwake(target, () -> arrive(from, target, message, left - 1)));
    }
  }

  private void askWitness(SimNode node) {
    boolean answers =
        (network.reachesRouter(node.index) && !network.witnessIsMistyped)
            || sabotage == Sabotage.NO_WITNESS;
    if (answers && random.nextDouble() >= loss) {
      timeline.in(
          MS + random.nextLong(delayMaxNanos + 1),
          () -> loops.capture(node, new Event.WitnessHeard(SimNode.LINK)));
    }
  }

  /** Runs when {@code node} is running again; never, if it has ended by then. */
  void whenAwake(SimNode node, Runnable action) {
    if (!node.alive) {
      return;
    }
    if (node.isAwake(nowNanos())) {
      action.run();
    } else {
      timeline.at(node.pausedUntilNanos, () -> whenAwake(node, action));
    }
  }
}
