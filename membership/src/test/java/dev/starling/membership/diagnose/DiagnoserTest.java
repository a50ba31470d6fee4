package dev.starling.membership.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.DropReason;
import dev.starling.membership.Peer;
import dev.starling.membership.PeerProblem;
import dev.starling.membership.diagnose.PeerFacts.Role;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The speaker n1 diagnoses its peer n2; n3 is a member without trouble. */
final class DiagnoserTest {
  private static final Peer N1 = peer(1);
  private static final Peer N2 = peer(2);
  private static final Peer N3 = peer(3);
  private static final long ROUND_NANOS = Diagnoser.ROUND_MILLIS * 1_000_000;

  private final HeardSenders evidence = new HeardSenders();
  private final Diagnoser diagnoser = new Diagnoser(N1, "blue", evidence);
  private final List<Diagnoser.Round> rounds = new ArrayList<>();
  private Role role = Role.ABSENT;
  private @Nullable Seen<Integer> heard;
  private List<Peer> members = List.of(N1, N3);
  private long now = -7;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          STALE       | 300     | CLOCK_OFFSET      | n2 (192.0.2.2) is 300 s ahead of this host's
          STALE       | -7260   | CLOCK_OFFSET      | is 2 h 1 min behind this host's
          STALE       | -172800 | CLOCK_OFFSET      | is 2 d 0 h behind this host's
          UNKNOWN_KEY | 0       | KEY_MISMATCH      | uses another key or another cluster name
          BAD_TAG     | 0       | DATAGRAMS_ALTERED | fail authentication
          BAD_VERSION | 0       | OTHER_PROTOCOL    | another protocol
          """)
  void refusedDatagramsAreAHintUntilThePeerIsHeard(
      DropReason reason, int ahead, String cause, String words) {
    PeerProblem problem = only(run(4, () -> refuse(reason, ahead)));
    assertThat(problem.cause().name()).isEqualTo(cause);
    assertThat(problem.peer()).isEqualTo("n2");
    assertThat(problem.message()).contains(words, "this is a hint");
    assertThat(run(0.25, () -> hear(0))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"blue, KEY_MISMATCH, a key that", "red, CLUSTER_MISMATCH, another cluster name"})
  void aNoticeTellsAnotherKeyFromAnotherCluster(String cluster, String cause, String words) {
    Runnable sends =
        () -> {
          refuse(DropReason.UNKNOWN_KEY, 0);
          evidence.noticed(ip(N2), ClusterNotice.of(7946, cluster), now);
        };
    PeerProblem problem = only(run(4, sends));
    assertThat(problem.cause().name()).isEqualTo(cause);
    assertThat(problem.message()).contains(words);
    assertThat(rounds.getLast().notices()).containsExactly(N2.address());
  }

  @Test
  void aKeyRotationAndForgeriesInAMembersNameReportNothing() {
    role = Role.OBSERVED;
    run(5, () -> hearAnd(DropReason.UNKNOWN_KEY));
    role = Role.MEMBER;
    run(5, () -> refuse(DropReason.BAD_TAG, 0));
    assertThat(rounds).allMatch(round -> round.problems().isEmpty() && round.inquiries().isEmpty());
  }

  @Test
  void aSingleDatagramReportsNothing() {
    run(4, () -> {});
    refuse(DropReason.STALE, 100);
    evidence.foreignHostSeen(ip(peer(9)), now);
    run(5, () -> {});
    assertThat(rounds.stream().flatMap(round -> round.problems().stream()))
        .allMatch(problem -> problem.cause().name().equals("PEER_SILENT"));
  }

  @Test
  void aMemberWhoseClockHasDriftedIsReportedInWordsThatDoNotJitter() {
    role = Role.OBSERVED;
    assertThat(run(4, () -> hear(60))).isEmpty();
    PeerProblem problem = only(run(4, () -> hear(90)));
    assertThat(problem.message()).contains("90 s ahead", "after a restart").doesNotContain("hint");
    assertThat(run(1, () -> hear(91))).containsExactly(problem);
  }

  @Test
  void aStarvedSpeakerOfALargeClusterBlamesNoFirewallUntilItIsOnTimeAgain() {
    assertThat(run(4, () -> {})).hasSize(1);
    assertThat(starvedRounds(49, 250, 8)).isZero();
    assertThat(starvedRounds(49, 900, 1)).as("one pause").isZero();
    assertThat(starvedRounds(49, 250, 8)).isZero();
    assertThat(starvedRounds(4, 400, 20)).as("a small cluster").isZero();

    assertThat(starvedRounds(49, 400, 20)).isEqualTo(20);
    assertThat(starvedRounds(49, 250, 20)).isEqualTo(19);

    assertThat(run(2, () -> {})).as("the silence counts anew").isEmpty();
    assertThat(run(2, () -> {})).hasSize(1);
  }

  private int starvedRounds(int peers, long gapMillis, int count) {
    int starved = 0;
    for (int i = 0; i < count; i++) {
      now += gapMillis * 1_000_000;
      diagnoser.beginRound(peers, now);
      starved += diagnoser.isStarved() ? 1 : 0;
    }
    return starved;
  }

  @Test
  void aSilentPeerMayBeOffOrBlocked() {
    assertThat(run(2.5, () -> {})).isEmpty();
    assertThat(only(run(1, () -> {})).message()).contains("is off", "UDP is blocked");
  }

  @Test
  void aPeerThatSaidGoodbyeIsNotMissedUntilItWasBack() {
    role = Role.OBSERVED;
    run(1, () -> hear(0));
    evidence.left(N2.address(), now);
    role = Role.ABSENT;
    run(60, () -> {});
    role = Role.OBSERVED;
    run(1, () -> hear(0));
    assertThat(rounds).allMatch(round -> round.problems().isEmpty());
    role = Role.ABSENT;
    assertThat(only(run(4, () -> {})).cause().name()).isEqualTo("PEER_SILENT");
  }

  @Test
  void aPeerThatIsHeardAndStaysOutsideIsReportedLate() {
    assertThat(run(9, () -> hear(0))).isEmpty();
    assertThat(only(run(2, () -> hear(0))).cause().name()).isEqualTo("PEER_NOT_JOINED");
  }

  @Test
  void twoMembersWithOneNameAreReportedUnlessTheyAreOneHost() {
    role = Role.MEMBER;
    members = List.of(N1, N2, N2, N3);
    assertThat(run(4, () -> {})).isEmpty();
    members = List.of(N1, N2, new Peer("n2", peer(9).address()));
    assertThat(only(run(4, () -> {})).message()).contains("used twice", "192.0.2.2 and 192.0.2.9");
  }

  @Test
  void aFloodOfUnexpectedSendersFillsASmallTableThatEmptiesAgain() {
    role = Role.MEMBER;
    Runnable flood =
        () -> IntStream.range(10, 250).forEach(i -> evidence.foreignHostSeen(ip(peer(i)), now));
    assertThat(run(4, flood)).hasSize(HeardSenders.FOREIGN_HOSTS_MAX);
    assertThat(run(2, () -> {})).isEmpty();
  }

  @Test
  void manySilentPeersGetTheirInquiriesInTurn() {
    List<PeerFacts> peers =
        IntStream.range(2, 102).mapToObj(i -> new PeerFacts(peer(i), Role.ABSENT, null)).toList();
    Set<InetSocketAddress> asked = new HashSet<>();
    for (int i = 0; i < 16; i++) {
      Diagnoser.Round round = diagnoser.round(peers, List.of(), i * ROUND_NANOS);
      assertThat(round.inquiries()).hasSizeLessThanOrEqualTo(8);
      asked.addAll(round.inquiries().keySet());
    }
    assertThat(asked).hasSize(100);
  }

  private List<PeerProblem> run(double seconds, Runnable beforeEachRound) {
    for (int i = 0; i < seconds * 1_000 / Diagnoser.ROUND_MILLIS; i++) {
      now += ROUND_NANOS;
      beforeEachRound.run();
      List<PeerFacts> peers =
          List.of(new PeerFacts(N2, role, heard), new PeerFacts(N3, Role.MEMBER, null));
      rounds.add(diagnoser.round(peers, members, now));
    }
    return rounds.getLast().problems();
  }

  private void hear(int aheadSeconds) {
    heard = new Seen<>(aheadSeconds, now);
  }

  private void hearAnd(DropReason reason) {
    hear(0);
    refuse(reason, 0);
  }

  private void refuse(DropReason reason, int aheadSeconds) {
    evidence.refused(N2.address(), reason, aheadSeconds, now);
  }

  private static PeerProblem only(List<PeerProblem> problems) {
    assertThat(problems).hasSize(1);
    return problems.getFirst();
  }

  private static InetAddress ip(Peer peer) {
    return peer.address().getAddress();
  }

  private static Peer peer(int index) {
    return new Peer(
        "n" + index, new InetSocketAddress(InetAddress.ofLiteral("192.0.2." + index), 7946));
  }
}
