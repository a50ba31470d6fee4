package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.measure.KernelCounts;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.NodeStatus;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Small clusters, clusters that shrink to one, and cold starts: each test with a lab of its own.
 */
@Tag("hosts")
@Tag("long")
class ClusterSizeChaosIT {
  /** So many JVMs that start on two processors hear one another late. */
  private static final int CROWD = 9;

  private static final int LOOKS = 60;
  private static final int LOOK_MILLIS = 100;

  /** Half of what the kernel lets a socket have by default (net.core.wmem_max, doubled). */
  private static final long QUEUED_BYTES_MAX = 212_992;

  @Test
  void theSurvivorOfTwoTakesOverFromAnOwnerThatIsCutOffOrDeafWhenItsWitnessAnswers() {
    try (Lab lab = joined(LabSetup.of(2, Needs.lab()).withObserver())) {
      String owner = lab.plan().firstOwner();
      takeOverAndHeal(lab, lab.network().onSwitch(Network.cut(owner)));
      takeOverAndHeal(lab, lab.network().rule(Network.deafen(owner)));
    }
  }

  @Test
  void theSurvivorOfTwoTakesOverWhereThereIsNoWitnessToAsk() {
    oneOfTwoTakesOver(settings -> settings.without("witness"));
  }

  @Test
  void speakersMayTalkOverIpv6() {
    oneOfTwoTakesOver(SpeakerSettings::overIpv6);
  }

  private static void oneOfTwoTakesOver(UnaryOperator<SpeakerSettings> change) {
    try (Lab lab = joined(LabSetup.of(2, Needs.lab()).withObserver().with(change))) {
      takeOverAndHeal(lab, lab.network().onSwitch(Network.cut(lab.plan().firstOwner())));
    }
  }

  private static void takeOverAndHeal(Lab lab, long faultNanos) {
    String owner = lab.plan().firstOwner();
    String other = lab.plan().nextOwner();
    Watch watch = Watch.since(lab, faultNanos);
    Steadiness.await(lab, Expected.of(List.of(other)));
    watch.oneOwner().takenOverWithoutGrace(owner).clientEndsAt(other);

    Watch healed = Watch.since(lab, lab.network().heal());
    Steadiness.await(lab);
    healed.briefOverlap().clientEndsAt(owner);
  }

  @Test
  void theSurvivorOfTwoIsSilentWithoutItsWitnessOrAClient() {
    try (Lab lab = joined(withWitness(2, "10.77.0.77"))) {
      String owner = lab.plan().firstOwner();
      String other = lab.plan().nextOwner();

      // The observer still asks, but from addresses that answer no probe.
      lab.network().onSwitch(Network.cut("client"));
      Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
      awaitState(lab, other, "ISOLATED");
      Patience.pause(3_000);
      assertThat(watch.claims()).isEmpty();

      lab.network().heal();
      lab.network().onSwitch(Network.join("client"));
      Steadiness.await(lab);
      watch.oneOwner().clientEndsAt(owner);
    }
  }

  @Test
  void aSplitOfTwoAndTwoIsServedOnBothSides() {
    try (Lab lab = joined(LabSetup.of(4, Needs.lab()).withObserver())) {
      String owner = lab.plan().firstOwner();
      String heir = lab.plan().nextOwner();
      List<String> here = new ArrayList<>(lab.plan().nodes());
      List<String> there = List.of(owner, Plan.order(here, lab.plan().ipv4()).getLast());
      here.removeAll(there);

      Watch split = Watch.since(lab, lab.network().rule(Network.island(there)));
      Steadiness.await(lab, Expected.of(here));
      Steadiness.await(lab, Expected.of(there).withoutClient());
      split.oneOwner().takenOverWithoutGrace(owner).clientEndsAt(heir);

      Watch healed = Watch.since(lab, lab.network().heal());
      Steadiness.await(lab);
      healed.briefOverlap().clientEndsAt(owner);
    }
  }

  /** Neither half is a majority, and while they are apart each gets a key that the other lacks. */
  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void twoHalvesFindEachOtherThoughEachGotAnotherKeyMeanwhile(int nodes) {
    try (Lab lab = joined(LabSetup.of(nodes, Needs.lab()).withObserver())) {
      Keys keys = new Keys(lab);
      String owner = lab.plan().firstOwner();
      String heir = lab.plan().nextOwner();
      List<String> order = Plan.order(lab.plan().nodes(), lab.plan().ipv4());
      List<String> there = nodes == 2 ? List.of(owner) : List.of(owner, order.getLast());
      List<String> here = order.stream().filter(node -> !there.contains(node)).toList();
      String last = SpeakerFiles.newKey();

      Watch split = Watch.since(lab, lab.network().rule(Network.island(there)));
      keys.give(there, SpeakerFiles.newKey());
      keys.give(here, last);
      Steadiness.await(lab, Expected.of(here));
      split.oneOwner().clientEndsAt(heir);

      Watch healed = Watch.since(lab, lab.network().heal());
      Steadiness.await(lab);
      keys.give(there, last);
      keys.awaitOne();
      healed.briefOverlap().clientEndsAt(owner);
    }
  }

