package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Lateness;
import dev.starling.chaos.history.judge.Loss;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.observe.TcpServer;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.PairScript.Option;
import dev.starling.histories.script.PairStep;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of a pair: hosts that prefer n1, a web service, a sticky service, and their clients. */
public final class PairStage implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final int STARVED_RUN_MILLIS = 20;
  private static final int STARVED_WAIT_MILLIS_MAX = 600;
  private static final String FIREWALL =
      """
      flush ruleset
      table inet filter { chain input { type filter hook input priority 0; }; }
      """;
  private static final String NOTRACK =
      """
      table inet untracked {
        chain in { type filter hook prerouting priority raw; th dport { %1$s, %2$s } notrack; }
        chain out { type filter hook output priority raw; th sport { %1$s, %2$s } notrack; }
      }
      """
          .formatted(Service.WEB.port(), EchoServer.PORT);

  private final Plan plan;
  private final Set<Option> options;
  private final Map<String, Long> weights = new TreeMap<>();
  private final Set<String> drained = new HashSet<>();
  private final Map<String, Host> hosts = new TreeMap<>();
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final SpeakerFiles files;
  private final Network network;
  private final LatenessMeter meter;
  private @Nullable PairClients clients;

  /** Starts the hosts. The last parameters are those of a {@link Stage}. */
  public PairStage(Plan plan, List<Option> options, String prefix, Path folder, Path launcher) {
    this.plan = plan;
    this.options = new HashSet<>(options);
    plan.nodes().forEach(name -> weights.put(name, 1L));
    files = new SpeakerFiles(folder, plan, settings());
    network = Network.build(prefix, plan);
    closers.push(network::remove);
    try {
      network
          .client()
          .ip(
              additions(
                  IntStream.range(0, PairClients.COUNT).mapToObj(PairClients::address),
                  Network.CARD));
      plan.nodes().forEach(name -> startHost(name, launcher));
      meter =
          new LatenessMeter(network.client(), hosts.values().stream().map(Host::speaker).toList());
      closers.push(meter::close);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Waits until the speakers are warm and healthy, and exactly the expected hosts serve. */
  public void awaitStart() {
    Set<String> expected = Set.copyOf(balances() ? plan.nodes() : List.of("n1"));
    Patience.await(
        "healthy speakers, and replies from " + expected,
        START_LIMIT,
        () -> {
          hosts.values().forEach(host -> host.speaker().checkAlive());
          return hosts.values().stream().allMatch(host -> host.speaker().hasWarmedUp())
              && complaints().isEmpty()
              && Service.WEB.ips().stream().allMatch(ip -> serving(ip).equals(expected));
        },
        () -> complaints().toString());
  }

  /** Starts the clients. Throws unless they are served, and divided if the run balances. */
  public void startClients(Stopwatch clock) {
    PairClients started = new PairClients(network.client(), clock);
    clients = started;
    closers.push(started::close);
    for (Loss.Client client : Loss.Client.values()) {
      Patience.await(
          "the first replies to each " + Words.of(client),
          Duration.ofSeconds(10),
          () ->
              !started.hosts(client).contains("")
                  && (!balances() || !started.hosts(client).equals(Set.of("n1"))),
          () -> "replies from " + started.hosts(client));
    }
  }

  /** Plays an operation on one host, and returns when it is over. */
  public void play(PairStep step, String name) {
    Host host = Objects.requireNonNull(hosts.get(name));
    Duration time = Duration.ofMillis(step.amount());
    TcpServer server = host.server(Service.WEB);
    switch (step.verb()) {
      case FLUSH -> host.nft(FIREWALL);
      case GRACEFUL_STOP -> LabFaults.Begun.of(server::stopListening, server::restart).hold(time);
      case POWER -> {
        var cut =
            new LabFaults(network, files, _ -> host.speaker()).begin(Kind.POWER, List.of(name));
        host.forgetAsInAReboot();
        host.startServers();
        cut.hold(time);
        host.awaitSettled();
      }
      case DRAIN ->
          LabFaults.Begun.of(
                  () -> reload(() -> drained.add(name)), () -> reload(() -> drained.remove(name)))
              .hold(time);
      case WEIGHT -> reload(() -> weights.put(name, step.amount()));
      case BALANCE_OFF -> reload(() -> options.remove(Option.BALANCE));
      case NOTRACK -> {
        host.nft(NOTRACK);
        Patience.pause(step.amount());
        // A flush may have removed the table.
        host.nft("add table inet untracked\ndelete table inet untracked\n");
      }
      case STARVE -> starve(host.speaker(), time);
      case WAIT -> Patience.pause(step.amount());
    }
  }

  /** Waits until the clients have noticed each connection that hangs. */
  public static void awaitLosses() {
    Patience.pause(PairClients.SILENCE_MILLIS + 2_000L);
  }

  /** What the clients have lost so far. */
  public Lateness lateness(Stopwatch clock) {
    return meter.read(clock);
  }

  public List<Loss> losses() {
    return clients == null ? List.of() : clients.losses();
  }

  /** Throws if a speaker has crashed, or the service is dead: a dead run would excuse any loss. */
  public void checkAlive() {
    List<String> flaws = new ArrayList<>();
    hosts.values().forEach(host -> host.crash().ifPresent(flaws::add));
    Service.WEB.ips().stream()
        .filter(ip -> serving(ip).isEmpty())
        .forEach(ip -> flaws.add("requests to " + ip + " fail"));
    if (!flaws.isEmpty()) {
      throw new LabException("at the end, with the options " + options + ": " + flaws);
    }
  }

  /** The speakers' settings and logs. */
  public SpeakerFiles files() {
    return files;
  }

  @Override
  public void close() {
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }

  private boolean balances() {
    return options.contains(Option.BALANCE);
  }

  private List<String> complaints() {
    return hosts.values().stream().flatMap(host -> host.complaint().stream()).toList();
  }

  /** The hosts that new connections reach; none if one of them fails. */
  private Set<String> serving(String ip) {
    try (var sample = StreamClient.echoed(network.client(), List.of(ip), Service.WEB.port(), 20)) {
      return sample.fates().stream().map(StreamClient.Fate::node).collect(Collectors.toSet());
    } catch (LabException _) {
      return Set.of();
    }
  }

  private void startHost(String name, Path launcher) {
    Namespace namespace = network.node(name);
    // A UDP server needs the IP only to bind to it.
    namespace.ip(additions(Service.WEB.ips().stream(), "lo"));
    Service.WEB.ips().forEach(ip -> closers.push(new EchoServer(namespace, name, ip)::close));
    namespace.ip("addr flush dev lo scope global\n");
    Host host = new Host(name, namespace, launcher, files);
    hosts.put(name, host);
    closers.push(host::close);
  }

  private static String additions(Stream<String> ips, String card) {
    return ips.map(ip -> "addr add " + ip + " dev " + card + (ip.contains(":") ? " nodad\n" : "\n"))
        .collect(Collectors.joining());
  }

  private synchronized void reload(Runnable change) {
    change.run();
    hosts.forEach(
        (name, host) -> {
          files.configure(name, settings().withDrain(drained.contains(name)));
          // The signal would end a JVM that is starting. Its speaker notices the file by itself.
          if (host.speaker().hasWarmedUp()) {
            signal(host.speaker(), Posix.SIGHUP);
          }
        });
  }

  private SpeakerSettings settings() {
    return SpeakerSettings.standard(plan)
        .withoutServices()
        .withService("web", Service.WEB.ips(), service(""))
        .withService("sticky", PairClients.STICKY_IPS, service(", hash: client"))
        .with("failbackDamping", "false");
  }

  private String service(String hash) {
    return "address: owner, prefer: %s, failback: 0s, checks: [{tcp: %s}]%s%s"
        .formatted(
            plan.nodes(),
            Service.WEB.port(),
            balances()
                ? ", balance: {weights: " + weights.toString().replace("=", ": ") + hash + "}"
                : "",
            options.contains(Option.CONNECTIONS) ? ", connections: {drain: 5m, reset: true}" : "");
  }

  /**
   * Gives the speaker short turns, as an overloaded host does, with the same pauses in each run.
   */
  private static void starve(Speaker speaker, Duration time) {
    SplittableRandom random = new SplittableRandom(time.toMillis() + Plan.number(speaker.node()));
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() - end < 0) {
      signal(speaker, Posix.SIGSTOP);
      Patience.pause(random.nextInt(STARVED_WAIT_MILLIS_MAX));
      signal(speaker, Posix.SIGCONT);
      Patience.pause(STARVED_RUN_MILLIS);
    }
  }

  private static void signal(Speaker speaker, int signal) {
    if (!speaker.isTold()) {
      speaker.signal(signal);
    }
  }
}
