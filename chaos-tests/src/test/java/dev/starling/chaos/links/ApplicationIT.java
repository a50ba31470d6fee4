package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.observe.Application;
import dev.starling.chaos.observe.RequestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Health checks and commands of a pair of real speakers, as a client and a script see them. */
@Tag("hosts")
@Tag("long")
class ApplicationIT extends ServedCase {
  private static final Duration LIMIT = Duration.ofSeconds(15);
  private static final String CHECK = "checks: [{tcp: " + Application.PORT + "}]";

  /** It logs the transition last, so a test that reads the line can rely on the other steps. */
  private static final String COMMAND =
      """
      #!/bin/sh
      cd "$(dirname "$0")"
      if [ -e hang ]; then seconds=60; else seconds=0; fi
      policy=$(chrt -p $$ | grep policy)
      echo "$(grep CapAmb /proc/$$/status) $policy socket=$NOTIFY_SOCKET." >>"$STARLING_NODE.env"
      echo "$STARLING_STATE $STARLING_REASON $STARLING_PEER $STARLING_IPS" >>"$STARLING_NODE"
      sleep $seconds
      """;

  @TempDir static Path folder;

  @Override
  protected LabSetup setup() {
    Path home = Needs.lab();
    return LabSetup.of(2, home)
        .withObserver()
        .withLauncher(launcher(home))
        .with(all -> web(all, CHECK).with("realtime", "true"));
  }

  /** Gives the speaker what systemd would, and a command must not get. */
  private static Path launcher(Path home) {
    return script(
        "launcher",
        """
        #!/bin/sh
        export STARLING_CONTROL_DIR="%1$s/control-$(stat -Lc %%i /proc/self/ns/net)"
        NOTIFY_SOCKET=%1$s/none exec setpriv --inh-caps +net_raw --ambient-caps +net_raw %2$s "$@"
        """
            .formatted(folder, home.resolve("bin/starling")));
  }

  /** It runs before the wait for a steady lab, also after a failure. */
  @AfterEach
  void restore() {
    nodes.forEach(node -> lab.application(node).restart());
    reconfigure(CHECK);
  }

  @Test
  void theIpsFollowTheApplicationAndStayWhenItIsDeadEverywhere() {
    Watch dead = Watch.since(lab, lab.application(owner).kill());
    awaitServedBy(heir);
    dead.noViewChange().takenOverWithoutGrace(owner);
    assertThat(status(owner)).contains("\"state\":\"failing\"", "connection refused");
    assertThat(Ledger.page(lab, owner, "/metrics")).containsPattern("check_passing.*web.*} 0");
    assertThat(read(lab.files().log(owner))).contains("of service web fails");

    lab.application(heir).kill();
    awaitStatus(heir, "\"state\":\"failing\"");
    awaitServedBy(owner);

    reconfigure("checks: [{tcp: " + Application.PORT + ", onFailure: exclude}]");
    nodes.forEach(node -> awaitStatus(node, "\"owner\":null"));
    Patience.pause(1_500);
    Watch excluded = Watch.start(lab);
    Patience.pause(500);
    nodes.forEach(node -> assertThat(excluded.answeredBy(node)).isEmpty());

    lab.application(heir).restart();
    awaitServedBy(heir);
  }

  @Test
  void aPreferredNodeThatRecoversWaitsForItsFailback() {
    reconfigure(CHECK + ", together: true, failback: 3s, prefer: [" + heir + "]");
    awaitServedBy(heir);
    lab.application(heir).kill();
    awaitServedBy(owner);

    Watch recovered = Watch.since(lab, lab.application(heir).restart());
    awaitServedBy(heir);
    for (String ip : lab.plan().serviceIps()) {
      assertThat(recovered.firstFrame(ip, owner).orElseThrow()).isGreaterThan(3_000);
    }
  }

  @Test
  void aMinorCheckThatFailsEverywhereHidesNoDeadApplication() {
    reconfigure(CHECK.replace("]", ", {tcp: 9, weight: 15}]"));
    nodes.forEach(node -> awaitStatus(node, "\"state\":\"failing\""));
    awaitServedBy(owner);
    lab.application(owner).kill();
    awaitServedBy(heir);
  }

