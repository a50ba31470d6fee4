package dev.starling.cli.drain;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.cli.Console;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.ring.ConnectionStatus.Coverage;
import dev.starling.core.step.problems.Problem;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.NodeReport.Draining;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The states that real speakers pass too quickly, from a scripted speaker. */
@Tag("timed")
class DrainProcedureTest {
  private static final String DRAINED = "starling drain; drained";

  private final StringWriter out = new StringWriter();
  private HttpServer server;
  private volatile Cluster cluster = new Cluster("", "n1", false, 0, 0);
  private volatile int ipCount = 1;
  private volatile boolean broken;
  private volatile boolean majority = true;
  private volatile List<Object> lost = List.of();

  private @Nullable Duration connectionWait;

  /** What n1 drains at each poll, by the poll's number. The move takes the first four. */
  private volatile IntFunction<@Nullable Draining> connections = _ -> null;

  private volatile @Nullable Coverage coverage = new Coverage(0, 2);
  private volatile List<Object> problems = List.of();
  private volatile List<Object> heirProblems = List.of();
  private volatile long uptimeMillis = 60_000;
  private volatile @Nullable DrainCheck check = check(0, List.of(), List.of());
  private boolean strict;
  private boolean force;

  /** The field balance of every IP; null if they are not balanced. */
  private volatile @Nullable Object balance;

  private final AtomicInteger polls = new AtomicInteger();

  /** The state of n1, and the owner of all IPs. */
  private record Cluster(String why, String owner, boolean problem, int routes, int sessionsDown) {}

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aDrainIsNotDoneWhileAnythingIsLeft() {
    assertTimeout(new Cluster("", "n1", false, 0, 0), "n1 has not begun to drain");
    assertTimeout(new Cluster(DRAINED, "n1", false, 0, 0), "n1 still announces 1 IP");
    assertTimeout(new Cluster("x; handing over", "n2", false, 0, 0), "still handing over");
    assertTimeout(new Cluster(DRAINED, "n2", false, 2, 0), "n1 still announces 2 routes");
    assertTimeout(new Cluster(DRAINED, "n2", true, 0, 0), "no node has taken over 1 IP");
  }

  @Test
  void aSpeakerThatFailsAfterTheChangeIsATimeout() {
    assertThat(run(true, false, () -> broken = true)).isEqualTo(3);
    assertThat(out.toString()).contains("answers 500", "The drain stays in force");
  }

  @Test
  void aRefusalChangesNothingAndExplainsEachLoss() {
    lost = List.of(Map.of("ip", "fd00::0", "reason", "NO_CANDIDATE"));
    assertThat(run(true, false, () -> broken = true)).isEqualTo(3);
    assertThat(broken).isFalse();
    assertThat(out.toString())
        .contains("fd00::0", "no other node may own it", "starling why", "--force");
  }

  @Test
  void aNodeWithoutAQuorumSaysSoFirst() {
    majority = false;
    cluster = new Cluster("", "", true, 0, 0);
    assertThat(run(true, false, () -> cluster = new Cluster(DRAINED, "", true, 0, 0))).isZero();
    assertThat(out.toString())
        .startsWith("n1 has no quorum, so this is only the view of its own side.")
        .contains("Nodes outside this group may announce 1 IP")
        .doesNotContain("no node announced");
  }

  @Test
  void theJsonOfAMoveAndOfARefusalKeepsItsBytes() {
    run(true, true, () -> cluster = new Cluster(DRAINED, "n2", false, 0, 0));
    assertThat(out.toString())
        .isEqualTo(
"""
{"node":"n1","action":"drain","outcome":"done","summary":"n1 is drained: 1 IP moved.",\
"moveCount":1,"moves":[{"ip":"fd00::0","service":"","from":["n1"],"to":["n2"]}],\
"lostCount":0,"lost":[],"notes":[]}
""");
    lost = List.of(Map.of("ip", "fd00::0", "reason", "NO_ROUTE"));
    run(true, true, () -> {});
    assertThat(out.toString())
        .contains(
"""
"lostCount":1,"lost":[{"ip":"fd00::0","service":"","reason":"NO_ROUTE"}],""");
  }

  @Test
  void aSessionThatIsDownIsMentioned() {
    assertThat(run(true, false, () -> cluster = new Cluster(DRAINED, "n2", false, 0, 1))).isZero();
    assertThat(out.toString()).contains("1 BGP session down", "graceful restart");
  }

  @Test
  void theMovesOfAllPagesAreCountedAndTheTextIsShort() throws IOException {
    ipCount = 1_001;
    Cluster before = cluster;
    Runnable change = () -> cluster = new Cluster(DRAINED, "n2", false, 0, 0);
    assertThat(run(true, false, change)).isZero();
    assertThat(out.toString()).contains("1001 IPs moved", "and 981 more").hasLineCount(24);
    cluster = before;
    assertThat(run(true, true, change)).isZero();
    assertThat(Json.read(out.toString().getBytes(UTF_8), DrainResult.Output.class).moves())
        .hasSize(1_001);
  }

