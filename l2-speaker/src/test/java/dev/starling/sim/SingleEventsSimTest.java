package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.ShortTimers;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.script.FaultKind;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.SimulatedKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays each kind of fault by itself, and compares what clients see with the stored transcripts.
 * Those are the product's contract for ordinary events: no change may make one worse.
 */
class SingleEventsSimTest {
  private static final Path STORE = Path.of("../chaos-tests/histories/events");
  private static final List<Integer> SIZES = List.of(2, 3, 5);

  private static final Map<Integer, Long> HOST_TIMINGS = new HashMap<>();

  /** {@code -Devent=KIND} selects one kind. */
  private static final String CHOICE = System.getProperty("event", "");

  static Stream<FaultKind> kinds() {
    // Simulated datagrams have no key, a late start needs another fault, and DB stands for the
    // rest.
    Set<FaultKind> without =
        Set.of(Kind.KEYS, SimulatedKind.LATE_START, Kind.WEB, SimulatedKind.APPS);
    return Stream.<FaultKind>concat(Stream.of(Kind.values()), Stream.of(SimulatedKind.values()))
        .filter(kind -> !without.contains(kind))
        .filter(kind -> CHOICE.isEmpty() || CHOICE.equals(kind.word()));
  }

  /** Returns a duration on each side of the stall grace, and of the restart grace. */
  private static List<Long> durations(FaultKind kind) {
    return switch (kind) {
      case Kind.RESTART, Kind.CRASH -> List.of(500L, 6_000L, 20_000L);
      // Service probes take this long to convict a host.
      case SimulatedKind.CLOSED_PORTS -> List.of(2_000L, 70_000L);
      default -> List.of(500L, 2_000L, 6_000L);
    };
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("kinds")
  void eachFaultDoesWhatItsTranscriptsSay(FaultKind kind) {
    check(kind, List.of(2, 3), STORE);
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @MethodSource("kinds")
  void soItDoesOnFiveNodes(FaultKind kind) {
    check(kind, List.of(5), STORE.resolve("five-nodes"));
  }

  /** Only a host that is really out of reach may fare differently, and a primary never does. */
  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @MethodSource("kinds")
  void shortTimersChangeNothingElse(FaultKind kind) {
    Map<String, Transcript> differing =
        play(
            kind,
            List.of(2, 3),
            cluster -> {
              quicken(cluster);
              cluster.shortTimers = new ShortTimers(2_000_000, 4_000_000);
            });
    // A state of about 60 ms shows in one run and not in another, so either default run may match.
    removeAlike(differing, play(kind, List.of(2, 3), SingleEventsSimTest::quicken));
    removeAlike(differing, play(kind, List.of(2, 3), _ -> {}));

    if (Set.of(Kind.POWER, Kind.CABLE, Kind.PORT).contains(kind)) {
      assertThat(differing.keySet()).allMatch(it -> it.contains(" n1 ") && !it.endsWith("primary"));
      new TranscriptFile(STORE.resolve("short-timers/" + kind.word() + ".txt")).check(differing);
    } else {
      assertThat(differing).isEmpty();
    }
  }

  private static void removeAlike(Map<String, Transcript> runs, Map<String, Transcript> usual) {
    runs.entrySet()
        .removeIf(
            it -> it.getValue().isNoWorseThan(Objects.requireNonNull(usual.get(it.getKey()))));
  }

  /** Gives the cluster the network that short timers need. */
  private static void quicken(Cluster cluster) {
    cluster.delayMaxNanos = 400_000;
    cluster.timeline.eventsMax = 20_000_000;
  }

  private static void check(FaultKind kind, List<Integer> sizes, Path store) {
    new TranscriptFile(store.resolve(kind.word() + ".txt")).check(play(kind, sizes, _ -> {}));
  }

  private static Map<String, Transcript> play(
      FaultKind kind, List<Integer> sizes, Consumer<Cluster> setUp) {
    Map<String, Transcript> runs = new LinkedHashMap<>();
    for (int index : kind.strikesOneHost() ? List.of(0, 1) : List.of(0)) {
      String target = kind.strikesOneHost() ? " " + SimNode.nameOf(index) : "";
      for (long millis : durations(kind)) {
        String line = "%s%s for %ss".formatted(kind.word(), target, millis / 1_000.0);
        Consumer<KubernetesPlayer> steps = player -> player.play(kind, index, millis);
        for (int size : sizes) {
          playEverywhere(
              line, size, line, KubernetesPlayer.knows(kind) ? steps : null, setUp, runs);
        }
      }
    }
    return runs;
  }

  @Test
  void aRollingRestartDoesWhatItsTranscriptsSay() {
    Map<String, Transcript> runs = new LinkedHashMap<>();
    for (int size : SIZES) {
      List<String> lines = new ArrayList<>();
      names(size).forEach(node -> lines.add("restart " + node + " for 2s\nrest"));
      playEverywhere(
          "each speaker restarts",
          size,
          String.join("\n", lines),
          player -> IntStream.range(0, size).forEach(it -> player.play(Kind.RESTART, it, 2_000)),
          _ -> {},
          runs);
    }
    new TranscriptFile(STORE.resolve("rolling-restart.txt")).check(runs);
  }

  /** As when a tool restarts all speakers at once, or a rack loses its power. */
  @Test
  void aFaultOfAllHostsDoesWhatItsTranscriptsSay() {
    Map<String, Transcript> runs = new LinkedHashMap<>();
    for (Kind kind : List.of(Kind.RESTART, Kind.CRASH, Kind.POWER)) {
      for (int size : List.of(2, 3)) {
        for (List<String> order : List.of(names(size), names(size).reversed())) {
          List<String> lines = new ArrayList<>();
          order.forEach(
              node -> lines.add("%s %s for %ss".formatted(kind.word(), node, 2 + lines.size())));
          String event = "%s of all, %s returns first".formatted(kind.word(), order.getFirst());
          playEverywhere(event, size, String.join("\n", lines), null, _ -> {}, runs);
        }
      }
    }
    new TranscriptFile(STORE.resolve("all-hosts.txt")).check(runs);
  }

  @Test
  void aLostApiServerDoesWhatItsTranscriptsSay() {
    Map<String, Transcript> runs = new LinkedHashMap<>();
    for (int size : SIZES) {
      for (List<Integer> nodes : List.of(List.of(0), IntStream.range(0, size).boxed().toList())) {
        var player = new KubernetesPlayer(size, kubernetesTiming(size), _ -> {});
        player.loseApiServer(nodes, 30_000);
        String who = nodes.size() == 1 ? "n1 loses" : "all lose";
        runs.put("%s it for 30s: %s nodes".formatted(who, size), player.transcript());
      }
    }
    new TranscriptFile(STORE.resolve("api-server.txt")).check(runs);
  }

  private static void playEverywhere(
      String event,
      int size,
      String lines,
      @Nullable Consumer<KubernetesPlayer> onKubernetes,
      Consumer<Cluster> setUp,
      Map<String, Transcript> runs) {
    String name = "%s: %s nodes, ".formatted(event, size);
    runs.put(name + "plain IP", onHosts(size, "", lines, setUp));
    runs.put(name + "primary", onHosts(size, " promotes", lines, setUp));
    if (onKubernetes != null) {
      var player = new KubernetesPlayer(size, kubernetesTiming(size), setUp);
      onKubernetes.accept(player);
      runs.put(name + "Kubernetes", player.transcript());
    }
  }

  private static Transcript onHosts(
      int size, String feature, String lines, Consumer<Cluster> setUp) {
    MixedPlayer player =
        player(
            size,
            feature,
            lines,
            HOST_TIMINGS.computeIfAbsent(size, SingleEventsSimTest::hostTiming));
    setUp.accept(player.cluster);
    try {
      player.run();
    } catch (MixedPlayer.Failure e) {
      assertThat(player.judge.findings.all())
          .as(e::getMessage)
          .noneMatch(it -> it.harm().isSerious());
    }
    return player.transcript();
  }

  private static MixedPlayer player(int size, String feature, String lines, long timing) {
    String options = lines.startsWith(Kind.SHARED.word()) ? "options shared-check\n" : "";
    String text =
        "hosts %s\n%space exact\nsimulate one-service%s\n%s"
            .formatted(size, options, feature, lines);
    Set<Service> services = MixedSettings.BOTH;
    return new MixedPlayer(Script.parse("event", text), services, timing, new MixedExcuses());
  }

  /** Returns the first timing in which n1 owns the IP, and n2 is the successor. */
  private static long kubernetesTiming(int size) {
    return firstTiming(timing -> ranksInOrder(size, timing));
  }

  /** The same for hosts. There n1 must also end its first checks in time to be the first owner. */
  private static long hostTiming(int size) {
    return firstTiming(
        timing ->
            ranksInOrder(size, MixedPlayer.clusterSeed(timing))
                && Stream.of("", " promotes")
                    .map(feature -> player(size, feature, "", timing))
                    .allMatch(SingleEventsSimTest::startsWithN1));
  }

  private static boolean startsWithN1(MixedPlayer player) {
    player.run();
    return player.judge.primary() == player.hosts.getFirst();
  }

  private static long firstTiming(LongPredicate test) {
    return LongStream.iterate(0, it -> it + 1).filter(test).findFirst().orElseThrow();
  }

  private static boolean ranksInOrder(int size, long seed) {
    ServiceIp ip = new Cluster(1, seed, () -> {}).ips.getFirst();
    return Rendezvous.order(ip, names(size)).subList(0, 2).equals(names(2));
  }

  private static List<String> names(int size) {
    return IntStream.range(0, size).mapToObj(SimNode::nameOf).toList();
  }
}
