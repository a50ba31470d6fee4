package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.image.ImageLauncher;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Capture;
import dev.starling.chaos.observe.WireFrame;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hundreds of Services in a real API server, and speakers of the image as plain processes: how soon
 * one answers, and what it takes.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("scale")
@Tag("kubernetes")
@Tag("speed")
class KubeScaleIT extends SpeakersCase {
  private static final int SERVICES = 500;
  private static final int MANY_SERVICES = 2_000;
  private static final int MANY_NODES = 50;
  private static final int STARTS = 5;
  private static final Duration AT_REST = Duration.ofSeconds(2);
  private static final int SCRAPE_MILLIS = 1_000;

  /** The IPs that one Service gets in turn. */
  private static final List<String> CHANGED =
      IntStream.rangeClosed(1, 20).mapToObj(number -> "10.78.200." + number).toList();

  /** So the changes take a minute, and fall anywhere between two plans of a speaker. */
  private static final int CHANGE_EVERY_MILLIS = 3_000;

  private static final Duration FILL_LIMIT = Duration.ofMinutes(3);
  private static final Duration QUIET = Duration.ofSeconds(15);
  private static final Duration LONG_QUIET = Duration.ofSeconds(61);
  private static final Duration QUIET_LIMIT = Duration.ofMinutes(5);

  /** Measured 119 to 125 MiB, and more on a busy machine, where the speaker defers collections. */
  private static final long RESIDENT_KIB = 136 * 1024;

  /** With a heap at its limit; measured 134 to 146 MiB. */
  private static final long MANY_RESIDENT_KIB = 160 * 1024;

  /** Three times what was measured, with all on two cores. */
  private static final double ANSWER_AT_REST_MILLIS = 5_500;

  private static final double ANSWER_MILLIS = 8_200;
  private static final double CHANGE_MILLIS = 1_500;

  @TempDir static Path folder;

  @Override
  LabSetup setup(LabSetup usual) throws IOException, InterruptedException {
    return usual.withLauncher(ImageLauncher.in(folder));
  }

  /** As in a Pod: to read a kubeconfig takes classes that the image's AOT cache does not have. */
  @Override
  String grantAccess() throws IOException {
    ImageLauncher.admit(folder, plane, plane.token(Installation.NAMESPACE, ACCOUNT));
    return "";
  }

  @BeforeAll
  final void fill() throws IOException {
    cluster.pool("[%s, 10.78.0.0/16]".formatted(Workload.POOL.replaceAll("[\\[\\]]", "")));
    add(0, SERVICES);
  }

  private void add(int from, int to) throws IOException {
    try (ApiProxy proxy = ApiProxy.start(plane)) {
      cluster.addServices(from, to, (service, ip) -> assign(proxy, service, List.of(ip)));
    }
    Patience.await(
        "each of " + to + " Services is known to all",
        FILL_LIMIT,
        () -> lab.plan().nodes().stream().allMatch(node -> knows(node, to - 1)),
        () -> Steadiness.describe(lab));
  }

  private boolean knows(String node, int number) {
    return lab.status(node)
        .filter(status -> !status.ownerOf(Cluster.ipOf(number)).isEmpty())
        .isPresent();
  }

  /**
   * The API server shares its cores with the speakers here. Right after a speaker's end it is busy
   * with the records of what has moved.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Order(1)
  void aSpeakerAnswersSoonAfterItsStart(boolean atRest) {
    List<Double> all = new ArrayList<>();
    for (int i = 0; i < STARTS; i++) {
      lab.speaker(owner).end(Posix.SIGTERM);
      lab.speaker(owner).awaitEnd(END_LIMIT);
      if (atRest) {
        awaitQuiet(without(owner), AT_REST);
      }
      lab.speaker(owner).startAgain();
      long started = lab.speaker(owner).startedNanos();
      String ip = lab.plan().ipv4();
      Patience.await(
          "the owner announces again",
          LIMIT,
          () -> announced(ip, started).isPresent(),
          () -> Steadiness.describe(lab));
      all.add(announced(ip, started).orElseThrow());
      Steadiness.await(lab);
    }
    Distribution found = Distribution.of(all);
    tell(
        "exec to first frame, %d Services, API server %s: %.0f ms, most %.0f",
        SERVICES, atRest ? "at rest" : "busy", found.median(), found.most());

    assertThat(found.median()).isLessThan(atRest ? ANSWER_AT_REST_MILLIS : ANSWER_MILLIS);
  }

  @Test
  @Order(2)
  void whileNothingChangesOnlyWatchesRestartAndMemoryStaysSmall() {
    // What the starts before have left to be written is written at a bounded rate.
    long began = System.nanoTime();
    long lists = total("list");
    long watches = total("watch");
    long requests = awaitQuiet(lab.plan().nodes(), LONG_QUIET);
    // A silent watch restarts after a list of one object.
    assertThat(total("list") - lists).isLessThanOrEqualTo(total("watch") - watches);
    tell("quiet after %.0f s, with %d requests of all", seconds(began), requests);
    assertThat(requests).as("those until now, if they are counted at all").isPositive();

    List<Long> resident = resident();
    tell("RSS with %d Services, KiB: %s", SERVICES, resident);
    assertThat(resident).allMatch(kib -> kib < RESIDENT_KIB);
  }

  /** Returns how many requests the speakers of {@code nodes} have made in all. */
  private long awaitQuiet(List<String> nodes, Duration quiet) {
    long[] before = {-1, 0};
    Patience.await(
        "no request but for watches, lists and pings in " + quiet.toSeconds() + " s",
        QUIET_LIMIT,
        () -> quietNanos(nodes, before) >= quiet.toNanos(),
        () -> "requests of all until now: " + before[0]);
    return before[0];
  }