  @Test
  void undrainNamesEveryOtherReasonOnceItsOwnIsGone() {
    cluster = new Cluster("CORDONED, " + DRAINED, "n2", false, 0, 0);
    assertThat(run(false, false, () -> {})).isEqualTo(3);
    assertThat(
            run(false, false, () -> cluster = new Cluster("CORDONED; drained", "n2", false, 0, 0)))
        .isEqualTo(4);
    assertThat(out.toString()).contains("still drained by CORDONED.", "kubectl uncordon n1");
  }

  @Test
  void theConnectionsThatRemainAreShownOnceTheyAreCounted() {
    connections = poll -> new Draining(1, poll < 6 ? null : 7L);

    assertThat(run(true, true, this::move)).isZero();
    assertThat(out.toString())
        .contains("n1 still serves 7 connections to 1 IP.", "{\"ips\":1,\"open\":7}");
  }

  @Test
  void theWaitOutlastsAMissingCountACountOfZeroAndAnOldReport() {
    connectionWait = Duration.ofMinutes(1);
    connections =
        poll -> {
          if (poll >= 4) {
            cluster = new Cluster(poll < 7 ? "" : DRAINED, "n2", false, 0, 0);
          }
          return poll < 8 || poll > 11 ? null : new Draining(1, poll < 10 ? null : 0L);
        };

    assertThat(run(true, false, this::move)).isZero();
    assertThat(polls).hasValue(13);
    assertThat(out.toString()).contains("1 IP moved", "n1 has no connections left to drain.");
  }

  @Test
  void connectionsThatOutlastTheWaitAreATimeout() {
    connectionWait = Duration.ofMillis(1);
    connections = _ -> new Draining(2, 1L);

    assertThat(run(true, false, this::move)).isEqualTo(3);
    assertThat(out.toString()).contains("timed out: n1 still serves 1 connection to 2 IPs.");
  }

  @Test
  void aWaitWithoutTheSettingIsRefusedBeforeTheMove() {
    connectionWait = Duration.ofMinutes(1);
    coverage = null;

    assertThat(run(true, false, this::move)).isEqualTo(3);
    assertThat(cluster.owner).isEqualTo("n1");
    assertThat(out.toString()).contains("n1 reports no service with connections.drain");
  }

  @Test
  void aDrainOntoANodeThatCannotServeIsRefusedOrWithForceAWarning() {
    lost = List.of(Map.of("ip", "fd00::0", "service", "web", "reason", "CANNOT_SERVE"));
    assertThat(run(true, false, this::move)).isEqualTo(3);
    assertThat(cluster.owner).isEqualTo("n1");
    assertThat(out.toString()).contains("without a node that can serve", "starling status");

    force = true;
    assertThat(run(true, false, this::move)).isZero();
    assertThat(out.toString()).contains("Warning: the next owner");
  }

  @Test
  void aWaitIsRefusedIfAPeerCannotForward() {
    connectionWait = Duration.ofMinutes(1);
    problems =
        List.of(
            Map.of(
                "cause",
                "connections_peer_unable",
                "message",
                "n2 is old",
                "remedy",
                "upgrade it"));

    assertThat(run(true, false, this::move)).isEqualTo(3);
    assertThat(cluster.owner).isEqualTo("n1");
    assertThat(out.toString()).contains("n2 is old. Remedy: upgrade it.");
  }

  @Test
  void theResultNamesWhatTheDrainHasBroken() {
    connectionWait = Duration.ofMinutes(1);
    coverage = new Coverage(1, 2);
    check = check(4, List.of(), List.of());
    Runnable change =
        () -> {
          move();
          coverage = new Coverage(0, 5);
        };

    assertThat(run(true, false, change)).isZero();
    assertThat(out.toString())
        .contains("has broken 3 open connections", "to 1 IP without connections.drain")
        .doesNotContain("no connections left");
  }

  @Test
  void aSettingThatIsRemovedMeanwhileIsNoCleanEnd() {
    connectionWait = Duration.ofMinutes(1);
    run(
        true,
        false,
        () -> {
          move();
          coverage = null;
        });

    assertThat(out.toString()).contains("may have broken connections");
  }

