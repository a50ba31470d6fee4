package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The IPMI recipe of the fencing guide, with the real agent and a simulated controller. */
@Tag("hosts")
@Tag("long")
class FencingGuideIT extends ChaosCase {
  private static final int CONTROLLER = 199;
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final Duration DEFAULT_FENCE_TIMEOUT = Duration.ofSeconds(20);

  /**
   * The controller accepts a request at once, and the test decides when the power goes. Like some
   * real ones, it refuses to switch off a host that is off.
   */
  private static final String CONTROLLER_FILES =
      """
      cat >chassis <<END
      #!/bin/sh
      cd $PWD
      if [ "\\$1" = get ]; then [ -e off ] && echo power:0 || echo power:1; exit; fi
      [ ! -e off ] && touch asked
      END
      chmod +x chassis
      cat >lan.conf <<END
      name "bmc"
      set_working_mc 0x20
      startlan 1
      addr $1 623
      priv_limit admin
      guid 0123456789abcdef0123456789abcdef
      endlan
      chassis_control "$PWD/chassis"
      user 2 true "starling" "your-password" operator 10 md5
      END
      cat >bmc.emu <<END
      mc_setbmc 0x20
      mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
      mc_enable 0x20
      END
      """;

  @TempDir static Path folder;

  private Command controller;

  @Override
  protected LabSetup setup() {
    Needs.install("bin/setup", "--fencing");
    return LabSetup.of(2, Needs.lab()).withObserver().with(FencingGuideIT::database);
  }

  @BeforeAll
  void followTheGuide() throws IOException {
    String address = Plan.ipv4Of(CONTROLLER);
    String recipe =
        Guide.block("fencing.md", "IPMI")
            .replace("/etc/starling", folder.toString())
            .replace("$STARLING_PEER-bmc", address);
    String script = "cd " + folder + "\n" + CONTROLLER_FILES + recipe;
    Command.run(List.of("sh", "-ec", script, "sh", address));
    String simulator = "cd " + folder + " && exec ipmi_sim -n -p -c lan.conf -f bmc.emu -s .";
    controller =
        Command.arm(
            lab.network().attach("bmc", CONTROLLER).command(List.of("sh", "-c", simulator)));
  }

  @AfterAll
  void stopTheController() {
    controller.close();
  }

  @BeforeEach
  void switchThePrimaryOn() throws IOException {
    Files.deleteIfExists(folder.resolve("off"));
    Files.deleteIfExists(folder.resolve("asked"));
    Files.deleteIfExists(folder.resolve(heir + "-promoted"));
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(byHand("status")).contains("Status: ON"));
  }

  @Test
  void theStandbyIsPromotedOnlyWhenThePowerIsGone() throws IOException {
    var _ = lab.network().onSwitch(Network.cut(owner));
    awaitFile("asked");
    Patience.pause(4_000);
    assertThat(folder.resolve(heir + "-promoted")).doesNotExist();

    kill(owner);
    Files.createFile(folder.resolve("off"));

    awaitFile(heir + "-promoted");
  }

  @Test
  void aPrimaryThatIsOffAlreadyCountsAsFenced() throws IOException {
    Files.createFile(folder.resolve("off"));
    var _ = cutPower(owner);

    awaitFile(heir + "-promoted");
    assertThat(byHand("off")).contains("Success: Already OFF");
  }

  @Test
  void theAgentGivesUpWithItsReasonBeforeTheSpeakerWouldKillIt() {
    long began = System.nanoTime();

    assertThatThrownBy(() -> byHand("off")).hasMessageContaining("Timed out waiting to power OFF");

    assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(DEFAULT_FENCE_TIMEOUT);
  }

  private String byHand(String action) {
    var words = List.of("env", "STARLING_PEER=" + owner, folder + "/fence", action);
    return Command.run(lab.network().node(heir).command(words));
  }

  private void awaitFile(String name) {
    Patience.await(
        "the file " + name,
        LIMIT,
        () -> Files.exists(folder.resolve(name)),
        () -> speaker(heir).log().lastLines());
  }

  private static SpeakerSettings database(SpeakerSettings all) {
    String service =
        """
        prefer: [%s], failback: 0s, replicated: false, onRelease: [/bin/true], \
        onClaim: [/bin/sh, -c, 'touch %s/$STARLING_NODE-promoted']\
        """
            .formatted(Plan.of(2).firstOwner(), folder);
    return all.withoutServices()
        .with("failbackDamping", "false")
        .with("fenceCommand", "[" + folder + "/fence]")
        .withService("web", Plan.of(2).serviceIps(), service);
  }
}
