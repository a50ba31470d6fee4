package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node loses its address. The test does what its kubelet would. */
@Tag("long")
@Tag("kubernetes")
class RenumberingIT extends SpeakersCase {
  /** The watches die with the address, which shows after their 75 s of silence. */
  private static final Duration NOTICE_LIMIT = Duration.ofMinutes(3);

  @Test
  void aSpeakerOutlastsTheLossOfItsAddressAndEndsForANewOne() throws IOException {
    String old = Plan.ipv4Of(owner);
    String fresh = Plan.ipv4Of(77);
    address("del", old);
    Steadiness.await(lab, Expected.of(without(owner)).withoutClient());
    address("add", old);
    Steadiness.await(lab);
    lab.checkAlive();

    address("del", old);
    address("add", fresh);
    cluster.podAt("speaker-" + owner, fresh);
    lab.speaker(owner).awaitEnd(NOTICE_LIMIT);
    assertThat(lab.files().log(owner)).content().contains(fresh + " in place of " + old);

    Path file = lab.files().configuration(owner);
    Files.writeString(file, Files.readString(file).replace("bind: " + old, "bind: " + fresh));
    lab.speaker(owner).startAgain();
    Steadiness.await(lab);
  }

  private void address(String verb, String address) {
    lab.network().node(owner).ip("addr %s %s/16 dev %s%n".formatted(verb, address, Network.CARD));
  }
}
