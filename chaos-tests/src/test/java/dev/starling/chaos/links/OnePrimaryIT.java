package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database on a pair, whose primary is not the host that the election would choose afresh. */
@Tag("hosts")
@Tag("long")
class OnePrimaryIT extends ServedCase {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir static Path folder;

  @Override
  protected LabSetup setup() {
    Path home = Needs.lab();
    return LabSetup.of(2, home)
        .withObserver()
        .withLauncher(launcher(home))
        .with(all -> database(all, Plan.of(2).serviceIps(), "0s").with("restartGrace", "30s"));
  }

  @Test
  void thePrimaryStaysThroughEditsAndAJointRestartWithASlowCheck() throws IOException {
    List<String> ips = lab.plan().serviceIps();
    nodes.forEach(node -> edit(node, ips, "never"));
    Files.writeString(folder.resolve("ran"), "");
    drain(owner, true);
    awaitServedBy(heir);
    drain(owner, false);
    awaitCommand(owner + " release");
    awaitCommand(heir + " claim");
    Files.writeString(folder.resolve("ran"), "");

    for (String node : List.of(heir, owner)) {
      edit(node, ips.subList(1, ips.size()), "never");
    }
    for (String node : List.of(owner, heir)) {
      edit(node, ips, "never");
    }
    awaitServedBy(heir);

    nodes.forEach(node -> speaker(node).end(Posix.SIGUSR1));
    nodes.forEach(node -> speaker(node).awaitEnd(EXIT_LIMIT));
    assertThat(commands()).doesNotContain(owner + " claim", heir + " release");
    Files.writeString(folder.resolve("ran"), "");
    startIfEnded(owner);
    awaitCommand(owner + " release");
    lab.network().client().ip("neigh flush dev " + Network.CARD + "\n");
    awaitServedBy(heir);
    Files.createFile(folder.resolve("slow"));
    startIfEnded(heir);
    awaitCommand(heir + " claim");
    awaitServedBy(heir);
    assertThat(commands()).doesNotContain(owner + " claim", heir + " release");
    nodes.forEach(node -> edit(node, ips, "0s"));
  }

  private void edit(String node, List<String> ips, String failback) {
    long before = reloads(node);
    lab.files().configure(node, database(lab.files().settings(node), ips, failback));
    speaker(node).signal(Posix.SIGHUP);
    Patience.await(
        "a reload on " + node,
        LIMIT,
        () -> reloads(node) > before,
        () -> speaker(node).log().lastLines());
  }

  private long reloads(String node) {
    return read(lab.files().log(node))
        .lines()
        .filter(line -> line.contains("configuration applied"))
        .count();
  }

  private static SpeakerSettings database(SpeakerSettings all, List<String> ips, String failback) {
    String note = "[/bin/sh, -c, 'echo $STARLING_NODE $STARLING_EVENT >>%s/ran']".formatted(folder);
    String check = "[/bin/sh, -c, 'test ! -e %s/slow || sleep 4']".formatted(folder);
    return all.withoutServices()
        .withService(
            "web",
            ips,
            "together: true, replicated: false, failback: %s, onClaim: %s, onRelease: %s, "
                    .formatted(failback, note, note)
                + "checks: [{exec: %s, timeout: 10s}]".formatted(check));
  }

  private static void awaitCommand(String line) {
    Patience.await(line, LIMIT, () -> commands().contains(line), OnePrimaryIT::commands);
  }

  private static String commands() {
    return read(folder.resolve("ran"));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives each speaker a folder for its state, as systemd does. */
  private static Path launcher(Path home) {
    String script =
        "#!/bin/sh\nSTARLING_STATE_DIR=\"$3.state\" exec '%s' \"$@\"\n"
            .formatted(home.resolve("bin/starling"));
    try {
      Path file = Files.writeString(folder.resolve("launcher"), script);
      return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
