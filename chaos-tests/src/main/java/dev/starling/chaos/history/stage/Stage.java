package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Calm;
import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.history.judge.Move;
import dev.starling.chaos.history.judge.Observations;
import dev.starling.chaos.history.judge.Sample;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.observe.Asker;
import dev.starling.chaos.observe.Question;
import dev.starling.chaos.observe.TcpServer;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** A switch, a router, hosts with speakers, a client and an observer of ARP and NDP. */
public final class Stage implements AutoCloseable {
  static final String ROUTER = "router";

  private static final int ROUTER_NUMBER = 254;
  private static final Duration QUESTION_PAUSE = Duration.ofMillis(50);

  /** A speaker that resumes answers old questions, which no client waits for. */
  private static final long REPLY_LIMIT_NANOS = 200_000_000L;

  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final Duration HEAL_LIMIT = Duration.ofSeconds(25);
  private static final long LOOK_MILLIS = 500;

  /** Longer than a {@code failback} of 3 s and the delay of a rebalancing. */
  private static final double QUIET_SECONDS = 4;

  private final Setup setup;
  private final Faults faults;
  private final Network network;
  private final CommandLog commands;
  private final SpeakerFiles files;
  private final TcpServer shared;
  private final Asker asker;
  private final Clients clients;
  private final LatenessMeter lateness;
  private final Map<String, Host> hosts = new TreeMap<>();
  private final Deque<Runnable> closers = new ArrayDeque<>();

  /**
   * Builds the network and starts everything.
   *
   * @param prefix what the names of the namespaces begin with
   * @param folder an empty folder for the speakers' files
   * @param launcher the {@code bin/starling} of the build to run
   */
  public Stage(Setup setup, String prefix, Path folder, Path launcher) {
    this.setup = setup;
    Plan plan = Plan.of(setup.hostCount());
    this.commands = new CommandLog(folder.resolve("commands"));
    this.files =
        new SpeakerFiles(
            folder, plan, HostSettings.of(setup, commands.command(), /* extraIp= */ false));
    this.network = Network.build(prefix, plan);
    this.faults = new Faults(this);
    closers.push(network::remove);
    try {
      network.attach(ROUTER, ROUTER_NUMBER);
      this.shared = TcpServer.echoing(network.client(), "shared", HostSettings.SHARED_PORT);
      closers.push(shared::close);
      this.asker =
          new Asker(
              network.attach("observer", Plan.OBSERVER),
              Plan.macOf(Plan.OBSERVER),
              Service.allIps(),
              QUESTION_PAUSE);
      closers.push(asker::close);
      plan.nodes().forEach(name -> startHost(name, launcher));
      this.clients = new Clients(network.client());
      closers.push(clients::close);
      this.lateness =
          new LatenessMeter(network.client(), hosts.values().stream().map(Host::speaker).toList());
      closers.push(lateness::close);
    } catch (RuntimeException e) {
      closers.forEach(Runnable::run);
      throw e;
    }
  }

  /**
   * Whether every speaker has finished the work that follows its start. Throws if one has ended.
   */
  private boolean isWarm() {
    hosts.values().forEach(host -> host.speaker().checkAlive());
    return hosts.values().stream().allMatch(host -> host.speaker().hasWarmedUp());
  }

  /**
   * Waits until the first fault may begin, and returns the history's clock. The speakers start one
   * after the other, so IPs still move when the first ones serve.
   */
  public Stopwatch awaitStart() {
    Patience.await("warm speakers", START_LIMIT, this::isWarm, () -> verdicts().toString());
    Stopwatch clock = new Stopwatch();
    while (true) {
      Observations seen = look(clock, List.of());
      Optional<String> flaw = Calm.flaw(seen);
      if (flaw.isEmpty() && seen.end() - lastMove(seen) >= QUIET_SECONDS) {
        Stopwatch started = new Stopwatch();
        clients.keepConnecting(setup.isBalanced(Service.WEB) ? setup.hostCount() : 1);
        Patience.pause(LOOK_MILLIS);
        return started;
      }
      if (seen.end() > START_LIMIT.toSeconds()) {
        throw new LabException("no calm before the first fault: " + flaw.orElse("IPs keep moving"));
      }
    }
  }

