package dev.starling.chaos;

import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts whose cards have different names, and a service that names none: the one with `bind`. */
@Tag("links")
@Tag("long")
class UnlikeCardsIT {
  private static final List<String> CARDS = List.of("eth0", "ens3", "enp1s0");

  @Test
  void theyAgreeOnOneOwner() {
    Plan plan = Plan.of(CARDS.size());
    LabSetup setup =
        LabSetup.of(CARDS.size(), Needs.lab())
            .withObserver()
            .with(
                settings ->
                    settings
                        .withoutServices()
                        .withService("web", plan.serviceIps(), "policy: available"));
    try (Lab lab = new Lab(setup)) {
      for (int i = 0; i < CARDS.size(); i++) {
        String node = plan.nodes().get(i);
        rename(lab.network().node(node), CARDS.get(i), Plan.ipv6Of(node));
      }
      lab.startSpeakers();
      lab.awaitJoined();
      Steadiness.await(lab);
      Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(plan.firstOwner())));
      List<String> others = new ArrayList<>(plan.nodes());
      others.remove(plan.firstOwner());
      Steadiness.await(lab, Steadiness.Expected.of(others));

      watch.oneOwner().takenOverWithoutGrace(plan.firstOwner()).clientEndsAt(plan.nextOwner());
    }
  }

  /** The kernel takes IPv6 addresses from a card that is down. */
  private static void rename(Namespace node, String card, String ipv6) {
    node.ip(
        """
        link set %1$s down
        link set %1$s name %2$s
        link set %2$s up
        address replace %3$s/64 dev %2$s nodad
        """
            .formatted(Network.CARD, card, ipv6));
  }
}
