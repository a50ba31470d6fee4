package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A database on a pair that serves two networks, each with a witness. */
@Tag("links")
@Tag("long")
class TiedPrimaryIT extends ServedCase {
  @TempDir static Path folder;

  @Override
  protected LabSetup setup() {
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .withNetworkBehind()
        .with(all -> database(all, "eth0"));
  }

  @BeforeAll
  void addWitness() {
    var _ = lab.network().attachBehind("router", 200);
  }

  /** The port carries the clients and the heartbeats. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"eth0|true", "eth0|false", "eth0, eth1|true", "eth0, eth1|false"})
  void aPrimaryWithADeadPortIsDemotedBeforeItsPeerIsPromoted(String cards, boolean keepsCarrier)
      throws IOException {
    Path ran = configure(all -> database(all, cards));

    var _ =
        keepsCarrier
            ? lab.network().rule(Network.island(List.of(owner)))
            : lab.network().onSwitch(Network.cut(owner));
    assertHandedOver(ran);
  }

  /** Without a witness on the first network, neither host can tell whose port is dead. */
  @Test
  void noStandbyIsPromotedIfOnlyTheOtherNetworkHasAWitness() throws IOException {
    addGateway("10.78.0.200");
    try {
      Path ran = configure(all -> database(all, "eth0").without("witness"));
      var _ = lab.network().rule(Network.island(List.of(owner)));
      assertThat(awaitProblem(heir, "promotion_blocked")).contains("still answers");
      assertThat(ran).isEmptyFile();
      powerOffOwner();
      awaitServedBy(heir);
    } finally {
      lab.network().node(owner).ip("link set eth1 up\n");
      removeGateway();
    }
  }

  /** The gateway is no named witness, but it shows which host still has its first port. */
  @Test
  void aGatewayBreaksTheTieIfTheWitnessIsOnTheOtherNetwork() throws IOException {
    addGateway("10.77.0.250");
    try {
      Path ran = configure(all -> database(all, "eth0").with("witness", "[10.78.0.200]"));
      var _ = lab.network().rule(Network.island(List.of(owner)));
      assertHandedOver(ran);
    } finally {
      removeGateway();
    }
  }

  @Test
  void theOtherWitnessCountsIfTheFirstHasBeenSilentForAWhile() throws IOException {
    Path ran =
        configure(all -> database(all, "eth0").with("witness", "[10.77.0.251, 10.78.0.200]"));
    Patience.pause(5_000);
    powerOffOwner();
    try {
      awaitServedBy(heir);
      Awaitility.await().until(() -> Files.readAllLines(ran).contains(heir + " claim"));
    } finally {
      lab.network().node(owner).ip("link set eth1 up\n");
    }
  }

  /** The route arrives just after the speakers' start, as from DHCP at a boot. */
  private void addGateway(String gateway) {
    restartAll();
    nodes.forEach(node -> lab.network().node(node).ip("route add default via " + gateway + "\n"));
    Patience.pause(7_000);
  }

  /** A speaker remembers a gateway that it has lost. */
  private void removeGateway() {
    lab.network().heal();
    nodes.forEach(node -> lab.network().node(node).ip("route flush exact 0.0.0.0/0\n"));
    restartAll();
  }

  private void restartAll() {
    nodes.forEach(this::kill);
    nodes.forEach(this::startIfEnded);
    Steadiness.await(lab);
  }

  private void powerOffOwner() {
    var _ = lab.network().onSwitch(Network.cut(owner));
    lab.network().node(owner).ip("link set eth1 down\n");
    speaker(owner).end(Posix.SIGKILL);
  }

  private void assertHandedOver(Path ran) throws IOException {
    awaitServedBy(heir);
    Awaitility.await().until(() -> Files.readAllLines(ran).contains(heir + " claim"));
    assertThat(Files.readAllLines(ran)).containsExactly(owner + " release", heir + " claim");
  }

  /** Returns the file of the commands that run from now on. */
  private Path configure(UnaryOperator<SpeakerSettings> change) throws IOException {
    for (String node : nodes) {
      lab.files().configure(node, change.apply(lab.files().settings(node)));
      speaker(node).signal(Posix.SIGHUP);
    }
    Patience.pause(2_000);
    awaitServedBy(owner);
    return Files.writeString(folder.resolve("ran"), "");
  }

  /** The demotion takes half a second, so that a promotion at the same time comes first. */
  private static SpeakerSettings database(SpeakerSettings all, String cards) {
    String note = "echo $STARLING_NODE $STARLING_EVENT >>" + folder.resolve("ran");
    String commands =
        "onClaim: [/bin/sh, -c, '%s'], onRelease: [/bin/sh, -c, 'sleep 0.5; %s']"
            .formatted(note, note);
    return all.withoutServices()
        .with("witness", "[10.77.0.250, 10.78.0.200]")
        .withService(
            "web",
            Plan.of(2).serviceIps(),
            "interfaces: [" + cards + "], replicated: false, failback: 0s, " + commands)
        .withService("back", List.of("10.78.0.128"), "interfaces: [eth1]");
  }
}