  @Test
  void fiveMayDieOneByOneAndTheLastOneServes() {
    try (Lab lab = joined(LabSetup.of(5, Needs.lab()).withObserver())) {
      List<String> left = new ArrayList<>(lab.plan().nodes());
      Watch watch = Watch.start(lab);
      while (left.size() > 1) {
        String owner = Plan.order(left, lab.plan().ipv4()).getFirst();
        lab.network().onSwitch(Network.cut(owner));
        lab.speaker(owner).end(Posix.SIGKILL);
        left.remove(owner);
        Steadiness.await(lab, Expected.of(left));
      }
      watch.oneOwner().clientEndsAt(left.getFirst());
    }
  }

  /** The kernel keeps what is sent to them, and charges it to the socket: see Healing. */
  @Test
  void fifteenOthersWithoutPowerHoldUpNothing() {
    try (Lab lab = new Lab(LabSetup.of(20, Needs.lab()).withObserver())) {
      List<String> live = lab.plan().nodes().subList(0, 5);
      lab.plan().nodes().stream()
          .filter(node -> !live.contains(node))
          .forEach(node -> lab.network().onSwitch(Network.cut(node)));
      lab.startSpeakersInWaves(live);
      Steadiness.await(lab, Expected.of(live));

      long most = 0;
      for (int look = 0; look < LOOKS; look++) {
        for (String node : live) {
          most = Math.max(most, KernelCounts.udpBytesQueued(lab.speaker(node).processId()));
        }
        Patience.pause(LOOK_MILLIS);
      }
      System.out.println("figures: most bytes queued for fifteen that are off: " + most);
      assertThat(most).isBetween(1L, QUEUED_BYTES_MAX);

      List<String> order = Plan.order(live, lab.plan().ipv4());
      Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(order.getFirst())));
      Steadiness.await(lab, Expected.of(order.subList(1, order.size())));
      watch.oneOwner().takenOverWithoutGrace(order.getFirst());
    }
  }

  @Test
  @Tag("alone")
  void aCrowdMayStartAtOnce() {
    try (Lab lab = new Lab(LabSetup.of(CROWD, Needs.lab()).withObserver())) {
      Watch watch = Watch.start(lab);
      lab.startSpeakers();
      lab.awaitJoined();
      Steadiness.await(lab);

      watch.briefOverlap().clientEndsAt(lab.plan().firstOwner());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7})
  void theyMayStartInEveryOrder(long seed) {
    startInOrderOf(5, seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 8, 9, 10})
  @Tag("alone")
  void aCrowdMayStartInEveryOrder(long seed) {
    startInOrderOf(CROWD, seed);
  }

  private static void startInOrderOf(int nodes, long seed) {
    try (Lab lab = new Lab(LabSetup.of(nodes, Needs.lab()).withObserver())) {
      Random random = new Random(seed);
      List<String> order = new ArrayList<>(lab.plan().nodes());
      Collections.shuffle(order, random);
      Watch watch = Watch.start(lab);
      for (String node : order) {
        lab.startSpeaker(node);
        Patience.pause(random.nextInt(800));
      }
      Steadiness.await(lab);

      (nodes < CROWD ? watch.oneOwner() : watch.briefOverlap())
          .clientEndsAt(lab.plan().firstOwner());
    }
  }

  private static LabSetup withWitness(int nodes, String witness) {
    return LabSetup.of(nodes, Needs.lab())
        .withObserver()
        .with(settings -> settings.with("witness", "[\"" + witness + "\"]"));
  }

  private static Lab joined(LabSetup setup) {
    Lab lab = new Lab(setup);
    try {
      lab.startSpeakers();
      lab.awaitJoined();
      Steadiness.await(lab);
      return lab;
    } catch (RuntimeException e) {
      lab.close();
      throw e;
    }
  }

  private static void awaitState(Lab lab, String node, String state) {
    Patience.await(
        node + " to be " + state,
        Duration.ofSeconds(10),
        () -> Optional.of(state).equals(lab.status(node).map(NodeStatus::state)),
        () -> Steadiness.describe(lab));
  }
}
