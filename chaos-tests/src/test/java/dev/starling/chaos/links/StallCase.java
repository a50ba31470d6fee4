package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.starling.chaos.Deadlines;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.LogEvent;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.StreamClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Speakers that stand still while their hosts serve on. They manage addresses and run commands. */
abstract class StallCase extends ServedCase {
  static final Duration LIMIT = Duration.ofSeconds(15);
  private static final int CONNECTIONS = 10;

  @TempDir static Path folder;

  static LabSetup speakers(int count) {
    String command =
        "[sh, -c, 'echo $STARLING_STATE >>%s/$STARLING_NODE.commands']".formatted(folder);
    String more =
        "address: owner, together: true, promotes: false, onClaim: %1$s, onRelease: %1$s"
            .formatted(command);
    return LabSetup.of(count, Needs.lab())
        .withObserver()
        .with(all -> all.withoutServices().withService("web", Plan.of(count).serviceIps(), more));
  }

  /** The monitors end with the lab, like every process in its namespaces. */
  @BeforeAll
  final void leaveTheAddressesToTheSpeakers() throws IOException {
    for (String node : nodes) {
      new ProcessBuilder(
              lab.network().node(node).command(List.of("ip", "-o", "monitor", "address")))
          .redirectOutput(addresses(node))
          .start();
      lab.network().node(node).ip("address flush dev lo scope global\n");
    }
    awaitServedBy(owner);
    Steadiness.await(lab);
  }

  @Test
  void aStalledOwnersHostServesOldAndNewClients() {
    Watch watch = assertHarmless(List.of(owner), 2_000);

    assertThat(events(watch, "stall-began")).isNotEmpty();
    assertThat(events(watch, "stall-ended"))
        .anySatisfy(
            event -> assertThat(event.fields().path("millis").asLong()).isGreaterThan(1_500L));
  }

  /** Together with the owner, these are the coordinator and the standby. */
  @Test
  void aStallOfAnyOtherSpeakerChangesNothing() {
    others(owner).forEach(node -> assertHarmless(List.of(node), 1_500));
  }

  @Test
  void aStallOfAllSpeakersAtOnceChangesNothing() {
    assertHarmless(nodes, 2_000);
  }

  @Test
  void theNextOwnerServesAfterTheGrace() {
    Watch watch = Watch.since(lab, speaker(owner).signal(Posix.SIGSTOP));
    awaitServedBy(heir);

    watch.oneOwner().takenOver(owner);
    for (String ip : lab.plan().serviceIps()) {
      // The silence counts from the last heartbeat.
      assertThat(watch.firstFrame(ip, owner).orElseThrow())
          .isGreaterThan(Deadlines.STALL_GRACE_MILLIS - 200);
    }
  }

  @Test
  void aPowerCutDuringAStallDoesNotWaitForTheGrace() {
    Watch stall = Watch.since(lab, speaker(owner).signal(Posix.SIGSTOP));
    Patience.await(
        "a peer notices the stall",
        LIMIT,
        () -> events(stall, "stall-began").findAny().isPresent(),
        () -> Steadiness.describe(lab));

    Watch cut = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    kill(owner);
    awaitServedBy(heir);

    cut.oneOwner();
    stall.takenOverWithoutGrace(owner);
  }

  @Test
  void aFirewallReloadOrAPauseOfTheSwitchChangesNothing() {
    Duration time = Duration.ofMillis(500);
    assertHarmless(() -> lab.network().reloadFirewall(heir, time));
    assertHarmless(() -> lab.network().reloadFirewall(owner, time));
    assertHarmless(() -> lab.network().pauseSwitch(time));
  }

  @Test
  void aShortLossOfTheOwnersOwnAddressChangesNothing() {
    awaitCommands();
    List<String> commands = nodes.stream().map(StallCase::commands).toList();
    Watch watch = Watch.start(lab);
    String script = "ip address del $0 dev eth0; sleep 0.5; ip address add $0 dev eth0";
    Command.run(
        lab.network()
            .node(owner)
            .command(List.of("sh", "-ec", script, Plan.ipv4Of(owner) + "/16")));
    Steadiness.await(lab);
    assertThat(nodes.stream().map(StallCase::commands)).isEqualTo(commands);
    watch.noViewChange().onlyFrom(owner);
  }

  /** Stops some speakers for a while; no client, command or address may show it. */
  final Watch assertHarmless(List<String> stalled, long millis) {
    return assertHarmless(() -> stall(stalled, millis));
  }

  private Watch assertHarmless(Runnable fault) {
    awaitCommands();
    List<String> commands = nodes.stream().map(StallCase::commands).toList();
    List<List<String>> changes = nodes.stream().map(this::addressChanges).toList();
    Watch watch = Watch.start(lab);
    try (StreamClient ipv4 = lab.openConnections(lab.plan().ipv4(), CONNECTIONS);
        StreamClient ipv6 = lab.openConnections(lab.plan().ipv6(), CONNECTIONS)) {
      fault.run();
      Steadiness.await(lab);
      assertThat(ipv4.broken() + ipv6.broken()).as("broken connections").isZero();
    }
    assertThat(nodes.stream().map(StallCase::commands)).as("commands").isEqualTo(commands);
    assertThat(nodes.stream().map(this::addressChanges)).as("addresses").isEqualTo(changes);
    return watch.noViewChange().onlyFrom(owner);
  }

  /**
   * Halfway, the client forgets its neighbours. Its kernel repeats a question only after a second,
   * so the first one must be answered. That takes a speaker that runs.
   */
  private void stall(List<String> stalled, long millis) {
    stalled.forEach(node -> speaker(node).signal(Posix.SIGSTOP));
    Patience.pause(millis / 2);
    if (!stalled.containsAll(nodes)) {
      lab.network().client().ip("neigh flush dev " + Network.CARD + "\n");
    }
    long since = System.nanoTime();
    try (RequestClient ipv4 = new RequestClient(lab.network().client(), lab.plan().ipv4());
        RequestClient ipv6 = new RequestClient(lab.network().client(), lab.plan().ipv6())) {
      Patience.pause(millis / 2);
      for (RequestClient client : List.of(ipv4, ipv6)) {
        assertThat(client.since(since).stream().flatMap(probe -> probe.answer().stream()))
            .as("who serves new connections while %s stand still", stalled)
            .extracting(Probe.Answer::node)
            .containsOnly(owner);
      }
    } finally {
      stalled.forEach(node -> speaker(node).signal(Posix.SIGCONT));
    }
  }

  private void awaitCommands() {
    Patience.await(
        "the commands of the last move",
        LIMIT,
        () ->
            nodes.stream()
                .allMatch(
                    node -> commands(node).endsWith(node.equals(owner) ? "MASTER\n" : "BACKUP\n")),
        () -> nodes.stream().map(StallCase::commands).toList().toString());
  }

  private Stream<LogEvent> events(Watch watch, String name) {
    return others(owner).stream()
        .flatMap(node -> watch.events(node).stream())
        .filter(event -> event.name().equals(name))
        .filter(event -> event.fields().path("node").asString().equals(owner));
  }

  /** The owner renews its addresses, which the kernel reports like an addition. */
  private List<String> addressChanges(String node) {
    return contentOf(addresses(node))
        .lines()
        .filter(line -> !node.equals(owner) || line.startsWith("Deleted"))
        .toList();
  }

  private static File addresses(String node) {
    return folder.resolve(node + ".addresses").toFile();
  }

  static File commandFile(String node) {
    return folder.resolve(node + ".commands").toFile();
  }

  private static String commands(String node) {
    return commandFile(node).exists() ? contentOf(commandFile(node)) : "";
  }
}
