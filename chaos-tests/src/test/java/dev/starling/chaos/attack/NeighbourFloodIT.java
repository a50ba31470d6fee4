package dev.starling.chaos.attack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Watch;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.Fault;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.Question;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Floods of ARP and neighbour solicitations at the answering path, three speakers. */
@Tag("security")
@Tag("alone")
@Tag("long")
class NeighbourFloodIT extends AttackCase {
  private static final int FLOOD_PER_SECOND = 50_000;
  private static final long FLOOD_MILLIS = 3_000;

  /** Honest questions that may find the bucket of answers empty, or the ring full: a share. */
  private static final double UNANSWERED_MAX = 0.05;

  /** The responder's token bucket. */
  private static final double ANSWERS_PER_SECOND = 20_000;

  private static final int ANSWER_BURST = 2_000;

  /** Of the answers that the rate limit allows, the least share that must be given. */
  private static final double ANSWERED_MIN = 0.75;

  /** On top of the share that the rate limit refuses: for an uneven flood and a sample of 600. */
  private static final double REFUSED_MARGIN = 0.1;

  /** The rate that a flood reached, and the share of honest questions that nobody answered. */
  private record Outcome(double perSecond, double unanswered) {}

  @Override
  protected LabSetup setup() {
    return speakers(3);
  }

  @Test
  void questionsForOtherAddressesDoNotReachTheSpeaker() {
    Ledger before = Ledger.of(lab, owner);
    Outcome outcome =
        flood(
            "for other addresses",
            number ->
                number % 2 == 0
                    ? question("10.77." + (1 + number / 250 % 200) + "." + (1 + number % 250))
                    : question("fd77::5:" + Integer.toHexString(number & 0xffff)));

    assertThat(outcome.unanswered()).isLessThan(UNANSWERED_MAX);
    assertThat(total(Ledger.of(lab, owner).framesSince(before)))
        .as("the kernel's filter keeps them out")
        .isLessThan(FLOOD_PER_SECOND / 10);
  }

  @Test
  void malformedQuestionsAreCountedAndNotAnswered() {
    Ledger before = Ledger.of(lab, owner);
    List<byte[]> kinds = malformed();
    Outcome outcome = flood("malformed", number -> kinds.get(number % kinds.size()));

    assertThat(outcome.unanswered()).isLessThan(UNANSWERED_MAX);
    assertThat(Ledger.of(lab, owner).framesSince(before).toString())
        .contains("bad_checksum", "hop_limit_not_255", "bad_sender_mac");
  }

  @Test
  void questionsForServiceIpsAreAnsweredUpToALimit() {
    long start = System.nanoTime();
    Ledger before = Ledger.of(lab, owner);
    List<byte[]> asked = lab.plan().serviceIps().stream().map(this::question).toList();
    Outcome outcome = flood("for service IPs", number -> asked.get(number % 2));
    Ledger after = Ledger.of(lab, owner);
    double seconds = (System.nanoTime() - start) / 1e9;
    long answered =
        after.total("starling_frames_answered_total")
            - before.total("starling_frames_answered_total");

    Figures.tell(
        "answered %d a second, not answered: %s",
        answered * 1_000 / FLOOD_MILLIS, after.framesSince(before));
    // Nothing tells an honest question from a stranger's: beyond the limit each has the same luck.
    double refused = Math.max(0, 1 - ANSWERS_PER_SECOND / outcome.perSecond());
    assertThat(outcome.unanswered()).as("%s", outcome).isLessThan(refused + REFUSED_MARGIN);
    double due = Math.min(outcome.perSecond(), ANSWERS_PER_SECOND) * FLOOD_MILLIS / 1_000;
    assertThat((double) answered)
        .as("answers under %s", outcome)
        .isBetween(ANSWERED_MIN * due, ANSWERS_PER_SECOND * seconds + ANSWER_BURST);
  }

  @Test
  @Tag("speed")
  void aFloodOfQuestionsHoldsUpNoFailover() {
    double quiet = medianFailoverMillis();
    List<byte[]> asked = lab.plan().serviceIps().stream().map(this::question).toList();
    double flooded;
    try (Flood flood = stranger.flood(FLOOD_PER_SECOND, number -> asked.get(number % 2))) {
      flooded = medianFailoverMillis();
      Figures.tell(
          "failover under %.0f questions a second: %.0f ms, quiet %.0f ms",
          flood.perSecond(), flooded, quiet);
    }
    assertThat(flooded).isLessThan(RATIO_MAX * quiet);
  }

  /**
   * Floods the owner with such frames while the observer asks its honest questions. A broadcast
   * would spend most of the CPU on the other nodes, and stay far below the rate limit.
   */
  private Outcome flood(String name, IntFunction<byte[]> frames) {
    Load before = Load.of(lab);
    Watch watch = Watch.start(lab);
    String mac = Plan.macOf(owner);
    double rate;
    try (Flood flood =
        stranger.flood(FLOOD_PER_SECOND, n -> NeighbourFrames.only(mac, frames.apply(n)))) {
      Patience.pause(FLOOD_MILLIS);
      rate = flood.perSecond();
    }
    long end = System.nanoTime();
    Load after = Load.of(lab);
    Patience.pause(100);
    List<Question> asked =
        watch.questions().stream().filter(each -> each.nanos() - end < 0).toList();
    double unanswered =
        asked.stream().filter(each -> each.answers().isEmpty()).count() / (double) asked.size();
    Figures.tell(
        "%.0f questions a second %s: %.1f %% of %d honest ones unanswered, owner's CPU %.0f %%, "
            + "memory +%d KiB, log +%d lines",
        rate,
        name,
        100 * unanswered,
        asked.size(),
        after.cpuPercent(before, owner),
        after.grownKib(before),
        after.lines(before));
    assertThat(rate).isGreaterThan(FLOOD_PER_SECOND * REACHED_MIN);
    assertThat(asked).hasSizeGreaterThan(100);
    assertThat(after.lines(before)).as("lines of log").isLessThan(10);
    assertThat(watch.events(owner)).isEmpty();
    return new Outcome(rate, unanswered);
  }

  private double medianFailoverMillis() {
    return Distribution.of(Stream.generate(() -> firstFrameMillis(Fault.CUT)).limit(3).toList())
        .median();
  }

  private byte[] question(String target) {
    String from = target.contains(":") ? "fd77::1:252" : Stranger.IPV4;
    return NeighbourFrames.question(Stranger.MAC, from, target);
  }

  private List<byte[]> malformed() {
    byte[] arp = question(lab.plan().ipv4());
    byte[] solicitation = question(lab.plan().ipv6());
    SplittableRandom random = new SplittableRandom(1);
    byte[] noise = solicitation.clone();
    for (int at = 54; at < 62; at++) {
      noise[at + 2] = (byte) random.nextInt();
    }
    noise[54] = (byte) 135;
    byte[] hop = solicitation.clone();
    hop[21] = 64;
    byte[] group = arp.clone();
    group[22] |= 1;
    byte[] cut = Arrays.copyOf(arp, 41);
    byte[] option = solicitation.clone();
    option[79] = 0;
    return List.of(noise, hop, group, cut, option);
  }
}
