package dev.starling.cli.drain;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.cli.Console;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.drain.Poller.State;
import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.ServicePrimary;
import dev.starling.status.control.MoveArgument;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * {@code move}, {@code drain} and {@code promote} against a scripted speaker. n1 is the primary of
 * db.
 */
@Tag("timed")
class PrimaryCommandsTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger undrains = new AtomicInteger();
  private final Host n1 = new Host("n1", "primary");
  private final Host n2 = new Host("n2", "standby");
  private HttpServer server;
  private volatile String owner = "n1";
  private volatile String failback = "";
  private volatile String lostReason = "";

  /** What happens before each answer to /api/cluster, once the change is made. */
  private volatile Runnable onPoll = () -> {};

  private static final class Host {
    final String name;

    /** Empty for a host whose settings lack the service. */
    volatile String role;

    volatile String unfit = "";
    volatile List<String> answering = List.of();
    volatile String exclusion = "";
    volatile boolean member = true;
    volatile boolean drained;
    volatile boolean voteOnly;
    volatile List<Problem> problems = List.of();
    volatile List<Object> failedChecks = List.of();

    Host(String name, String role) {
      this.name = name;
      this.role = role;
    }
  }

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
  void aMoveWaitsUntilOnClaimHasSucceeded() {
    assertThat(move("db", "n2", false, LONG, this::promoteSlowly)).isZero();

    assertThat(n2.role).isEqualTo("primary");
    assertThat(out.toString()).isEqualTo("n2 is the primary of db, in place of n1.\n");
    assertThat(err.toString()).isEmpty();
    assertThat(requests).hasValue(1);
  }

  @Test
  void aMoveToThePrimaryRequestsNothing() {
    assertThat(move("db", "n1", false, LONG, () -> {})).isZero();

    assertThat(out.toString()).contains("n1 is the primary of db already");
    assertThat(requests).hasValue(0);
  }

  @Test
  void unknownNamesAreRefused() {
    assertRefused("dv", "n2", true, "n1 knows no service 'dv'; similar names: db.");
    assertRefused("db", "m2", true, "the cluster has no host 'm2'; similar names: n2.");
  }

  @Test
  void swappedArgumentsGetTheRightCommand() {
    assertRefused("n2", "db", false, "starling move db n2");
  }

  @Test
  void forceDoesNotMoveToAHostThatCannotServe() {
    n2.role = "";
    assertRefused("db", "n2", true, "n2 reports no role in db");
    n2.exclusion = "NODE_NOT_LISTED";
    assertRefused("db", "n2", true, "n2 is not among the nodes of db");
    n2.drained = true;
    assertRefused("db", "n2", true, "n2 is drained");
    n2.voteOnly = true;
    assertRefused("db", "n2", true, "n2 only votes");
    n2.member = false;
    assertRefused("db", "n2", true, "n2 is not a member");
  }

  @Test
  void anUnfitOrFailingHostNeedsForce() {
    n2.failedChecks = List.of(Map.of("service", "db", "name", "tcp 5432"));
    assertRefused("db", "n2", false, "n2 fails its checks of db (tcp 5432)", "--force");
    n2.unfit = "its standby check fails";
    assertRefused("db", "n2", false, "n2 is no fit standby of db: its standby check fails.");

    assertThat(move("db", "n2", true, LONG, this::promoteSlowly)).isZero();
  }

  @Test
  void aFailingCheckOfAnotherServiceIsNoObstacle() {
    n2.failedChecks = List.of(Map.of("service", "web", "name", "tcp 80"));

    assertThat(move("db", "n2", false, LONG, this::promoteSlowly)).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"DEMOTION_FAILED", "PROMOTION_FAILED", "PROMOTION_BLOCKED"})
  void aMoveFailsWithTheCause(ProblemCode code) {
    Runnable fail = () -> n2.problems = List.of(code.of("db is stuck.", "Free it."));

    assertThat(move("db", "n2", false, LONG, fail)).isEqualTo(3);
    assertThat(out.toString())
        .isEqualTo("The move of db to n2 has failed.\nn2 reports: db is stuck. Free it.\n");
  }

  @Test
  void theBlockThatAForcedMoveLiftsDoesNotFailIt() {
    n1.role = "standby";
    n2.problems = List.of(ProblemCode.PROMOTION_BLOCKED.of("db has no fit standby.", ""));

    assertThat(move("db", "n2", true, LONG, this::promoteSlowly)).isZero();
  }

  @Test
  void theProblemOfAnotherServiceDoesNotFailAMove() {
    Runnable change =
        () -> {
          n1.problems = List.of(ProblemCode.PROMOTION_FAILED.of("onClaim of db-2 fails.", ""));
          promoteSlowly();
        };

    assertThat(move("db", "n2", false, LONG, change)).isZero();
  }

  @Test
  void theServiceOfAProblemCountsWhateverItsMessageNames() {
    Problem other = ProblemCode.PROMOTION_FAILED.of("onClaim fails on db.", "").withService("db-2");
    Problem own = ProblemCode.PROMOTION_FAILED.of("onClaim fails on db-2.", "").withService("db");
    n1.problems = List.of(other, own);

    assertThat(
            new Promotions(client().get("/api/cluster", ClusterStatus.class))
                .troubles("db", ProblemCode.PROMOTION_FAILED))
        .containsExactly(new Promotions.Trouble("n1", own));
  }

  @Test
  void aMoveThatDoesNotComeEndsAtTheTimeout() {
    assertThat(move("db", "n2", false, Duration.ZERO, () -> {})).isEqualTo(3);

    assertThat(out.toString())
        .contains("did not finish in time", "n1 is still the primary", "expires after 60 s");
  }

  @Test
  void aFailbackThatWouldUndoTheMoveIsAWarning() {
    failback = "30s";

    assertThat(move("db", "n2", false, LONG, this::promoteSlowly)).isZero();
    assertThat(err.toString()).contains("db has 'failback: 30s', so it will move back to n1");
  }

  @Test
  void aHostThatOnlyAwaitsItsFailbackKeepsTheService() {
    failback = "30s";
    n2.exclusion = "FAILBACK";

    assertThat(move("db", "n2", false, LONG, this::promoteSlowly)).isZero();
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void aDrainWaitsUntilTheSuccessorIsThePrimary() {
    assertThat(drain(false, LONG, this::promoteSlowly)).isZero();

    assertThat(n2.role).isEqualTo("primary");
  }

  @Test
  void aRepeatedDrainWaitsForThePromotionAgain() {
    for (int run = 0; run < 2; run++) {
      assertThat(drain(false, Duration.ZERO, this::handOver)).isEqualTo(3);
      assertThat(out.toString()).contains("n2 is not the primary of db yet; its role is promoting");
    }
    assertThat(undrains).hasValue(0);
  }

  @Test
  void aSuccessorOfRelease04CountsOnceItHasTheIp() {
    Runnable change =
        () -> {
          handOver();
          n2.role = "";
        };

    assertThat(drain(false, LONG, change)).isZero();
  }

  @Test
  void aFailedPromotionLiftsTheDrain() {
    assertThat(drain(false, LONG, this::failPromotion)).isEqualTo(3);

    assertThat(out.toString())
        .contains("The drain of n1 has failed", "n2 reports: onClaim of db fails.", "lifted");
    assertThat(undrains).hasValue(1);
  }

  @Test
  void aForcedDrainOutlastsAFailedPromotion() {
    assertThat(drain(true, LONG, this::failPromotion)).isEqualTo(3);

    assertThat(undrains).hasValue(0);
  }

  @Test
  void aRefusedDrainNamesTheUnfitStandby() {
    lostReason = "NO_FIT_STANDBY";
    n2.unfit = "its standby check fails";

    assertThat(drain(false, LONG, () -> {})).isEqualTo(3);
    assertThat(out.toString())
        .contains("no standby is fit", "n2 is no fit standby of db: its standby check fails.");
    assertThat(requests).hasValue(0);
  }

  @Test
  void promoteFollowsTheRoleOfTheOwner() {
    handOver();
    assertThat(rolesAfterPromote().state()).isEqualTo(State.PENDING);
    failPromotion();
    assertThat(rolesAfterPromote().state()).isEqualTo(State.FAILED);
    n2.role = "primary";
    assertThat(rolesAfterPromote().state()).isEqualTo(State.DONE);
  }

  private Poller.Progress rolesAfterPromote() {
    var now = new Promotions(client().get("/api/cluster", ClusterStatus.class));
    return PromoteCommand.roles(now, List.copyOf(AnnouncersReader.all(client(), "n2").values()));
  }

  @Test
  void promoteRefusesWhileTheOldPrimaryMayRunUnlessItIsForced() {
    assertThat(promoteCheck().refusal(true)).get().asString().contains("no node is missing");

    n1.role = "standby";
    n2.role = "undemoted";
    assertThat(promoteCheck().refusal(false)).get().asString().contains("failed on n2", "--force");
    assertThat(promoteCheck().refusal(true)).isEmpty();

    n2.role = "";
    n2.member = false;
    assertThat(promoteCheck().refusal(false)).isEmpty();
    n1.answering = List.of("n2");
    assertThat(promoteCheck().refusal(false)).get().asString().contains("n2 still answers");
    assertThat(promoteCheck().refusal(true)).isEmpty();
    assertThat(promoteCheck().awaited()).containsExactly("n2");
  }

  private PromoteCheck promoteCheck() {
    return new PromoteCheck(client().get("/api/cluster", ClusterStatus.class));
  }

  @Test
  void rejoinNeedsAnotherHostAsThePrimaryAndWaitsUntilThisOneIsFit() {
    assertThat(rejoin("dv", () -> {})).isEqualTo(3);
    assertThat(out.toString()).contains("knows no service 'dv'", "similar names: db");
    assertThat(rejoin("db", () -> {})).isEqualTo(3);
    assertThat(out.toString()).contains("n1 is the primary of db. Run the command on the standby");
    n1.role = "standby";
    n1.unfit = "it may lack writes";
    assertThat(rejoin("db", () -> {})).isEqualTo(3);
    assertThat(out.toString()).contains("db has no primary");
    assertThat(requests).hasValue(0);

    n2.role = "primary";
    assertThat(rejoin("db", () -> {})).isEqualTo(3);
    assertThat(out.toString()).contains("n1 is no fit standby of db", "it may lack writes");
    n1.failedChecks = List.of(Map.of("service", "db", "name", "ready"));
    assertThat(rejoin("db", () -> {})).isEqualTo(3);
    assertThat(out.toString()).contains("Its check ready fails");
    assertThat(rejoin("db", () -> n1.unfit = "")).isZero();
    assertThat(out.toString()).isEqualTo("n1 is a fit standby of db.\n");
  }

  private int rejoin(String service, Runnable change) {
    return new RejoinProcedure(client(), service, new Poller(Duration.ZERO, Duration.ZERO))
        .run(counted(change), console());
  }

  private void handOver() {
    owner = "n2";
    n1.role = "standby";
    n2.role = "promoting";
  }

  /** n2 has the IP at once, and its onClaim ends several polls later. */
  private void promoteSlowly() {
    handOver();
    var polls = new AtomicInteger();
    onPoll = () -> n2.role = polls.incrementAndGet() > 5 ? "primary" : "promoting";
  }

  private void failPromotion() {
    handOver();
    n2.problems = List.of(ProblemCode.PROMOTION_FAILED.of("onClaim of db fails.", "Repair it."));
  }

  private void assertRefused(String service, String host, boolean forced, String... words) {
    assertThat(move(service, host, forced, LONG, () -> {})).isEqualTo(3);
    assertThat(out.toString()).startsWith("Refused: ").contains(words);
    assertThat(requests).hasValue(0);
  }

  private int move(String service, String host, boolean forced, Duration timeout, Runnable change) {
    var poller = new Poller(timeout, Duration.ZERO);
    return new MoveProcedure(client(), new MoveArgument(service, host, forced), poller)
        .run(counted(change), console());
  }

  private int drain(boolean force, Duration timeout, Runnable change) {
    var request =
        new DrainRequest("n1", "starling drain", true, force, timeout, false, null, false);
    Runnable drain =
        () -> {
          n1.drained = true;
          change.run();
        };
    return new DrainProcedure(client(), request, Duration.ZERO)
        .run(counted(drain), undrains::incrementAndGet, console());
  }

  private Runnable counted(Runnable change) {
    return () -> {
      requests.incrementAndGet();
      change.run();
    };
  }

  private Console console() {
    out.getBuffer().setLength(0);
    return new Console(new PrintWriter(out), new PrintWriter(err));
  }

  private SpeakerClient client() {
    return new SpeakerClient(List.of("127.0.0.1:" + server.getAddress().getPort()), _ -> {});
  }

  private void answer(HttpExchange exchange) throws IOException {
    Object body =
        switch (exchange.getRequestURI().getPath()) {
          case "/api/cluster" -> cluster();
          case "/api/ips" -> ips(exchange.getRequestURI().getQuery());
          case "/api/simulate" ->
              lostReason.isEmpty()
                  ? Map.of()
                  : Map.of(
                      "lostCount",
                      1,
                      "lost",
                      List.of(Map.of("ip", "192.0.2.1", "service", "db", "reason", lostReason)));
          default -> Map.of("ageMillis", 0);
        };
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(Json.bytes(body));
    }
  }

  private Object cluster() {
    onPoll.run();
    Map<String, PrimaryStatus> parts = new LinkedHashMap<>();
    List<Object> nodes = new ArrayList<>();
    for (Host host : List.of(n1, n2)) {
      var part = new PrimaryStatus("db", host.role, 1, "n1", host.unfit, host.answering);
      Map<String, Object> report = new HashMap<>();
      report.put("state", host.drained ? "DRAINING" : "ACTIVE");
      report.put("problems", host.problems);
      report.put("checks", Map.of("failed", host.failedChecks));
      report.put(
          "settings", Map.of("failbacks", failback.isEmpty() ? Map.of() : Map.of("db", failback)));
      if (!host.role.isEmpty()) {
        parts.put(host.name, part);
        report.put("primaries", List.of(part));
      }
      nodes.add(
          Map.of(
              "name",
              host.name,
              "member",
              host.member,
              "voteOnly",
              host.voteOnly,
              "report",
              report));
    }
    var other = new ServicePrimary("db-2", null, 0, List.of());
    return Map.of(
        "node",
        "n1",
        "majority",
        true,
        "nodes",
        nodes,
        "primaries",
        List.of(ServicePrimary.join("db", parts), other));
  }

  private Object ips(String query) {
    List<Object> excluded =
        n2.exclusion.isEmpty() ? List.of() : List.of(Map.of("node", "n2", "reason", n2.exclusion));
    List<Map<String, Object>> ips = new ArrayList<>();
    if (!query.contains("node=n1") || owner.equals("n1")) {
      ips.add(Map.of("ip", "192.0.2.1", "service", "db", "owner", owner, "excluded", excluded));
    }
    if (!query.contains("node=n1")) {
      ips.add(Map.of("ip", "192.0.2.2", "service", "web", "owner", "n2"));
    }
    ips.removeIf(
        ip -> query.contains("service=") && !query.contains("service=" + ip.get("service")));
    return Map.of("matching", ips.size(), "ips", ips);
  }
}
