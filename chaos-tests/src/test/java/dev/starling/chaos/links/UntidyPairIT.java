package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pair on one network, whose witness is a router of its own. */
@Tag("links")
@Tag("long")
class UntidyPairIT extends ServedCase {
  private static final String ROUTER = "router";
  private static final int ROUTER_NUMBER = 249;

  @Override
  protected LabSetup setup() {
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .with(all -> all.with("witness", "[" + Plan.ipv4Of(ROUTER_NUMBER) + "]"));
  }

  @BeforeAll
  void plugRouter() {
    lab.network().attach(ROUTER, ROUTER_NUMBER);
  }

  @Test
  void theIpsLeaveAHostWithoutAddressAlsoAfterItHasServedAlone() {
    try {
      Watch lost = Watch.since(lab, loseAddresses(owner));
      awaitServedBy(heir);
      lost.takenOverWithoutGrace(owner);

      kill(heir);
      Patience.await(
          "the last host answers",
          EXIT_LIMIT,
          () ->
              lab.status(owner).filter(status -> status.answersFor(lab.plan().ipv4())).isPresent(),
          () -> Steadiness.describe(lab));
      startIfEnded(heir);
      awaitServedBy(heir);
    } finally {
      restoreAddresses(owner);
    }
  }

  @Test
  void theOwnerServesOnWhenTheStandbyShutsDownWhileTheRouterIsOff() {
    try {
      Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(ROUTER)));
      speaker(heir).end(Posix.SIGTERM);
      speaker(heir).awaitEnd(EXIT_LIMIT);
      lab.network().onSwitch(Network.cut(heir));
      Patience.pause(1_500);
      lab.network().client().ip("neigh flush all\n");
      awaitServedBy(owner);
      watch.onlyFrom(owner);
    } finally {
      lab.network().onSwitch(Network.join(ROUTER));
    }
  }

  @Test
  void theStandbyServesWhenTheRouterLeavesWithTheOwner() {
    awaitServedBy(owner);
    try {
      lab.network().onSwitch(Network.cut(ROUTER));
      lab.network().onSwitch(Network.cut(owner));
      // The client's neighbour cache still names the owner.
      awaitServedBy(heir);
      assertThat(awaitProblem(heir, "witness_replaced")).contains("weaker evidence");
    } finally {
      lab.network().onSwitch(Network.join(ROUTER));
      lab.network().onSwitch(Network.join(owner));
    }
    awaitServedBy(owner);
  }

  @Test
  void aHostWhoseFileLacksTheIpsIsNoCandidateAndBothSaySo() {
    SpeakerSettings whole = lab.files().settings(owner);
    try {
      lab.files().configure(owner, whole.withoutServices());
      awaitServedBy(heir);
      assertThat(Ledger.page(lab, heir, "/status"))
          .contains("\"" + owner + "\":\"SETTINGS_DIFFER\"");

      assertThat(awaitProblem(heir, "settings_differ"))
          .contains(owner + " lacks " + lab.plan().ipv4() + " (web)");
      assertThat(awaitProblem(owner, "settings_differ"))
          .contains("this node lacks " + lab.plan().ipv4());
      assertThat(Ledger.page(lab, heir, "/metrics"))
          .contains("starling_problems{cause=\"settings_differ\",peer=\"" + owner + "\"} 1");
    } finally {
      lab.files().configure(owner, whole);
    }
  }

  @Test
  @Tag("speed")
  void measureFailovers() {
    measure("address lost in a pair", () -> loseAddresses(owner), () -> restoreAddresses(owner));
  }
}