  @Test
  void aCheckThatFailsAndRecoversOnBothHostsMovesNothing() throws IOException {
    Path shared = Files.createFile(folder.resolve("shared"));
    String check =
        ", {exec: [test, -e, '%s'], name: shared, weight: 15, interval: 1s}]".formatted(shared);
    reconfigure(CHECK.replace("]", check));
    nodes.forEach(node -> awaitStatus(node, "\"shared\",\"state\":\"passing\""));
    Watch outages = Watch.start(lab);
    for (int outage = 0; outage < 3; outage++) {
      Files.delete(shared);
      nodes.forEach(node -> awaitStatus(node, "\"shared\",\"state\":\"failing\""));
      Files.createFile(shared);
      nodes.forEach(node -> awaitStatus(node, "\"shared\",\"state\":\"passing\""));
    }
    outages.nothingLost().onlyFrom(owner);
  }

  /** The check over loopback still passes, so only the service probes can notice. */
  @Test
  void theIpsLeaveAnOwnerWhoseFirewallClosesThePort() {
    Namespace host = lab.network().node(owner);
    Command.run(host.command(List.of("nft", ServiceProbesIT.closed(Application.PORT))));
    try (var _ =
        new RequestClient(
            lab.network().client(),
            List.of(lab.plan().ipv4()),
            Application.PORT,
            RequestClient.NAME)) {
      assertThat(awaitProblem(owner, "service_probe_failed")).contains(":" + Application.PORT);
      awaitServedBy(heir);
    } finally {
      Command.run(host.command(List.of("nft", ServiceProbesIT.OPEN)));
    }
  }

  @Test
  void anApplicationThatRunsOnlyOnTheOwnerMovesOnceWhenItDies() {
    lab.application(heir).kill();
    reconfigure(CHECK.replace("}", ", when: owner, backoff: 1s, name: own}"));
    awaitStatus(owner, "\"own\",\"state\":\"passing\"");
    awaitStatus(heir, "\"state\":\"standby\"");
    assertThat(Ledger.page(lab, heir, "/metrics")).containsPattern("check_passing.*web.*} 1");

    lab.application(owner).kill();
    awaitStatus(heir, "\"state\":\"starting\"");
    lab.application(heir).restart();
    awaitServedBy(heir);
    Watch moved = Watch.start(lab);
    awaitStatus(owner, "\"state\":\"standby\"");
    Patience.pause(500);
    assertThat(moved.answeredBy(owner)).isEmpty();
    awaitStatus(heir, "\"state\":\"passing\"");
  }

  @Test
  void aSlowCheckThatAReloadAddsMovesNothing() {
    Watch added = Watch.start(lab);
    reconfigure(CHECK.replace("]", ", {exec: [sleep, '1'], onFailure: exclude}]"));
    nodes.forEach(node -> awaitStatus(node, "\"exec sleep\",\"state\":\"passing\""));
    added.nothingLost().onlyFrom(owner);
  }

  @Test
  void commandsFollowEachTransitionAndDelayNone() throws IOException {
    Path command = script("command", COMMAND);
    reconfigure(
        "%s, together: true, promotes: false, onClaim: [%s], onRelease: [%s], commandTimeout: 4s"
            .formatted(CHECK, command, command));
    awaitCommand(owner, "MASTER start ");
    awaitCommand(heir, "BACKUP start " + owner);

    Path hang = Files.createFile(folder.resolve("hang"));
    Watch dead = Watch.since(lab, lab.application(owner).kill());
    awaitServedBy(heir);
    dead.takenOverWithoutGrace(owner);
    awaitCommand(owner, "FAULT unhealthy " + heir);
    awaitCommand(heir, "MASTER moved " + owner);
    Files.delete(hang);
    lab.application(owner).restart();
    awaitServedBy(owner);
    awaitCommand(owner, "MASTER moved " + heir);
    awaitCommand(heir, "BACKUP moved " + owner);
    assertThat(status(heir)).contains("killed after 4000 ms");
    assertThat(read(folder.resolve(heir))).hasLineCount(3);

    cutTheStandby();
    pauseTheOwner();

    speaker(owner).end(Posix.SIGTERM);
    speaker(owner).awaitEnd(EXIT_LIMIT);
    assertThat(lastCommand(owner)).startsWith("STOP stop");
    awaitServedBy(heir);
    nodes.forEach(ApplicationIT::assertNoCommandInheritedPrivileges);
  }

