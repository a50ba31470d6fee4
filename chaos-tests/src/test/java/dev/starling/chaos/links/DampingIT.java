package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.LogEvent;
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

/** A pair of real speakers with the default of {@code failbackDamping}, and a loose cable. */
@Tag("hosts")
@Tag("long")
class DampingIT extends ServedCase {
  @TempDir static Path folder;

  @Override
  protected LabSetup setup() {
    Path home = Needs.lab();
    return LabSetup.of(2, home).withObserver().withLauncher(launcher(home));
  }

  /** Removes the variable with which labs turn damping off. */
  private static Path launcher(Path home) {
    String text = "#!/bin/sh\nunset STARLING_FAILBACK_DAMPING\nexec '%s' \"$@\"\n";
    try {
      Path file = folder.resolve("launcher");
      Files.writeString(file, text.replace("%s", home.resolve("bin/starling").toString()));
      return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void theSecondReturnWaitsFiveSecondsAndThePeerSaysWhy() {
    Watch first = pullAndPlugCable();
    Steadiness.await(lab);
    assertThat(first.events(owner)).extracting(LogEvent::name).doesNotContain("damping-began");

    Watch second = pullAndPlugCable();
    Patience.await(
        heir + " shows the running delay",
        Duration.ofSeconds(15),
        () ->
            Ledger.page(lab, heir, "/status").matches("(?s).*\"delayMillis\":5000,\"\\w+\":\\d.*"),
        () -> Ledger.page(lab, heir, "/status"));
    assertThat(Ledger.page(lab, owner, "/metrics")).contains("starling_failback_delay_seconds 5");
    assertThat(why(heir))
        .contains(
            owner
                + " is passed over because the node has failed 2 times, so failbackDamping delays"
                + " the failback by 5 s");

    awaitServedBy(owner);
    assertThat(second.firstFrame(lab.plan().ipv4(), heir).orElseThrow()).isGreaterThan(5_000);
    assertThat(second.events(owner))
        .extracting(LogEvent::name)
        .containsSubsequence("damping-began", "damping-ended");
  }

  /** Returns a watch from the moment at which the cable is back. */
  private Watch pullAndPlugCable() {
    Watch cut = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    awaitServedBy(heir);
    cut.takenOverWithoutGrace(owner);
    return Watch.since(lab, lab.network().onSwitch(Network.join(owner)));
  }

  private String why(String node) {
    String program = Needs.lab().resolve("bin/starling").toString();
    return Command.run(lab.network().node(node).command(List.of(program, "why", lab.plan().ipv4())))
        .replaceAll("\\s+", " ");
  }
}
