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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pair with many primaries, whose old primary is cut off or hangs. */
@Tag("hosts")
@Tag("long")
class FencedPrimaryIT extends ServedCase {
  private static final int SERVICES = 64;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir static Path folder;

  @Override
  protected LabSetup setup() {
    return LabSetup.of(2, Needs.lab()).withObserver().with(FencedPrimaryIT::databases);
  }

  @Test
  void allPrimariesOfAHostThatIsCutOffAreDemotedBeforeAnyIsPromoted() throws IOException {
    configure(all -> all.without("fenceCommand"));

    var _ = lab.network().onSwitch(Network.cut(owner));

    awaitCommands(heir + " claim");
    assertThat(commands().subList(0, SERVICES)).containsOnly(owner + " release");
  }

  @Test
  void aHungPrimaryIsReplacedOnlyAfterItsFenceHasSucceeded() throws IOException {
    String fence =
        "echo $STARLING_NODE fences $STARLING_PEER >>%1$s/ran; test -e %1$s/off".formatted(folder);
    configure(all -> all.with("fenceCommand", "[/bin/sh, -c, '" + fence + "']"));

    speaker(owner).signal(Posix.SIGSTOP);

    assertThat(awaitProblem(heir, "promotion_blocked")).contains("fence command");
    var _ = lab.network().onSwitch(Network.cut(owner));
    speaker(owner).end(Posix.SIGKILL);
    Patience.pause(5_000);
    assertThat(commands()).containsOnly(heir + " fences " + owner);

    Files.createFile(folder.resolve("off"));
    awaitCommands(heir + " claim");
    awaitServedBy(heir);
  }

  /** Waits until the usual owner has all services, and forgets the commands so far. */
  private void configure(UnaryOperator<SpeakerSettings> change) throws IOException {
    for (String node : nodes) {
      lab.files().configure(node, change.apply(lab.files().settings(node)));
      speaker(node).signal(Posix.SIGHUP);
    }
    awaitServedBy(owner);
    for (int count = -1; count != commands().size(); Patience.pause(2_000)) {
      count = commands().size();
    }
    Files.writeString(folder.resolve("ran"), "");
  }

  private static void awaitCommands(String line) {
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> Collections.frequency(commands(), line) == SERVICES);
  }

  private static List<String> commands() throws IOException {
    return Files.readAllLines(folder.resolve("ran"));
  }

  /** Eight at a time, these demotions would take longer than the successor waits. */
  private static SpeakerSettings databases(SpeakerSettings all) {
    String note = "echo $STARLING_NODE $STARLING_EVENT >>" + folder.resolve("ran");
    String service =
        "replicated: false, prefer: [%s], failback: 0s, onClaim: [/bin/sh, -c, '%s'], onRelease: [/bin/sh, -c, 'sleep 0.3; %2$s']"
            .formatted(Plan.of(2).firstOwner(), note);
    SpeakerSettings settings =
        all.withoutServices()
            .with("failbackDamping", "false")
            .withService("web", Plan.of(2).serviceIps(), service);
    for (int i = 1; i < SERVICES; i++) {
      settings = settings.withService("db" + i, List.of("10.77.0." + (130 + i)), service);
    }
    return settings;
  }
}