  /** The first calm observations after a quiet time, or the last ones within the limit. */
  public Observations awaitHealing(Stopwatch clock, List<Episode> episodes) {
    Patience.pause(Math.round(QUIET_SECONDS * 1_000) - LOOK_MILLIS);
    double deadline = clock.now() + HEAL_LIMIT.toSeconds();
    Observations seen;
    do {
      seen = look(clock, episodes);
    } while (Calm.flaw(seen).isPresent() && seen.end() < deadline);
    return seen;
  }

  private Observations look(Stopwatch clock, List<Episode> episodes) {
    Patience.pause(LOOK_MILLIS);
    return observe(clock, episodes, verdicts());
  }

  private static double lastMove(Observations seen) {
    return Service.allIps().stream()
        .flatMap(ip -> Move.of(seen, ip).stream())
        .mapToDouble(Move::at)
        .max()
        .orElse(0);
  }

  /** Injects a fault, undoes it after {@code time}, and returns the moment at which it began. */
  public long inject(Kind kind, String target, Duration time) {
    return faults.inject(kind, target, time);
  }

  /** Asks every host for its verdict; returns those that are not healthy. */
  private Map<String, String> verdicts() {
    Map<String, String> verdicts = new TreeMap<>();
    hosts.forEach((name, host) -> host.complaint().ifPresent(text -> verdicts.put(name, text)));
    return verdicts;
  }

  /** What has been seen since the moment 0 of {@code clock}. */
  public Observations observe(Stopwatch clock, List<Episode> episodes) {
    return observe(clock, episodes, Map.of());
  }

  private Observations observe(
      Stopwatch clock, List<Episode> episodes, Map<String, String> verdicts) {
    long complete = System.nanoTime() - REPLY_LIMIT_NANOS;
    List<Question> questions =
        asker.since(clock.zeroNanos()).stream()
            .filter(question -> question.nanos() - complete < 0)
            .map(Stage::withoutLateAnswers)
            .toList();
    Map<String, List<Sample>> replies = new TreeMap<>();
    Service.allIps()
        .forEach(ip -> replies.put(ip, Replies.of(questions, ip, setup.hosts(), clock)));
    return new Observations(
        setup,
        episodes,
        clients.requests(clock),
        replies,
        commands.runs(clock),
        clients.breaks(clock),
        verdicts,
        hosts.values().stream().flatMap(host -> host.crash().stream()).toList(),
        lateness.read(clock),
        clock.now());
  }

  /** The speakers' settings, keys and logs. */
  public SpeakerFiles files() {
    return files;
  }

  /** Ends all processes and removes the namespaces; the files stay. */
  @Override
  public void close() {
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }

  Setup setup() {
    return setup;
  }

  Network network() {
    return network;
  }

  CommandLog commands() {
    return commands;
  }

  TcpServer shared() {
    return shared;
  }

  Host host(String name) {
    return Objects.requireNonNull(hosts.get(name), name);
  }

  private void startHost(String name, Path launcher) {
    network
        .node(name)
        .ip(
            "addr flush dev lo scope global\nroute add default via "
                + Plan.ipv4Of(ROUTER_NUMBER)
                + "\n");
    Host host = new Host(name, network.node(name), launcher, files);
    hosts.put(name, host);
    closers.push(host::close);
  }

  private static Question withoutLateAnswers(Question question) {
    return new Question(
        question.nanos(),
        question.ip(),
        question.answers().stream()
            .filter(answer -> answer.nanos() - question.nanos() < REPLY_LIMIT_NANOS)
            .toList());
  }
}
