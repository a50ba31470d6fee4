package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.plan;
import static dev.starling.core.Cast.setOf;
import static dev.starling.core.Cast.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A step in which nothing changes takes as long with thousands of IPs as with a few: there are
 * hundreds of those each second, and a loop that is late is taken for dead.
 */
@Tag("timed")
class SpeakerCostTest {
  private static final int FEW = 10;
  private static final int MANY = 5_000;

  /** Of batches, the fastest counts: what else the machine does makes some of them slower. */
  private static final int BATCHES = 40;

  private static final int STEPS = 50;

  /**
   * A step that looks at each IP takes hundreds of times as long for five hundred times as many.
   */
  private static final int FACTOR_MAX = 20;

  /** What a speaker has been through. */
  enum Past {
    SETTLED,
    CONFIGURED_AGAIN,
    JOINED_BY_ANOTHER,
    LEFT_BY_ANOTHER,
    WITHOUT_A_LEASE,
    WITHOUT_A_LEASE_AND_BACK,
    LINK_LOST_AND_BACK
  }

  private static void tell(Past past, int ips, Hand hand) {
    switch (past) {
      case SETTLED -> {}
      case CONFIGURED_AGAIN -> hand.changePlan(planOf(ips));
      case JOINED_BY_ANOTHER -> viewed(hand, view(2, "a", "b", "c", "d"));
      case LEFT_BY_ANOTHER -> viewed(hand, view(2, "a", "b"));
      case WITHOUT_A_LEASE -> hand.step(new Event.LeaseChanged(false));
      case WITHOUT_A_LEASE_AND_BACK -> {
        hand.step(new Event.LeaseChanged(false));
        hand.step(new Event.LeaseChanged(true));
      }
      case LINK_LOST_AND_BACK -> {
        hand.step(new Event.LinkSeen(Cast.link(ETH0, false, true)));
        hand.confirmAll();
        hand.step(new Event.LinkSeen(Cast.link(ETH0, true, true)));
        hand.confirmAll();
        hand.runMillis(3_000);
      }
    }
  }

  private static void viewed(Hand hand, View view) {
    hand.step(new Event.ViewInstalled(view));
    hand.describeAll(view);
    hand.confirmAll();
    hand.runMillis(3_000);
  }

  private static Plan planOf(int ips) {
    SortedSet<ServiceIp> all = new TreeSet<>();
    for (int i = 0; i < ips; i++) {
      all.add(ServiceIp.of("10.1." + (i >> 8) + "." + (i & 255)));
    }
    return plan(setOf("a", "b", "c", "d"), ServicePlan.alike("web", all, setOf(ETH0), null, false));
  }

  @ParameterizedTest
  @EnumSource
  void stepThatChangesNothingLooksAtNoIp(Past past) {
    long few = nanosOf(FEW, past);
    long many = nanosOf(MANY, past);
    assertThat(many).as("ns, where %d IPs take %d", FEW, few).isLessThan(FACTOR_MAX * few);
  }

  private static long nanosOf(int ips, Past past) {
    Hand hand = Hand.settled(planOf(ips), "a", "b", "c");
    tell(past, ips, hand);
    long best = Long.MAX_VALUE;
    for (int i = 0; i < BATCHES; i++) {
      long before = System.nanoTime();
      for (int j = 0; j < STEPS; j++) {
        hand.receive(member("b"), new PeerMessage.Applied(0));
      }
      best = Math.min(best, System.nanoTime() - before);
    }
    return best;
  }
}
