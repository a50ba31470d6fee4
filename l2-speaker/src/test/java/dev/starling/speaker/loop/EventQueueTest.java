package dev.starling.speaker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.settings.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EventQueueTest {
  private static final MemberId PEER = MemberId.of("n2", 1);

  private final List<Throwable> broken = new ArrayList<>();
  private final EventQueue queue = new EventQueue(() -> 42, broken::add);

  @Test
  void eventsComeOutInTheOrderInWhichTheyWentIn() throws InterruptedException {
    queue.post(new Event.DrainRequested());
    queue.offer(new Event.WitnessHeard("eth0"));

    assertThat(queue.depth()).isEqualTo(2);
    assertThat(queue.poll(0)).isEqualTo(new EventQueue.Happened(new Event.DrainRequested(), 42));
    assertThat(queue.poll(0))
        .isEqualTo(new EventQueue.Happened(new Event.WitnessHeard("eth0"), 42));
    assertThat(queue.poll(0)).isNull();
  }

  @Test
  void anOutsiderWaitsOnceForEachViewAndEachChange() throws InterruptedException {
    var id = new ViewId(PEER, 1);
    var alone = new Event.OutsiderHeard(new Membership.Outsider(PEER, id, 1));
    var grown = new Event.OutsiderHeard(new Membership.Outsider(PEER, new ViewId(PEER, 2), 2));
    var view = new Event.ViewInstalled(new View(id, List.of(PEER), List.of()));

    List.of(alone, alone, grown, grown, view, grown, grown).forEach(queue::offer);

    assertThat(drain()).containsExactly(alone, grown, view, grown);
    assertThat(queue.lost()).isEmpty();
    queue.offer(grown);
    assertThat(drain()).containsExactly(grown);
  }

  @Test
  void repeatedLatenessCollapsesButAStallAndTheLastPhaseStay() throws InterruptedException {
    var late = new Event.StallChanged(new Stall(PEER, Stall.Phase.LATE, 1));
    var stalled = new Event.StallChanged(new Stall(PEER, Stall.Phase.STALLED, 2));
    var resumed = new Event.StallChanged(new Stall(PEER, Stall.Phase.RESUMED, 3));
    var other = new Event.StallChanged(new Stall(MemberId.of("n3", 1), Stall.Phase.RESUMED, 3));

    List.of(late, resumed, late, other, resumed, late, stalled, resumed, late).forEach(queue::post);

    assertThat(drain()).containsExactly(late, other, resumed, late, stalled, resumed, late);
  }

  @Test
  void noSeriesOfStallsFillsTheQueueEvenBesideAStormOfFrames() throws InterruptedException {
    for (int i = 0; i < EventQueue.CAPACITY; i++) {
      queue.offer(new Event.WitnessHeard("eth0"));
    }
    var random = new Random(1);
    List<Stall.Phase> ends =
        List.of(
            Stall.Phase.RESUMED, Stall.Phase.HOST_SILENT, Stall.Phase.EXPIRED, Stall.Phase.REVOKED);
    Event last = new Event.TimePassed();
    for (int i = 0; i < EventQueue.CAPACITY; i++) {
      queue.post(new Event.StallChanged(new Stall(PEER, Stall.Phase.LATE, i)));
      if (random.nextBoolean()) {
        queue.post(new Event.StallChanged(new Stall(PEER, Stall.Phase.STALLED, i)));
      }
      last = new Event.StallChanged(new Stall(PEER, ends.get(random.nextInt(ends.size())), i));
      queue.post(last);
    }

    assertThat(broken).isEmpty();
    // Four episodes of two reports, and four of three.
    assertThat(drain()).filteredOn(Event.StallChanged.class::isInstance).hasSize(20).endsWith(last);
  }

  @Test
  void anEpisodeStaysIfAViewFollowsItOrTheLoopHasBegunWithIt() throws InterruptedException {
    var late = new Event.StallChanged(new Stall(PEER, Stall.Phase.LATE, 1));
    var resumed = new Event.StallChanged(new Stall(PEER, Stall.Phase.RESUMED, 3));
    var view = new Event.ViewInstalled(new View(new ViewId(PEER, 1), List.of(PEER), List.of()));

    List.of(late, resumed, view, late, resumed).forEach(queue::post);
    assertThat(drain()).containsExactly(late, resumed, view, late, resumed);

    List.of(late, resumed).forEach(queue::post);
    queue.poll(0);
    List.of(late, resumed).forEach(queue::post);
    assertThat(drain()).containsExactly(resumed, late, resumed);
  }

  private List<Event> drain() throws InterruptedException {
    List<Event> events = new ArrayList<>();
    while (queue.poll(0) instanceof EventQueue.Happened next) {
      events.add(next.event());
    }
    return events;
  }

  @Test
  void whatMayBeLostLeavesHalfOfTheRoomAndIsCountedByKind() {
    for (int i = 0; i < EventQueue.CAPACITY / 2; i++) {
      assertThat(queue.offer(new Event.WitnessHeard("eth0"))).isTrue();
    }

    assertThat(queue.offer(new Event.WitnessHeard("eth0"))).isFalse();
    assertThat(queue.ask(() -> {})).isFalse();
    assertThat(queue.ask(() -> {})).isFalse();
    assertThat(queue.lost()).isEqualTo(Map.of("WitnessHeard", 1L, "Question", 2L));
    assertThat(broken).isEmpty();

    queue.post(new Event.DrainRequested());
    assertThat(broken).isEmpty();
  }

  @Test
  void ofConfigurationsTheLastOneWaitsInThePlaceOfTheFirst() throws InterruptedException {
    queue.post(Cast.planChanged(plan("n1"), Configs.clusterPolicy(), true));
    queue.post(new Event.DrainRequested());
    for (int i = 0; i < 2 * EventQueue.CAPACITY; i++) {
      queue.post(Cast.planChanged(plan("n" + i), Configs.clusterPolicy(), false));
    }

    assertThat(broken).isEmpty();
    assertThat(queue.depth()).isEqualTo(2);
    var last =
        Cast.planChanged(plan("n" + (2 * EventQueue.CAPACITY - 1)), Configs.clusterPolicy(), true);
    assertThat(queue.poll(0)).isEqualTo(new EventQueue.Happened(last, 42));
    assertThat(queue.poll(0)).isEqualTo(new EventQueue.Happened(new Event.DrainRequested(), 42));

    queue.post(Cast.planChanged(plan("n1"), Configs.clusterPolicy(), false));
    assertThat(queue.poll(0))
        .isEqualTo(
            new EventQueue.Happened(
                Cast.planChanged(plan("n1"), Configs.clusterPolicy(), false), 42));
    assertThat(queue.poll(0)).isNull();
  }

  @Test
  void aPlanKeepsItsPlacementRules() throws InterruptedException {
    var rules = new PlacementRules(new Preference(List.of("n2"), null), new TreeMap<>());
    var change =
        new Event.PlanChanged(
            plan("n1"),
            Configs.clusterPolicy(),
            /* asked= */ true,
            /* fromFile= */ true,
            rules,
            Map.of(),
            BgpPlan.NONE,
            Map.of(),
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE);

    queue.post(change);

    assertThat(queue.poll(0)).isEqualTo(new EventQueue.Happened(change, 42));
  }

  private static Plan plan(String node) {
    return new Plan(new TreeSet<>(List.of(node)), List.of());
  }

  @Test
  void anEventThatMustNotBeLostAndFindsNoRoomBreaksAnInvariant() {
    for (int i = 0; i < EventQueue.CAPACITY; i++) {
      queue.post(new Event.TimePassed());
    }
    assertThat(broken).isEmpty();

    queue.post(new Event.DrainRequested());

    assertThat(broken)
        .singleElement()
        .satisfies(e -> assertThat(e).hasMessageContaining("DrainRequested"));
  }

  @Test
  void aFrameKeepsTheTimeOfItsArrival() throws InterruptedException {
    queue.offer(new Event.WitnessHeard("eth0"), 40);

    assertThat(queue.poll(0))
        .isEqualTo(new EventQueue.Happened(new Event.WitnessHeard("eth0"), 42, 2));
  }
}
