package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service with {@code onClaim} goes through a rolling upgrade from the baseline, and back. */
@Tag("long")
@Tag("upgrade")
class PrimaryUpgradeIT extends ChaosCase {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir private static Path folder;

  @Override
  protected LabSetup setup() {
    String command =
        "[/bin/sh, -c, 'echo $STARLING_NODE $STARLING_EVENT >>%s']".formatted(commandLog());
    // With failback, the lab's usual owner gets the IPs again under both builds.
    String service =
        "together: true, prefer: %s, failback: 0s, onClaim: %2$s, onRelease: %2$s"
                .formatted(List.of(Plan.of(3).firstOwner(), Plan.of(3).nextOwner()), command)
            + ", checks: [{exec: [/bin/true], when: standby}]";
    return LabSetup.of(3, Needs.lab())
        .withObserver()
        .with(all -> all.withoutServices().withService("db", Plan.of(3).serviceIps(), service))
        .with(all -> all.with("restartGrace", "30s").with("failbackDamping", "false"))
        .withLauncher(Build.baseline().launcher());
  }

  @Test
  void restartsPromoteNoStandbyAndMixedBuildsStillMoveThePrimary() throws IOException {
    awaitPrimary(owner);
    for (Build build : List.of(Build.current(), Build.baseline())) {
      replace(heir, build);
      drainTheOwnerAndReturn();
      cutTheOwnersPowerAndReturn();
      replace(owner, build);
      replace(others(owner, heir).getFirst(), build);
    }
  }

  /** Restarts a speaker as the packages do. */
  private void replace(String node, Build build) throws IOException {
    int before = commands().size();
    Watch watch = Watch.start(lab);
    speaker(node).end(Posix.SIGUSR1);
    speaker(node).awaitEnd(EXIT_LIMIT);
    speaker(node).startAgain(build.launcher());
    Steadiness.await(lab);
    watch.oneOwner().onlyFrom(owner);
    assertThat(commands().stream().skip(before))
        .as("commands while %s changes to the %s build", node, build.name())
        .allMatch(line -> line.startsWith(owner) == line.endsWith("claim"));
  }

  private void drainTheOwnerAndReturn() {
    drain(owner, true);
    awaitPrimary(heir);
    drain(owner, false);
    awaitPrimary(owner);
    Steadiness.await(lab);
  }

  private void cutTheOwnersPowerAndReturn() {
    Watch cut = cutPower(owner);
    Steadiness.await(lab, Steadiness.Expected.of(others(owner)));
    cut.oneOwner().clientEndsAt(heir);
    await().atMost(LIMIT).until(() -> commands().getLast().equals(heir + " claim"));
    lab.network().heal();
    speaker(owner).startAgain();
    Steadiness.await(lab);
    awaitPrimary(owner);
  }

  private void awaitPrimary(String node) {
    await()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertThat(primaries(commands())).containsExactly(node));
  }

  private List<String> primaries(List<String> commands) {
    return nodes.stream()
        .filter(it -> commands.lastIndexOf(it + " claim") > commands.lastIndexOf(it + " release"))
        .toList();
  }

  private static List<String> commands() throws IOException {
    return Files.readAllLines(commandLog());
  }

  private static Path commandLog() {
    return folder.resolve("commands");
  }
}
