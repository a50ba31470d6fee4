package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Owners;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.pipeline.explain.WhatIf;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.wire.Protocol;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.report.overview.Verdicts;
import dev.starling.status.cluster.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The hosts n1 and n2, and the voter n3, each with a real settings file. The voter has a working
 * link in the hosts' segment, so nothing but its setting keeps the IPs from it. After every event,
 * no speaker may have elected it.
 */
class VoterSimTest {
  private static final int VOTER = 2;
  private static final String VOTER_NAME = SimNode.nameOf(VOTER);

  private Cluster cluster = new Cluster(3, 1, this::checkVoterOwnsNothing);
  private String top = "";
  private String service = "";
  private String morePeersOfVoter = "";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''|''
          ''|, prefer: [n2, n1], failback: never, together: true
          ''|, policy: unique
          ''|, balance: true
          spread: even|''
          connections: {drain: 5m, reset: true}|''
          """)
  void allThreeAreHealthyAtRest(String topSetting, String serviceSettings) {
    top = topSetting;
    service = serviceSettings;
    startAll();
    cluster.runMillis(30_000);

    for (SimNode node : cluster.nodes) {
      assertThat(verdictOf(node).findings()).as(node.name).isEmpty();
      assertThat(verdictOf(node).level()).isEqualTo("healthy");
    }
    assertThat(verdictOf(cluster.nodes.get(VOTER)).summary())
        .isEqualTo("n3 only votes, so ask another node about the IPs; 3 of 3 nodes are up.");
    assertThat(snapshot(0).status().ips())
        .isNotEmpty()
        .allSatisfy(ip -> assertThat(ip.excluded()).containsEntry(VOTER_NAME, "VOTE_ONLY"));
    assertServedBy(0, 1);
  }

  @Test
  void routedServicesAreNoDifferenceEither() {
    top =
        "bgp: {localAs: 65001, fastWithdrawal: true, peers: [{name: r, address: %s, as: 65000}]}"
            .formatted(ServiceNetwork.ROUTER.text());
    service = ", announce: [l2, bgp]";
    startAll();
    cluster.runMillis(30_000);

    cluster.nodes.forEach(node -> assertThat(node.speaker.diagnosis().problems()).isEmpty());
  }

  @Test
  void aVoterWithOtherPeersIsStillReported() {
    morePeersOfVoter = ", {name: n4, address: 203.0.113.4}";
    startAll();
    cluster.runMillis(15_000);

    assertThat(cluster.nodes.getFirst().speaker.diagnosis().problems())
        .extracting(Problem::message)
        .containsExactly(
            "The settings file of n3 differs from this node's: `peers` names other nodes (4 there"
                + " and 3 here, the host itself included).");
  }

  @Test
  void itsVoteLetsTheSurvivorServeAUniqueIp() {
    service = ", policy: unique";
    startAll();
    cluster.runMillis(5_000);

    cluster.faults.cut(0);
    cluster.kill(0);
    cluster.runMillis(2_000);

    assertServedBy(1);
  }

  @Test
  void aColdStartDoesNotWaitForTheVotersLinks() {
    startAll();
    cluster.runMillis(900);

    assertServedBy(0, 1);
  }

  @Test
  void theOwnerKeepsItsIpsThroughARestart() {
    cluster.graceNanos = 30_000_000_000L;
    startAll();
    cluster.runMillis(5_000);
    var before = owners(1).byIp();
    assertThat(before.values()).contains("n1");

    cluster.kill(0);
    cluster.runMillis(3_000);
    assertThat(owners(1).byIp()).isEqualTo(before);
    cluster.start(0);
    cluster.runMillis(5_000);

    assertThat(owners(1).byIp()).isEqualTo(before);
  }

  @Test
  void noForecastCountsItAsASuccessor() {
    startAll();
    cluster.runMillis(5_000);
    ElectionSnapshot now = snapshot(0);

    assertThat(now.outcome().rankings().values())
        .isNotEmpty()
        .allSatisfy(
            ip -> {
              assertThat(new WhatIf(now, Set.of("n1"), true).owner(ip)).isEqualTo("n2");
              assertThat(new WhatIf(now, Set.of("n1", "n2"), true).owner(ip)).isNull();
              assertThat(new WhatIf(now, Set.of("n1", "n2", "n3"), true).owner(ip)).isNull();
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itWinsNoIpWhileSpeakersStartAndDie(boolean besideAnOlderHost) {
    for (long seed = 1; seed <= 10; seed++) {
      var random = new SplittableRandom(seed);
      cluster = new Cluster(3, seed, this::checkVoterOwnsNothing);
      for (int round = 0; round < 12; round++) {
        int index = random.nextInt(3);
        if (cluster.nodes.get(index).alive) {
          cluster.kill(index);
        } else {
          start(index, besideAnOlderHost && index == 0);
        }
        cluster.runMillis(random.nextLong(1, 1_500));
      }
      IntStream.range(0, 3)
          .filter(it -> !cluster.nodes.get(it).alive)
          .forEach(it -> start(it, false));
      cluster.runMillis(10_000);

      assertServedBy(0, 1);
      assertThat(Objects.requireNonNull(snapshot(0).facts().get(VOTER_NAME)).usableLinks())
          .isEmpty();
    }
  }

  private void startAll() {
    IntStream.range(0, 3).forEach(index -> start(index, false));
  }

  private void start(int index, boolean older) {
    cluster.configuration.file = node -> FilePlan.of(file(node.index), Peering.NONE);
    cluster.start(index);
    SimNode node = cluster.nodes.get(index);
    node.protocol = older ? Protocol.OLDEST : Protocol.CURRENT;
    if (file(index).keepsConnections()) {
      cluster.connections.start(node);
    }
  }

  private SpeakerSettings file(int index) {
    List<String> peers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      peers.add(
          "{name: %s, address: %s}"
              .formatted(SimNode.nameOf(i), cluster.network.bindOf(i).getHostAddress()));
    }
    String common = "node: %s%nkeyFile: key%n".formatted(SimNode.nameOf(index));
    if (index == VOTER) {
      return Configs.extended(
          common
              + "voteOnly: true\npeers: [%s%s]"
                  .formatted(String.join(", ", peers), morePeersOfVoter));
    }
    List<String> ips = cluster.ips.stream().map(ip -> "'" + ip.text() + "'").toList();
    return Configs.extended(
        common
            + "peers: %s%n%s%nservices: [{name: web, ips: %s, interfaces: [eth0]%s}]"
                .formatted(peers, top, ips, service));
  }

  private void checkVoterOwnsNothing() {
    for (SimNode node : cluster.nodes) {
      Owners owners = node.alive ? node.speaker.owners() : null;
      if (owners != null && owners.byIp().containsValue(VOTER_NAME)) {
        throw new AssertionError(node.name + " has elected the voter\n" + cluster.story());
      }
    }
  }

  private void assertServedBy(int... hosts) {
    List<Object> answered = new ArrayList<>();
    for (int host : hosts) {
      answered.addAll(cluster.nodes.get(host).published());
    }
    assertThat(answered).containsExactlyInAnyOrderElementsOf(cluster.ips);
  }

  private Owners owners(int index) {
    return Objects.requireNonNull(cluster.nodes.get(index).speaker.owners());
  }

  private ElectionSnapshot snapshot(int index) {
    SimNode node = cluster.nodes.get(index);
    return node.speaker.snapshot(node.detector.leaseUntilNanos(), cluster.nowNanos()).get();
  }

  private Verdict verdictOf(SimNode asked) {
    List<Verdicts.Member> members =
        cluster.nodes.stream()
            .map(
                node ->
                    new Verdicts.Member(
                        snapshot(node.index),
                        file(node.index),
                        node.speaker.diagnosis().problems(),
                        BgpReport.NONE,
                        List.of()))
            .toList();
    return Verdicts.of(members.get(asked.index), members);
  }
}
