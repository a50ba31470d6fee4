package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A trio with only {@code onClaim} and {@code onRelease}, and the operator's commands for it. */
@Tag("hosts")
@Tag("long")
class PromotionIT extends ServedCase {
  @TempDir static Path folder;

  @Override
  protected LabSetup setup() {
    Path home = Needs.lab();
    Path promote = script("promote", "touch %s/primary-$STARLING_NODE".formatted(folder));
    Path demote =
        script(
            "demote",
            "test ! -e %1$s/stuck && rm -f %1$s/primary-$STARLING_NODE".formatted(folder));
    String launcher =
        "STARLING_CONTROL_DIR=\"%s/control-$(stat -Lc %%i /proc/self/ns/net)\" exec %s \"$@\""
            .formatted(folder, home.resolve("bin/starling"));
    String commands =
        "replicated: false, onClaim: [%s], onRelease: [%s]".formatted(promote, demote);
    return LabSetup.of(3, home)
        .withObserver()
        .withLauncher(script("launcher", launcher))
        .with(all -> all.withoutServices().withService("web", Plan.of(3).serviceIps(), commands));
  }

  @Test
  void onlyADemotionAQuorumOrTheOperatorPromotes() throws IOException {
    awaitPrimary(owner);
    lab.network().onSwitch(Network.cut(owner));
    Patience.pause(1_500);
    lab.network().heal();
    Patience.pause(3_000);
    assertThat(primaries()).as("after a short outage").containsExactly(owner);

    Path stuck = Files.createFile(folder.resolve("stuck"));
    assertThat(starling(owner, "drain"))
        .contains("no other node was promoted", "exit code 1", "The drain is lifted")
        .endsWith("exit 3");
    awaitPrimary(owner);
    Files.delete(stuck);
    assertThat(starling(owner, "drain")).endsWith("exit 0");
    awaitPrimary(heir);
    assertThat(starling(owner, "undrain")).contains("0 IPs returned");
    assertThat(starling(owner, "promote")).contains("no node is missing").endsWith("exit 3");

    others(owner).forEach(node -> lab.network().onSwitch(Network.cut(node)));
    Patience.pause(6_000);
    assertThat(primaries()).as("without a quorum").isEmpty();
    assertThat(starling(owner, "promote")).contains("It owns 2 IPs").endsWith("exit 0");
    awaitPrimary(owner);
    awaitProblem(owner, "quorum_forced");
    lab.network().heal();
    Steadiness.await(lab);
    awaitPrimary(owner);
    assertThat(problem(owner, "quorum_forced")).isEmpty();
  }

  private void awaitPrimary(String node) {
    awaitServedBy(node);
    Patience.await(
        node + " is the one primary",
        EXIT_LIMIT,
        () -> primaries().equals(List.of(node)),
        () -> primaries().toString());
  }

  private List<String> primaries() {
    return nodes.stream().filter(node -> Files.exists(folder.resolve("primary-" + node))).toList();
  }

  private String starling(String node, String command) {
    String line = folder.resolve("launcher") + " " + command + " 2>&1; echo exit $?";
    return Command.run(lab.network().node(node).command(List.of("sh", "-c", line))).strip();
  }

  private static Path script(String name, String line) {
    try {
      Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + line + "\n");
      return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