  @Test
  void strictRefusesEachRiskBeforeTheMoveAndIsOtherwiseAWarning() {
    var lost = new Problem("connections_path_failed", "n2", "no packet returns", "repair it");
    var lacking = new Problem("connections_drain_differs", "n2", "n2 lacks mail", "add it");
    assertRisk(() -> check = check(0, List.of(), List.of(lost)), "returns. Remedy: repair it.");
    assertRisk(() -> check = check(0, List.of(untested("n2")), List.of()), "not tested: it is old");
    assertRisk(() -> check = null, "n1 has not tested its forwarding paths");
    assertRisk(() -> check = check(3, List.of(), List.of()), "3 open connections go to IPs of n1");
    assertRisk(() -> problems = List.of(lacking), "n1 reports: n2 lacks mail");
    assertRisk(
        () -> heirProblems = List.of(new Problem("connections_no_dup", "", "no dup", "load it")),
        "n2 reports: no dup");
    assertRisk(
        () -> {
          coverage = new Coverage(1, 2);
          check = check(null, List.of(), List.of());
        },
        "Uncounted connections");
  }

  @Test
  void aNodeThatOwnsNothingIsDrainedOnceItsShareHasMoved() {
    prepareShare();
    assertThat(run(true, false, this::move)).isEqualTo(3);
    assertThat(out.toString()).contains("n1 still has a share of 1 balanced IP");

    prepareShare();
    assertThat(run(true, false, this::moveShare)).isZero();
    assertThat(out.toString())
        .contains("Its share of 1 balanced IP has moved", "n1 has no connections left");
  }

  @Test
  void theWaitAndStrictCoverTheConnectionsOfAShare() {
    prepareShare();
    check = check(0, List.of(untested("n2")), List.of());
    assertThat(run(true, false, this::moveShare)).isEqualTo(3);
    assertThat(out.toString()).contains("Refused", "The path from n1 to n2 on eth0 is not tested");

    prepareShare();
    strict = false;
    problems = List.of(new Problem("connections_no_segment", "n2", "n2 is far", "move it"));
    assertThat(run(true, false, this::moveShare)).isEqualTo(3);
    assertThat(out.toString())
        .contains("--wait-connections cannot keep the connections: n2 is far");
  }

  @Test
  void undrainWaitsUntilTheNodeOffersToServe() {
    assertThat(undrainTo(leftOut("NOT_OFFERED"))).isEqualTo(3);
    assertThat(out.toString()).contains("n1 does not yet offer to serve 1 balanced IP");
    assertThat(undrainTo(leftOut("UNHEALTHY"))).isZero();
    assertThat(out.toString()).contains("n1 gets no flows of 1 balanced IP");
    assertThat(undrainTo(sharedBy("n1"))).isZero();
    assertThat(out.toString()).contains("back in service", "It has a share of 1 balanced IP.");
  }

  private int undrainTo(Object shares) {
    polls.set(0);
    moveShare();
    return run(
        false,
        false,
        () -> {
          cluster = new Cluster("", "n2", false, 0, 0);
          balance = shares;
        });
  }

  private void prepareShare() {
    prepareWait(true);
    cluster = new Cluster("", "n2", false, 0, 0);
    balance = sharedBy("n1");
  }

  private void moveShare() {
    move();
    balance = sharedBy("n2");
  }

  private static Object sharedBy(String node) {
    return Map.of("groups", List.of(Map.of("shares", List.of(Map.of("node", node)))));
  }

  private static Object leftOut(String code) {
    return Map.of("leftOut", List.of(Map.of("node", "n1", "code", code)));
  }

  private void assertRisk(Runnable risk, String words) {
    for (boolean refuses : List.of(true, false)) {
      prepareWait(refuses);
      risk.run();
      assertThat(run(true, false, this::move)).as(words).isEqualTo(refuses ? 3 : 0);
      assertThat(cluster.owner).isEqualTo(refuses ? "n1" : "n2");
      assertThat(out.toString())
          .contains(words, refuses ? "Nothing has changed" : "Warning: ")
          .doesNotContain("no connections left");
    }
  }

  @Test
  void strictAcceptsAnIdleIpWithoutDrainAnUnusedPathAndARepairedOne() {
    prepareWait(true);
    coverage = new Coverage(1, 2);
    check = check(0, List.of(untested("n3")), List.of());
    problems = List.of(new Problem("connections_output_filtered", "", "", ""));
    heirProblems = List.of(new Problem("connections_path_failed", "n1", "", ""));

    assertThat(run(true, false, this::move)).isZero();
    assertThat(out.toString()).contains("no connections left").doesNotContain("broken", "Warning");
  }

  @Test
  void strictFailsIfConnectionsBrokeOrTheCountIsInDoubt() {
    var lost = new Problem("connections_path_failed", "n2", "no packet returns", "repair it");
    assertBroken(() -> coverage = new Coverage(0, 3), "has broken 1 open connection");
    assertBroken(() -> coverage = null, "has lost its speaker or the setting");
    assertBroken(() -> uptimeMillis = 900, "The speaker of n1 was away");
    assertBroken(() -> check = check(0, List.of(), List.of(lost)), "no packet returns");
    assertBroken(() -> check = null, "not tested its forwarding paths after the wait");
    assertBroken(
        () -> heirProblems = List.of(new Problem("connections_rules_refused", "", "refused", "")),
        "n2 reports: refused");
  }