  @Test
  @Order(3)
  void aChangeIsOnTheWireSoonThoughAThousandServicesChangeAllTheTime()
      throws IOException, InterruptedException {
    cluster.addNodes(MANY_NODES - lab.plan().nodes().size());
    add(SERVICES, MANY_SERVICES);
    long requestsBefore = awaitQuiet(lab.plan().nodes(), QUIET);
    tell("%d Services, %d nodes: no request in %d s", MANY_SERVICES, MANY_NODES, QUIET.toSeconds());
    List<Double> all = new ArrayList<>();
    AtomicBoolean open = new AtomicBoolean(true);
    AtomicLong changes = new AtomicLong();
    long since = System.nanoTime();
    long viewsBefore = views();
    try (ApiProxy proxy = ApiProxy.start(plane);
        Capture capture = new Capture(lab.network().client(), CHANGED)) {
      Thread noise = Thread.ofPlatform().start(() -> change(proxy, open, changes));
      for (String ip : CHANGED) {
        Patience.pause(CHANGE_EVERY_MILLIS);
        long asked = proxy.patchStatus("default", "many-1", Workload.assigned(List.of(ip)));
        Patience.await(
            ip + " is announced",
            LIMIT,
            () -> !capture.since(asked).isEmpty(),
            () -> Steadiness.describe(lab));
        all.add(Millis.between(asked, capture.since(asked).getFirst().nanos()));
      }
      open.set(false);
      noise.join();
    }
    double seconds = seconds(since);
    long requests = lab.plan().nodes().stream().mapToLong(this::requests).sum() - requestsBefore;
    tell("requests of all speakers meanwhile: %.0f a minute", requests * 60 / seconds);
    long falseAlarms = views() - viewsBefore;
    Distribution found = Distribution.of(all);
    tell(
        "%d Services, %d nodes, %.0f changes a second: change to first frame %.0f ms, most %.0f",
        MANY_SERVICES, MANY_NODES, changes.get() / seconds, found.median(), found.most());
    tell("RSS, KiB: %s; false alarms meanwhile: %d views", resident(), falseAlarms);

    assertThat(found.median()).isLessThan(CHANGE_MILLIS);
    assertThat(falseAlarms).as("views").isZero();
    assertThat(Files.readString(lab.files().log(owner))).contains("the heap was nearly full");
    assertThat(resident()).allMatch(kib -> kib < MANY_RESIDENT_KIB);
  }

  private List<Long> resident() {
    return lab.plan().nodes().stream().map(node -> lab.speaker(node).residentKib()).toList();
  }

  private long quietNanos(List<String> nodes, long[] before) {
    Patience.pause(SCRAPE_MILLIS);
    long now = nodes.stream().mapToLong(this::requests).sum();
    if (now != before[0]) {
      before[0] = now;
      before[1] = System.nanoTime();
    }
    return System.nanoTime() - before[1];
  }

  private static double seconds(long since) {
    return Millis.between(since, System.nanoTime()) / 1_000;
  }

  /** Gives each of the upper half of the Services another IP, again and again. */
  private static void change(ApiProxy proxy, AtomicBoolean open, AtomicLong changes) {
    int half = MANY_SERVICES / 2;
    for (int turn = 0; open.get() || turn < half; turn++) {
      int number = half + turn % half;
      int moved = turn / half % 2 == 0 ? number + MANY_SERVICES : number;
      assign(proxy, "many-" + number, List.of(Cluster.ipOf(moved)));
      changes.incrementAndGet();
    }
  }

  private static void assign(ApiProxy proxy, String service, List<String> ips) {
    try {
      proxy.patchStatus("default", service, Workload.assigned(ips));
    } catch (IOException e) {
      throw new LabException("cannot assign " + ips, e);
    }
  }

  /** The owner's first announcement since, in ms. */
  private Optional<Double> announced(String ip, long since) {
    return lab.capture().since(since).stream()
        .filter(frame -> frame.gratuitous() && frame.ip().equals(ip))
        .filter(frame -> frame.mac().equals(Plan.macOf(owner)))
        .map(WireFrame::nanos)
        .findFirst()
        .map(nanos -> Millis.between(since, nanos));
  }

  /** The number of the latest view that any speaker tells of. */
  private long views() {
    // With thousands of Services, a request for the status may time out.
    var latest = new AtomicLong();
    Patience.await(
        "a speaker reports its view",
        LIMIT,
        () -> {
          latest.set(
              lab.plan().nodes().stream()
                  .flatMap(node -> lab.status(node).stream())
                  .mapToLong(status -> Long.parseLong(status.epoch().split("@", 2)[0]))
                  .max()
                  .orElse(0));
          return latest.get() > 0;
        },
        () -> Steadiness.describe(lab));
    return latest.get();
  }

  private long total(String verb) {
    return lab.plan().nodes().stream()
        .mapToLong(node -> requests(node, line -> line.contains('"' + verb + '"')))
        .sum();
  }

  /** How many requests a speaker has sent other than watches, lists and pings. */
  private long requests(String node) {
    return requests(node, line -> !line.matches(".*\"(watch|list|ping)\".*"));
  }

  private long requests(String node, Predicate<String> counted) {
    return Ledger.page(lab, node, "/metrics")
        .lines()
        .filter(line -> line.startsWith("starling_kubernetes_requests_total"))
        .filter(counted)
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }
}
