package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.Deadlines;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Three baseline speakers are replaced one by one by the current build, and back, under probes to
 * an IPv4 and an IPv6 service IP. The settings and key files are written once, before the start.
 */
@Tag("upgrade")
class RollingUpgradeIT extends ChaosCase {

  /** How long a probe or its reply may be on the way. */
  private static final long IN_FLIGHT_NANOS = 100_000_000L;

  private static final Duration TCP_LIMIT = Duration.ofSeconds(20);

  private final List<TcpServer> servers = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();
  private final long createdNanos = System.nanoTime();
  private long stepNanos;

  /** From a power cut to the first probe that the next owner answered. */
  private record Outage(String ip, long fromNanos, long toNanos) {
    boolean excuses(String probed, Probe probe) {
      long sent = probe.sentNanos();
      return ip.equals(probed) && sent - fromNanos >= -IN_FLIGHT_NANOS && sent - toNanos < 0;
    }
  }

  @Override
  protected LabSetup setup() {
    return LabSetup.of(3, Needs.lab())
        .withObserver()
        .with(all -> all.with("restartGrace", "30s"))
        .withLauncher(Build.baseline().launcher());
  }

  @AfterAll
  void stopServers() throws IOException {
    servers.forEach(TcpServer::close);
  }

  @Test
  void speakersCanBeUpgradedAndRolledBackOneByOne() throws IOException {
    nodes.forEach(node -> servers.add(TcpServer.naming(lab.network().node(node), node)));
    Build baseline = Build.baseline();
    for (String node : nodes) {
      assertRuns(node, baseline);
    }
    Watch all = Watch.start(lab);
    stepNanos = all.nanos();
    assertServesTcp(owner);

    roll(Build.current());
    roll(baseline);
    restartUnderLoad(Build.current(), baseline);

    all.briefOverlap();
    assertNoProbeLostOutsideOutages(all.nanos());
  }

  /** The next owner goes first, so the power cut moves the IPs from one build to the other. */
  private void roll(Build build) throws IOException {
    boolean upgrade = build.equals(Build.current());
    String last = others(owner, heir).getFirst();
    replace(heir, build);
    cutTheOwnersPower();
    assertProtocolWaitsFor(upgrade ? heir : last, upgrade ? List.of(owner, last) : List.of(heir));
    replace(owner, build);
    replace(last, build);
    if (upgrade) {
      for (String node : nodes) {
        assertProtocolWaitsFor(node, List.of());
      }
    }
  }

  /** Restarts each speaker as the packages do. Its IPs stay, so no request may fail. */
  private void restartUnderLoad(Build... builds) throws IOException {
    long since = System.nanoTime();
    var patient = new RequestClient.Style(20, 900, 3_000, 0);
    List<String> ips = lab.plan().serviceIps();
    try (var client = new RequestClient(lab.network().client(), ips, EchoServer.PORT, patient)) {
      for (Build build : builds) {
        for (String node : nodes) {
          replace(node, build, Posix.SIGUSR1).oneOwner().onlyFrom(owner);
        }
      }
      int ended = client.endedSince(since).size();
      assertThat(client.since(since).subList(0, ended))
          .as("requests that %s has served", owner)
          .hasSizeGreaterThan(100)
          .allMatch(each -> isAnsweredBy(owner, each));
    }
  }

  private void assertProtocolWaitsFor(String node, List<String> baselineNodes) throws IOException {
    var json = new ObjectMapper();
    JsonNode status = json.readTree(Ledger.page(lab, node, "/status"));
    assertThat(status.at("/membership/capabilities").findValues("waitingFor"))
        .flatMap(waiting -> waiting.valueStream().map(JsonNode::asString).toList())
        .containsExactlyInAnyOrderElementsOf(baselineNodes);

    JsonNode cluster = json.readTree(Ledger.page(lab, node, "/api/cluster"));
    assertThat(cluster.at("/ips/announced").asInt()).isEqualTo(lab.plan().serviceIps().size());
    assertThat(cluster.path("nodes")).allMatch(each -> each.path("reports").asBoolean());
  }

