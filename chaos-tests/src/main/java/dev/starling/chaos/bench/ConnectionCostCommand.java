package dev.starling.chaos.bench;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.LogEvent;
import dev.starling.chaos.observe.Capture;
import dev.starling.chaos.observe.WireFrame;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code bin/bench --connection-cost}: throughput and failover without and with the setting. */
@CommandLine.Command(name = "bin/bench")
final class ConnectionCostCommand implements Callable<Integer> {
  /** The survivor of a pair would first probe the segment. */
  private static final int NODES = 3;

  private static final Plan PLAN = Plan.of(NODES);
  private static final int CONNECTIONS = 20;
  private static final int TURNS = 10;
  private static final Duration TURN = Duration.ofMillis(20);
  private static final Duration MOVE_LIMIT = Duration.ofSeconds(20);

  /** A short drain, so that each failover finds the successor without rules. */
  private static final String SETTING = "{drain: 1s, reset: true}";

  /** Outlasts that drain, its rules and the repeated announcements. */
  private static final int REST_MILLIS = 3_000;

  @Option(names = "--connection-cost", required = true)
  boolean selected;

  @Option(names = "--runs", defaultValue = "5", paramLabel = "N")
  private int runs;

  private final LabSetup setup =
      LabSetup.of(NODES, Path.of(System.getProperty("starling.home", "")).toAbsolutePath());

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ConnectionCostCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    if (runs < 1) {
      System.err.println("--runs is at least 1; see bin/bench --help");
      return 2;
    }
    System.out.println("| | without | with | difference |\n|---|---|---|---|");
    try {
      throughput();
      for (int count : List.of(2, 1_000)) {
        Distribution without = announcements(count, false);
        Distribution with = announcements(count, true);
        System.out.printf(
            Locale.ROOT,
            "| new view to first frame, %,d IPs, ms | %.1f (%.1f) | %.1f (%.1f) | %+.1f |%n",
            count,
            without.median(),
            without.most(),
            with.median(),
            with.most(),
            with.median() - without.median());
      }
      return 0;
    } catch (LabException | IOException e) {
      System.err.println("bin/bench: " + e.getMessage());
      return 1;
    }
  }

  /* Only the owner has the setting. Short turns give both nodes the same noise. */
  private void throughput() throws IOException {
    try (Lab lab = new Lab(setup)) {
      start(lab, List.of(PLAN.firstOwner()));
      compareUploads(lab.network(), "with GSO");
      lab.network().client().ip("link set " + Network.CARD + " gso_max_segs 1\n");
      compareUploads(lab.network(), "in single frames");
      // Kubernetes nodes and hosts with a stateful firewall track connections anyway.
      Command.run(
          lab.network().node(PLAN.nextOwner()).command(List.of("nft", "-f", "-")),
          "table ip firewall { chain input { type filter hook input priority 0;"
              + " ct state invalid drop; }; }\n");
      compareUploads(lab.network(), "in single frames, against a stateful firewall");
    }
  }

  private static void compareUploads(Network network, String kind) throws IOException {
    List<Double> without = new ArrayList<>();
    List<Double> with = new ArrayList<>();
    String other = PLAN.nextOwner();
    for (int connection = 0; connection < CONNECTIONS; connection++) {
      try (var plain = new Upload(network.client(), network.node(other), Plan.ipv4Of(other));
          var tracked =
              new Upload(network.client(), network.node(PLAN.firstOwner()), PLAN.ipv4())) {
        for (int turn = 0; turn < TURNS; turn++) {
          without.add(plain.rate(TURN));
          with.add(tracked.rate(TURN));
        }
      }
    }
    double before = Distribution.of(without).median();
    double after = Distribution.of(with).median();
    System.out.printf(
        Locale.ROOT,
        "| upload %s, Gbit/s | %.2f | %.2f | %+.1f %% |%n",
        kind,
        before,
        after,
        100 * (after / before - 1));
  }

  private Distribution announcements(int count, boolean kept) {
    List<String> ips = new ArrayList<>(PLAN.serviceIps());
    for (int i = 0; ips.size() < count; i++) {
      ips.add("10.77." + (4 + i / 256) + "." + i % 256);
    }
    String more = "interfaces: [%s], prefer: [%s]".formatted(Network.CARD, PLAN.firstOwner());
    List<Double> millis = new ArrayList<>();
    try (Lab lab = new Lab(setup.with(all -> all.withoutServices().withService("web", ips, more)));
        Capture capture = new Capture(lab.network().client(), ips)) {
      start(lab, kept ? PLAN.nodes() : List.of());
      for (int run = 0; run < runs; run++) {
        Patience.pause(REST_MILLIS);
        long since = System.nanoTime();
        lab.network().silence(PLAN.firstOwner(), () -> millis.add(delay(lab, capture, since)));
        Steadiness.await(lab);
      }
    }
    return Distribution.of(millis);
  }

  private static double delay(Lab lab, Capture capture, long since) {
    String heir = PLAN.nextOwner();
    // Polling would compete with the failover.
    Patience.pause(500);
    long view =
        first(
            "a view without the owner",
            () ->
                lab.speaker(heir).log().eventsSince(since).stream()
                    .filter(event -> event.installsViewWithout(PLAN.firstOwner()))
                    .map(LogEvent::nanos));
    long frame =
        first(
            "an announcement of " + heir,
            () ->
                capture.since(since).stream()
                    .filter(each -> each.gratuitous() && each.mac().equals(Plan.macOf(heir)))
                    .map(WireFrame::nanos));
    return (frame - view) / 1e6;
  }

  private static long first(String what, Supplier<Stream<Long>> moments) {
    Patience.await(what, MOVE_LIMIT, () -> moments.get().findAny().isPresent(), () -> "none");
    return moments.get().findFirst().orElseThrow();
  }

  private static void start(Lab lab, List<String> keeping) {
    keeping.forEach(
        node ->
            lab.files().configure(node, lab.files().settings(node).with("connections", SETTING)));
    lab.startSpeakers();
    Steadiness.await(lab);
    // Fails on a kernel that refused the table, where the setting would seem to cost nothing.
    keeping.forEach(
        node ->
            Command.run(
                lab.network()
                    .node(node)
                    .command(List.of("nft", "--terse", "list table ip starling-lab"))));
  }
}