  @Test
  void onlyRootAndTheLogSeeWhatACheckACommandOrAFaultyFileSays() {
    String fails = "[sh, -c, 'echo %s; exit 1']";
    reconfigure(
        "checks: [{exec: %s}, {http: 'http://127.0.0.1:9/s3cr-path'}], onStateChange: %s"
            .formatted(fails.formatted("s3cr-check"), fails.formatted("s3cr-command")));
    nodes.forEach(node -> awaitStatus(node, "\"error\":\"exit code 1\""));
    reconfigure("checks: [{tcp: s3cr-edit}]");
    nodes.forEach(node -> awaitStatus(node, "the file has a fault here"));

    for (String path : List.of("/status", "/api/cluster", "/api/why?q=web", "/metrics")) {
      assertThat(Ledger.page(lab, owner, path)).contains("exec sh").doesNotContain("s3cr");
    }
    List<String> status = List.of(folder.resolve("launcher").toString(), "status");
    String[] texts = {"s3cr-check", "s3cr-command", "s3cr-edit"};
    assertThat(Command.run(lab.network().node(owner).command(status))).contains(texts);
    assertThat(read(lab.files().log(owner))).contains(texts);
  }

  private static void assertNoCommandInheritedPrivileges(String node) {
    assertThat(read(folder.resolve(node + ".env")).lines())
        .isNotEmpty()
        .allSatisfy(
            line ->
                assertThat(line).contains("CapAmb:\t0000000000000000", "SCHED_OTHER", "socket=."));
  }

  /** The owner of a pair lets go for a moment when its peer fails, and again at the merge. */
  private void cutTheStandby() {
    String before = read(folder.resolve(owner));
    lab.network().onSwitch(Network.cut(heir));
    Patience.pause(1_500);
    lab.network().heal();
    Steadiness.await(lab);
    assertThat(read(folder.resolve(owner))).isEqualTo(before);
  }

  /** The heir promotes itself meanwhile, so the owner must run its own command again. */
  private void pauseTheOwner() {
    long before = read(folder.resolve(owner)).lines().count();
    speaker(owner).signal(Posix.SIGSTOP);
    awaitCommand(heir, "MASTER failover " + owner);
    Patience.pause(1_500);
    speaker(owner).signal(Posix.SIGCONT);
    Steadiness.await(lab);
    await("the owner's command", () -> lastCommand(owner), "MASTER");
    await("the heir's command", () -> lastCommand(heir), "BACKUP");
    assertThat(read(folder.resolve(owner)).lines().count()).isGreaterThan(before);
  }

  private static SpeakerSettings web(SpeakerSettings all, String more) {
    String settings = "interfaces: [" + Network.CARD + "], " + more;
    return all.withoutServices().withService("web", Plan.of(2).serviceIps(), settings);
  }

  private void reconfigure(String more) {
    for (String node : nodes) {
      lab.files().configure(node, web(lab.files().settings(node), more));
      if (!speaker(node).isTold()) {
        speaker(node).signal(Posix.SIGHUP);
      }
    }
  }

  private String status(String node) {
    return Ledger.page(lab, node, "/status");
  }

  private void awaitStatus(String node, String text) {
    await("the status of " + node, () -> status(node), text);
  }

  private void awaitCommand(String node, String words) {
    String line = words + " " + String.join(" ", lab.plan().serviceIps());
    await("the last command of " + node, () -> lastCommand(node), line);
  }

  private static void await(String what, Supplier<String> actual, String text) {
    Patience.await(what + " to have " + text, LIMIT, () -> actual.get().contains(text), actual);
  }

  private static String lastCommand(String node) {
    List<String> lines = read(folder.resolve(node)).lines().toList();
    return lines.isEmpty() ? "" : lines.getLast();
  }

  private static String read(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path script(String name, String text) {
    try {
      Path file = Files.writeString(folder.resolve(name), text);
      return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