  private void replace(String node, Build build) throws IOException {
    Watch step = replace(node, build, Posix.SIGTERM);
    if (node.equals(owner)) {
      step.briefOverlap();
    } else {
      step.oneOwner().onlyFrom(owner);
    }
  }

  private Watch replace(String node, Build build, int signal) throws IOException {
    speaker(node).end(signal);
    speaker(node).awaitEnd(EXIT_LIMIT);
    speaker(node).startAgain(build.launcher());
    Watch step = finishStep(nodes);
    assertRuns(node, build);
    return step;
  }

  private void cutTheOwnersPower() {
    Watch cut = cutPower(owner);
    finishStep(others(owner)).oneOwner();
    cut.takenOverWithoutGrace(owner);
    for (String ip : lab.plan().serviceIps()) {
      Probe first =
          lab.prober().log(ip).since(cut.nanos()).stream()
              .filter(probe -> isAnsweredBy(heir, probe))
              .findFirst()
              .orElseThrow();
      assertThat(Millis.between(cut.nanos(), first.sentNanos()))
          .as("ms until %s was served again", ip)
          .isLessThan(Deadlines.WITHOUT_GRACE_MILLIS);
      outages.add(new Outage(ip, cut.nanos(), first.sentNanos()));
    }

    lab.network().heal();
    speaker(owner).startAgain();
    finishStep(nodes).briefOverlap();
  }

  /** Waits until the members agree and serve; returns all that was seen since the last step. */
  private Watch finishStep(List<String> members) {
    try {
      Steadiness.await(lab, Steadiness.Expected.of(members));
    } finally {
      // A message that one build cannot read explains more than the timeout that it causes.
      assertCleanLogs();
    }
    String serving = members.contains(owner) ? owner : heir;
    assertServesTcp(serving);
    Watch step = Watch.since(lab, stepNanos).clientEndsAt(serving);
    stepNanos = System.nanoTime();
    return step;
  }

  private void assertServesTcp(String node) {
    for (String ip : lab.plan().serviceIps()) {
      long since = System.nanoTime();
      try (RequestClient client = new RequestClient(lab.network().client(), ip)) {
        Patience.await(
            "a TCP request to " + ip + " that " + node + " serves",
            TCP_LIMIT,
            () -> client.since(since).stream().anyMatch(each -> isAnsweredBy(node, each)),
            () -> Steadiness.describe(lab));
      }
    }
  }

  private void assertCleanLogs() {
    for (String node : nodes) {
      assertThat(speaker(node).log().strangeLines()).as("errors of %s", node).isEmpty();
      assertThat(speaker(node).log().eventsSince(createdNanos))
          .as("bad messages and errors of %s", node)
          .filteredOn(
              event ->
                  event.name().equals("bad-message")
                      || event.fields().path("level").asString().equals("ERROR"))
          .isEmpty();
    }
  }

  private void assertNoProbeLostOutsideOutages(long since) {
    long until = System.nanoTime() - IN_FLIGHT_NANOS;
    for (String ip : lab.plan().serviceIps()) {
      List<Probe> probes = lab.prober().log(ip).since(since);
      List<Double> lost =
          probes.stream()
              .filter(probe -> probe.answer().isEmpty() && probe.sentNanos() - until < 0)
              .filter(probe -> outages.stream().noneMatch(outage -> outage.excuses(ip, probe)))
              .map(probe -> Millis.between(since, probe.sentNanos()))
              .toList();
      assertThat(probes).as("probes to %s", ip).isNotEmpty();
      assertThat(lost).as("probes to %s lost outside the power cuts, in ms", ip).isEmpty();
    }
  }

  /** Guards the test itself: two runs of one build would prove nothing. */
  private void assertRuns(String node, Build build) throws IOException {
    String command = Files.readString(Path.of("/proc/" + speaker(node).processId() + "/cmdline"));
    assertThat(command)
        .as("%s runs the %s build", node, build.name())
        .contains(build.lib().toRealPath().toString());
  }

  private static boolean isAnsweredBy(String node, Probe probe) {
    return probe.answer().map(Probe.Answer::node).equals(Optional.of(node));
  }
}
