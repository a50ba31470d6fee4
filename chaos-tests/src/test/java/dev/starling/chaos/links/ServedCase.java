package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.Deadlines;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import tools.jackson.databind.ObjectMapper;

/** A lab whose nodes serve TCP, with checks of what a client and an operator see. */
abstract class ServedCase extends ChaosCase {

  private static final Duration LIMIT = Duration.ofSeconds(15);

  private final List<TcpServer> servers = new ArrayList<>();

  @BeforeAll
  final void startServers() {
    nodes.forEach(node -> servers.add(TcpServer.naming(lab.network().node(node), node)));
  }

  @AfterAll
  final void stopServers() throws IOException {
    servers.forEach(TcpServer::close);
  }

  /** Waits until {@code node} serves a new TCP connection to each service IP. */
  final void awaitServedBy(String node) {
    awaitServedBy(node, lab.plan().serviceIps());
  }

  final void awaitServedBy(String node, List<String> ips) {
    for (String ip : ips) {
      long since = System.nanoTime();
      try (RequestClient client = new RequestClient(lab.network().client(), ip)) {
        Patience.await(
            "a TCP request to " + ip + " that " + node + " serves",
            LIMIT,
            () ->
                client.since(since).stream()
                    .flatMap(probe -> probe.answer().stream())
                    .anyMatch(answer -> answer.node().equals(node)),
            () -> Steadiness.describe(lab));
      }
    }
  }

  /** Waits until the status of {@code node} has a problem of this cause, and returns its text. */
  final String awaitProblem(String node, String cause) {
    Patience.await(
        node + " reports " + cause,
        // A port that refused the probes at the speaker's start is probed again after 40 s.
        LIMIT.plusSeconds(60),
        () -> problem(node, cause).isPresent(),
        () -> Ledger.page(lab, node, "/status"));
    return problem(node, cause).orElseThrow();
  }

  final Optional<String> problem(String node, String cause) {
    return new ObjectMapper()
        .readTree(Ledger.page(lab, node, "/status"))
        .path("problems")
        .valueStream()
        .filter(each -> each.path("cause").asString().equals(cause))
        .map(each -> each.path("message").asString())
        .findFirst();
  }

  /** Removes the addresses of the service card, as the end of a lease does. */
  final long loseAddresses(String node) {
    long nanos = System.nanoTime();
    lab.network().node(node).ip("address flush dev " + Network.CARD + " scope global\n");
    return nanos;
  }

  final void restoreAddresses(String node) {
    lab.network().address(node, Plan.number(node));
  }

  /** Repeats a fault of the owner, and prints the time to the next owner's first announcement. */
  final void measure(String name, LongSupplier fault, Runnable repair) {
    List<Double> millis = new ArrayList<>();
    var random = new SplittableRandom(1);
    for (int run = 0; run < 20; run++) {
      // The fault must fall anywhere between two probes.
      Patience.pause(random.nextInt(250));
      Watch watch = Watch.since(lab, fault.getAsLong());
      awaitServedBy(heir);
      millis.add(watch.firstFrame(lab.plan().ipv4(), owner).orElseThrow());
      repair.run();
      Steadiness.await(lab);
    }
    Distribution all = Distribution.of(millis);
    System.out.printf(
        Locale.ROOT,
        "%s: median %.0f ms, longest %.0f ms%n",
        name,
        all.median(),
        Collections.max(millis));
    assertThat(all.median()).isLessThan(Deadlines.WITHOUT_GRACE_MILLIS);
  }
}
