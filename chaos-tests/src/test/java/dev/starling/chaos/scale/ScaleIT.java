package dev.starling.chaos.scale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Deadlines;
import dev.starling.chaos.Keys;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.Millis;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many speakers, and a thousand service IPs: the bounds are three times the goals. */
@Tag("scale")
@Tag("speed")
@Tag("long")
class ScaleIT {
  private static final double ANSWER_RATIO = 3 * 3;
  private static final double ALL_ANNOUNCED_MILLIS = 3 * 150;

  /** A link lets 250 frames out at once and 800 in 100 ms; a quarter more for queues. */
  private static final int PEAK_PER_SECOND = 10 * (250 + 800) * 5 / 4;

  /** Twenty; nine on two cores, where more starve one another as they start. */
  @Test
  void manySpeakersFailOverLikeFive() {
    int many = Runtime.getRuntime().availableProcessors() > 2 ? 20 : 9;
    try (Crowd crowd = new Crowd(LabSetup.of(many, Needs.lab()), Duration.ofSeconds(60))) {
      Quiet quiet = Quiet.watch(crowd.lab(), 5);
      Millis millis = crowd.powerOff();

      assertThat(quiet.suspicions()).as("%s", quiet).isZero();
      assertThat(millis.firstFrame())
          .as("%s", millis)
          .isNotNull()
          .isLessThan(Deadlines.WITHOUT_GRACE_MILLIS);
    }
  }

  @Test
  void anAnswerTakesHardlyLongerThanTheKernels() {
    Answers answers = Answers.measure(LabSetup.of(3, Needs.lab()), 100);

    assertThat(answers.arp().count()).isEqualTo(100);
    assertThat(answers.ndp().count()).isEqualTo(100);
    assertThat(answers.arpRatio()).as("%s", answers.lines()).isLessThan(ANSWER_RATIO);
    assertThat(answers.ndpRatio()).as("%s", answers.lines()).isLessThan(ANSWER_RATIO);
  }

  /**
   * All to one node. The median of three power cuts: the first time much of it runs for the first
   * time, on two processors.
   */
  @Test
  void aThousandServiceIpsMoveAtOnce() {
    LabSetup five = LabSetup.of(5, Needs.lab());
    try (ManyIps many = new ManyIps(five, plan -> Ips.ofBothOwners(plan, 1_000))) {
      List<Burst> cuts = List.of(many.powerOff(), many.powerOff(), many.powerOff());
      allMoveInTime(cuts);
      Burst drain = many.drain();
      allMoveInTime(List.of(drain));
      // Frames that were held up after the pacer reach the capture together, which may spoil one.
      assertThat(Stream.concat(cuts.stream(), Stream.of(drain)))
          .filteredOn(each -> each.peak() >= PEAK_PER_SECOND)
          .as("bursts above the pace")
          .hasSizeLessThanOrEqualTo(1);
    }
  }

  @Test
  void aThousandServiceIpsMoveDuringARotation() {
    LabSetup five = LabSetup.of(5, Needs.lab());
    try (ManyIps many = new ManyIps(five, plan -> Ips.ofBothOwners(plan, 1_000))) {
      new Keys(many.lab())
          .rotateAround(
              () -> allMoveInTime(List.of(many.powerOff(), many.powerOff(), many.powerOff())));
    }
  }

  /** With the default settings, each claim waits until the kernel has all addresses. */
  @Test
  void aThousandIpsThatTheSpeakerAddsAllMove() {
    LabSetup five = LabSetup.of(5, Needs.lab());
    try (ManyIps many = new ManyIps(five, plan -> Ips.ofBothOwners(plan, 1_000), "")) {
      List<Burst> cuts = List.of(many.powerOff(), many.powerOff(), many.powerOff());
      System.out.println("figures: " + cuts);
      assertThat(cuts).extracting(Burst::moved).containsOnly(1_000);
    }
  }

  @Test
  void aThousandBalancedIpsMoveAtOnce() {
    LabSetup three = LabSetup.of(3, Needs.lab());
    try (ManyIps many =
        new ManyIps(three, plan -> Ips.ofBothOwners(plan, 1_000), ", balance: true")) {
      allMoveInTime(List.of(many.powerOff(), many.powerOff(), many.powerOff()));
    }
  }

  private static void allMoveInTime(List<Burst> bursts) {
    assertThat(bursts).allSatisfy(each -> assertThat(each.moved()).isEqualTo(1_000));
    System.out.println("figures: " + bursts);
    double median = Distribution.of(bursts.stream().map(Burst::spread).toList()).median();
    assertThat(median).as("%s", bursts).isLessThan(ALL_ANNOUNCED_MILLIS);
  }
}