  private void assertBroken(Runnable meanwhile, String words) {
    for (boolean fails : List.of(true, false)) {
      prepareWait(fails);
      Runnable change =
          () -> {
            move();
            meanwhile.run();
          };
      assertThat(run(true, true, change)).as(words).isEqualTo(fails ? 3 : 0);
      assertThat(out.toString()).contains(words, fails ? "\"broken\"" : "\"done\"");
    }
  }

  private void prepareWait(boolean strictly) {
    strict = strictly;
    connectionWait = Duration.ofMinutes(1);
    cluster = new Cluster("", "n1", false, 0, 0);
    coverage = new Coverage(0, 2);
    check = check(0, List.of(), List.of());
    problems = List.of();
    heirProblems = List.of();
    uptimeMillis = 60_000;
    polls.set(0);
  }

  private static DrainCheck check(
      @Nullable Integer open, List<PathStatus.Path> paths, List<Problem> problems) {
    return new DrainCheck("n1", 0L, open, 1, paths, paths.size(), problems);
  }

  private static PathStatus.Path untested(String peer) {
    return new PathStatus.Path(peer, "eth0", "ipv6", PathStatus.UNTESTED, "it is old");
  }

  private void move() {
    cluster = new Cluster(DRAINED, "n2", false, 0, 0);
  }

  private void assertTimeout(Cluster after, String obstacle) {
    cluster = new Cluster("", "n1", false, 0, 0);
    assertThat(run(true, false, () -> cluster = after)).isEqualTo(3);
    assertThat(out.toString()).contains(obstacle);
  }

  private int run(boolean drain, boolean json, Runnable change) {
    out.getBuffer().setLength(0);
    var client = new SpeakerClient(List.of("127.0.0.1:" + server.getAddress().getPort()), _ -> {});
    var request =
        new DrainRequest(
            "n1", "starling drain", drain, force, Duration.ZERO, json, connectionWait, strict);
    var console = new Console(new PrintWriter(out), new PrintWriter(new StringWriter()));
    return new DrainProcedure(client, request, Duration.ZERO).run(change, console);
  }

  private void answer(HttpExchange exchange) throws IOException {
    Object body =
        switch (exchange.getRequestURI().getPath()) {
          case "/api/cluster" ->
              Map.of("node", "n1", "majority", majority, "nodes", List.of(node(), heir()));
          case "/api/drain-check" -> check == null ? Map.of() : check;
          case "/api/probe-check" -> Map.of("ageMillis", 0);
          case "/api/ips" -> ips(exchange.getRequestURI().getQuery());
          default ->
              Map.of(
                  "lostCount",
                  lost.size(),
                  "lost",
                  lost,
                  "owners",
                  List.of(Map.of("node", "n2", "after", balance == null ? 1 : 0)));
        };
    try (exchange) {
      exchange.sendResponseHeaders(broken ? 500 : 200, 0);
      exchange.getResponseBody().write(Json.bytes(body));
    }
  }

  private Object heir() {
    return Map.of(
        "name",
        "n2",
        "member",
        true,
        "report",
        Map.of("problems", heirProblems),
        "balancedIps",
        balance == null ? 0 : 1);
  }

  private Object node() {
    var bgp = Map.of("routes", cluster.routes, "sessionCount", cluster.sessionsDown);
    var report =
        Map.of(
            "state",
            cluster.why.isEmpty() ? "ACTIVE" : "DRAINING",
            "why",
            cluster.why,
            "bgp",
            bgp,
            "uptimeMillis",
            uptimeMillis,
            "problems",
            problems);
    Map<String, Object> node =
        new HashMap<>(Map.of("name", "n1", "member", true, "report", report));
    node.compute("connections", (_, _) -> connections.apply(polls.incrementAndGet()));
    node.compute("drainCoverage", (_, _) -> coverage);
    if (polls.get() == 1) {
      node.put(balance == null ? "owned" : "balancedIps", 1);
    }
    return node;
  }

  private Object ips(String query) {
    int matching = query.contains("node=n1") && !cluster.owner.equals("n1") ? 0 : ipCount;
    int offset = Integer.parseInt(query.replaceAll(".*offset=(\\d+).*", "$1"));
    List<?> page =
        IntStream.range(offset, Math.min(matching, offset + 500))
            .mapToObj(
                i ->
                    Map.of(
                        "ip",
                        "fd00::" + i,
                        "owner",
                        cluster.owner,
                        "problem",
                        cluster.problem,
                        "balance",
                        Objects.requireNonNullElse(balance, "none")))
            .toList();
    return Map.of("matching", matching, "ips", page);
  }
}
