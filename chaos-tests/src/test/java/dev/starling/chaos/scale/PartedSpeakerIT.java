package dev.starling.chaos.scale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Watch;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A speaker without a majority asks the segment for so many IPs that its steps are slow. */
@Tag("long")
@Tag("scale")
@Tag("alone")
class PartedSpeakerIT {
  private static final int IPS = 10_000;

  @Test
  void itClaimsNothingThatTheMajorityAnswersFor() {
    LabSetup setup =
        LabSetup.of(3, Needs.lab()).withNetworkBehind().with(SpeakerSettings::onBackNetwork);
    List<String> ips = Ips.ofFirstOwner(Plan.of(3), IPS);
    try (ManyIps many = new ManyIps(setup, _ -> ips);
        Announced announced = new Announced(many.lab().network().client(), ips)) {
      Lab lab = many.lab();
      String parted = lab.plan().nextOwner();
      long cut = lab.network().onSwitch("link set " + Network.backPort(parted) + " down\n");
      // A thousand are asked for in a second.
      Patience.pause(IPS / 2);
      // Too short for an eviction, and long enough for a hundred probes.
      lab.speaker(lab.plan().firstOwner()).signal(Posix.SIGSTOP);
      Patience.pause(100);
      lab.speaker(lab.plan().firstOwner()).signal(Posix.SIGCONT);
      Patience.pause(IPS / 2 + 5_000);

      assertThat(Watch.since(lab, cut).views().get(parted)).contains(List.of(parted));
      assertThat(announced.movedSince(cut, Plan.macOf(lab.plan().firstOwner()))).isZero();
    }
  }
}
