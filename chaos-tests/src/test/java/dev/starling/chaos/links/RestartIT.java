package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Deadlines;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.SharedLab;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.kube.lab.Echo;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Question;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three hosts with {@code restartGrace}, managed addresses and commands. */
@SharedLab("three-hosts")
@Tag("hosts")
@Tag("alone")
@Tag("long")
class RestartIT extends ServedCase {
  private static final int NODES = 3;
  private static final int CONNECTIONS = 100;
  private static final Duration GRACE = Duration.ofSeconds(15);

  private static final String DROP_ICMP_ERRORS =
      """
      add table ip quiet
      add chain ip quiet out { type filter hook output priority 0; }
      add rule ip quiet out icmp type destination-unreachable drop
      """;

  @TempDir static Path folder;

  private final List<TcpServer> servers = new ArrayList<>();

  @Override
  protected LabSetup setup() {
    String service =
        "address: owner, onRelease: [/bin/sh, -c, 'echo $STARLING_REASON >>%s/$STARLING_NODE']"
            .formatted(folder);
    return LabSetup.of(NODES, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.withoutServices()
                    .withService("web", Plan.of(NODES).serviceIps(), service)
                    .with("restartGrace", GRACE.toSeconds() + "s"));
  }

  @BeforeAll
  void leaveTheAddressesToTheSpeakers() {
    for (String node : nodes) {
      lab.network().node(node).ip("address flush dev lo scope global\n");
      servers.add(TcpServer.echoing(lab.network().node(node), node, Echo.STREAM_PORT));
    }
    awaitServedBy(owner);
    Steadiness.await(lab);
  }

  @AfterAll
  void closeServers() {
    servers.forEach(TcpServer::close);
  }

  @Test
  void connectionsSurviveARestartAndACrashAndNewClientsAreServedMeanwhile() throws IOException {
    List<String> before = releases();
    Watch watch = Watch.start(lab);
    try (var streams =
        StreamClient.echoed(
            lab.network().client(), lab.plan().serviceIps(), Echo.STREAM_PORT, CONNECTIONS)) {
      for (int signal : List.of(Posix.SIGUSR1, Posix.SIGKILL)) {
        long ended = end(signal);
        lab.network().client().ip("neigh flush dev " + Network.CARD + "\n");
        awaitServedBy(owner);
        awaitEachRequestAnswered(ended);
        assertThat(addresses(heir)).isEmpty();
        startIfEnded(owner);
        Steadiness.await(lab);
      }
      assertThat(streams.broken()).as("broken connections").isZero();
    }
    assertThat(watch.claims()).allMatch(frame -> frame.mac().equals(Plan.macOf(owner)));
    assertThat(releases()).isEqualTo(before);
  }

  @Test
  void connectionsSurviveACrashThatTheHostDoesNotReport() throws IOException {
    // The new JVM must start within the stall grace.
    setStallGrace(8_000);
    var host = lab.network().node(owner);
    Command.run(host.command(List.of("nft", DROP_ICMP_ERRORS)));
    try (var streams =
        StreamClient.echoed(
            lab.network().client(), lab.plan().serviceIps(), Echo.STREAM_PORT, CONNECTIONS)) {
      end(Posix.SIGKILL);
      startIfEnded(owner);
      Steadiness.await(lab);
      assertThat(streams.broken()).as("broken connections").isZero();
    } finally {
      Command.run(host.command(List.of("nft", "delete table ip quiet")));
      setStallGrace((long) Deadlines.STALL_GRACE_MILLIS);
    }
  }

  @Test
  void aPowerCutDuringTheGraceFailsOverAtOnce() {
    end(Posix.SIGUSR1);
    awaitServedBy(owner);

    Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    awaitServedBy(heir);
    watch.takenOverWithoutGrace(owner);
  }

  @Test
  void aStopHandsOverAndReleases() throws IOException {
    Watch watch = Watch.since(lab, end(Posix.SIGTERM));

    awaitServedBy(heir);
    watch.nothingLost();
    assertThat(addresses(owner)).isEmpty();
    assertThat(releases()).last().isEqualTo("stop");
  }

  @Test
  void theIpsMoveAtTheEndOfTheGrace() {
    Watch watch = Watch.since(lab, end(Posix.SIGUSR1));

    Patience.pause(GRACE.toMillis() - 3_000);
    awaitServedBy(owner);
    awaitServedBy(heir);
    for (String ip : lab.plan().serviceIps()) {
      assertThat(watch.firstFrame(ip, owner).orElseThrow())
          .isGreaterThanOrEqualTo((double) GRACE.toMillis());
    }
    watch.nothingLost();
  }

  @Test
  void aSpeakerThatReturnsDrainedRemovesTheAddressesOfItsPredecessor() {
    end(Posix.SIGUSR1);
    lab.files().configure(owner, lab.files().settings(owner).withDrain(true));
    startIfEnded(owner);
    awaitServedBy(heir);

    Patience.await(
        "the removal",
        Duration.ofSeconds(8),
        () -> addresses(owner).isEmpty(),
        () -> addresses(owner));
    drain(owner, false);
  }

  private void setStallGrace(long millis) {
    for (String node : nodes) {
      var settings = lab.files().settings(node).without("detection");
      lab.files().configure(node, settings.with("detection", "{stallGrace: " + millis + "ms}"));
    }
    String field = "\"stallGraceMillis\":" + millis;
    Patience.await(
        "a stall grace of " + millis + " ms",
        Duration.ofSeconds(15),
        () -> nodes.stream().allMatch(node -> Ledger.page(lab, node, "/status").contains(field)),
        () -> Steadiness.describe(lab));
  }

  /** The observer never repeats a request, and some come before the hold begins. */
  private void awaitEachRequestAnswered(long sinceNanos) {
    Watch watch = Watch.since(lab, sinceNanos);
    int asked = watch.questions().size();
    Supplier<List<Question>> open =
        () ->
            watch.questions().stream()
                .limit(asked)
                .filter(each -> each.answers().isEmpty())
                .toList();
    assertThat(asked).isPositive();
    Patience.await(
        "a reply to each request",
        Duration.ofSeconds(15),
        () -> open.get().isEmpty(),
        () -> open.get().toString());
  }

  /** Ends the owner's speaker, and returns the moment before. */
  private long end(int signal) {
    long nanos = speaker(owner).end(signal);
    speaker(owner).awaitEnd(EXIT_LIMIT);
    return nanos;
  }

  private List<String> releases() throws IOException {
    Path file = folder.resolve(owner);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private String addresses(String node) {
    List<String> words = List.of("ip", "-o", "address", "show", "dev", "lo", "scope", "global");
    return Command.run(lab.network().node(node).command(words)).strip();
  }
}
