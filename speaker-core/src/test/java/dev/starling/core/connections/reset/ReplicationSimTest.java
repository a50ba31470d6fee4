package dev.starling.core.connections.reset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.reset.ReplicaNet.Node;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.MemberId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicationSimTest {
  private final ReplicaNet net = new ReplicaNet(1, 4);
  private final Node owner = net.nodes.get(0);
  private final Node heir = net.nodes.get(1);
  private final Node third = net.nodes.get(2);

  @Test
  void afterAnyFaultsEachReplicaHasExactlyTheListOfFiveSecondsAgo() {
    for (long seed : Seeds.of(100)) {
      var history = new ReplicaNet(seed, 4);
      Map<MemberId, Set<ServiceIp>> replicas = new TreeMap<>();
      history.faulty = true;
      for (int step = 0; step < 20; step++) {
        disturb(history, replicas);
        history.run(history.random.nextInt(2_500));
      }
      history.faulty = false;
      churn(history);
      history.run(5_000);
      Node sender = history.nodes.getFirst();
      history.kill(sender);
      history.run(2_300);
      for (Node node : history.nodes) {
        Set<ServiceIp> ips = replicas.getOrDefault(node.id, Set.of());
        Waking waking = node.replication.takeOver(sender.name, ips, history.now);
        int[] expected =
            sender.open.stream().filter(it -> ips.contains(ReplicaNet.ip(it))).toArray();
        assertThat(ReplicaNet.numbers(waking).stream().toArray())
            .as("seed %d", seed)
            .isEqualTo(expected);
        assertThat(waking.captured())
            .as("seed %d", seed)
            .isEqualTo(IntStream.of(expected).mapToObj(ReplicaNet::ip).collect(Collectors.toSet()));
      }
    }
  }

  private static void disturb(ReplicaNet net, Map<MemberId, Set<ServiceIp>> replicas) {
    int index = net.random.nextInt(net.nodes.size());
    Node node = net.nodes.get(index);
    switch (net.random.nextInt(6)) {
      case 0 -> {
        net.nodes.set(index, net.new Node(node.name));
        net.installView();
        chooseReplicas(net, replicas);
      }
      case 1 -> chooseReplicas(net, replicas);
      case 2 -> {
        node.see(List.of(node));
        net.run(net.random.nextInt(10_000));
        net.installView();
      }
      default -> churn(net);
    }
  }

  private static void chooseReplicas(ReplicaNet net, Map<MemberId, Set<ServiceIp>> replicas) {
    replicas.clear();
    for (Node node : net.nodes.subList(1, net.nodes.size())) {
      Stream.of(ReplicaNet.V4, ReplicaNet.V6)
          .filter(_ -> net.random.nextBoolean())
          .forEach(ip -> replicas.computeIfAbsent(node.id, _ -> new HashSet<>()).add(ip));
    }
    net.nodes.getFirst().replication.replicate(Map.copyOf(replicas), net.now);
  }

  private static void churn(ReplicaNet net) {
    BitSet open = net.nodes.getFirst().open;
    net.random.ints(net.random.nextInt(1_000), 0, 1_500).forEach(open::flip);
    open.clear(0, net.random.nextInt(1_700));
  }

  private void replicate(int flows) {
    owner.open.set(0, flows);
    owner.replicateTo(heir);
    net.run(2_000);
  }

  private Waking powerCut(long askedAfterMillis) {
    net.kill(owner);
    net.run(askedAfterMillis);
    Waking waking = heir.takeOver(owner);
    waking.tick(100, (_, _) -> {}, net.now);
    return waking;
  }

  /** Returns which of the first flows get a RST for an ACK. */
  private static int[] resets(Waking waking) {
    return IntStream.range(0, 8)
        .filter(it -> waking.acknowledged(ReplicaNet.ip(it), ReplicaNet.flow(it)))
        .toArray();
  }

  @Test
  void onlyDifferencesAreSent() {
    replicate(1_000);
    net.bytes = 0;
    net.run(60_000);
    assertThat(net.bytes).isZero();
    owner.open.clear(7);
    net.run(5_000);
    assertThat(net.bytes).isLessThan(100);
    assertThat(heir.replication.replicated()).isEqualTo(999);
  }

  @Test
  void aSlowListingLeavesTimeToSend() {
    owner.listingMillis = 4_000;
    replicate(10_000);
    net.run(1_000);
    assertThat(heir.replication.replicated()).isEqualTo(10_000);
  }

  @Test
  void aFailedListingClosesNothing() {
    replicate(4);
    owner.listable = false;
    net.run(10_000);
    assertThat(heir.replication.replicated()).isEqualTo(4);
  }

  @Test
  void bothLimitsHoldAndARefusedListIsSentAgain() {
    replicate(Replication.LISTED_MAX + 5);
    assertThat(owner.replication.overflow()).isEqualTo(5);
    assertThat(heir.replication.replicated()).isEqualTo(Replication.LISTED_MAX);
    for (Node node : net.nodes.subList(2, 4)) {
      node.open.set(0, 50_001);
      node.replicateTo(heir);
    }
    net.run(2_000);
    assertThat(heir.replication.replicated()).isEqualTo(Replication.REPLICATED_MAX);
    assertThat(heir.replication.overflow()).isEqualTo(2);
    owner.open.clear();
    net.run(65_000);
    assertThat(heir.replication.replicated()).isEqualTo(100_002);
    assertThat(heir.replication.overflow() + owner.replication.overflow()).isZero();
  }

  @Test
  void anOwnerThatReleasesItsIpsJustBeforeItDiesLeavesItsList() {
    replicate(3);
    owner.replicateTo();
    net.run(1_000);
    assertThat(resets(powerCut(2_300))).containsExactly(0, 1, 2);
  }

  @Test
  void anOwnerThatDiesWhileItResendsLeavesItsList() {
    replicate(5_000);
    heir.see(List.of(heir));
    net.installView();
    net.run(260);
    assertThat(powerCut(2_300).size()).isEqualTo(5_000);
  }

  @Test
  void aFormerReplicaForgetsTheList() {
    replicate(3);
    owner.replicateTo(third);
    net.run(125_000);
    assertThat(heir.replication.replicated()).isZero();
    assertThat(third.replication.replicated()).isEqualTo(3);
  }

  @Test
  void theClientsOfAHostThatOutlivedItsSpeakerAreOnlyTickled() {
    replicate(3);
    Waking waking = powerCut(Duration.ofDays(1).toMillis());
    assertThat(waking.tickled()).isEqualTo(3);
    assertThat(resets(waking)).isEmpty();
  }

  @Test
  void aConnectionThatIsOpenHereOrOnAMemberOrAnewIsNotReset() {
    heir.open.set(0);
    third.open.set(1);
    third.replicateTo(heir);
    replicate(5);
    Waking waking = powerCut(2_300);
    waking.spare(ReplicaNet.V4, ReplicaNet.flow(2));
    assertThat(resets(waking)).containsExactly(3, 4);
    assertThat(resets(waking)).as("one RST a round").isEmpty();
  }

  @Test
  void noRstIsSentWhileTheOwnConnectionsAreUnknown() {
    replicate(2);
    Waking waking = powerCut(2_300);
    waking.captureOverflowed();
    assertThat(resets(waking)).isEmpty();
    heir.listable = false;
    net.run(1_000);
    waking.tick(100, (_, _) -> {}, net.now);
    assertThat(resets(waking)).isEmpty();
  }

  @Test
  void aNodeThatReturnsKeepsItsRemainingConnections() {
    replicate(2);
    Waking waking = powerCut(2_300);
    heir.see(List.of(heir, owner));
    assertThat(resets(waking)).isEmpty();
  }

  @Test
  void aLiveNodesListIsTakenOnlyAfterItHasGivenTheIpsUp() {
    replicate(3);
    assertThat(heir.replication.takeOverFormer(owner.name, ReplicaNet.IPS, net.now).size())
        .isZero();
    owner.replicateTo();
    net.run(2_000);
    Waking waking = heir.replication.takeOverFormer(owner.name, ReplicaNet.IPS, net.now);
    waking.tick(100, (_, _) -> {}, net.now);
    assertThat(resets(waking)).containsExactly(0, 1, 2);
  }

  @Test
  void theRoundsGoOnWhileTheyBringAnswers() {
    replicate(50);
    net.kill(owner);
    assertThat(wakeLimited(heir.takeOver(owner), 45, 10)).isEqualTo(45);
  }

  @Test
  void theRoundsEndAtADeadline() {
    replicate(500);
    net.kill(owner);
    assertThat(wakeLimited(heir.takeOver(owner), 500, 1)).isEqualTo(120);
  }

  /** Only the first flows answer, and only so many in a second. Returns how many were reset. */
  private int wakeLimited(Waking waking, int answering, int limit) {
    Set<Integer> closed = new HashSet<>();
    List<Integer> tickled = new ArrayList<>();
    while (waking.tick(1_000, (_, it) -> tickled.add(ByteBuffer.wrap(it).getInt()), net.now)) {
      tickled.removeIf(it -> it >= answering || closed.contains(it));
      tickled.stream()
          .limit(limit)
          .filter(it -> waking.acknowledged(ReplicaNet.ip(it), ReplicaNet.flow(it)))
          .forEach(closed::add);
      tickled.clear();
      net.run(1_000);
    }
    assertThat(waking.answered()).isEqualTo(closed.size());
    return closed.size();
  }

  @Test
  void ticklesArePacedAndRepeatedAfterASecond() {
    owner.open.set(0, 3);
    Waking waking = owner.replication.abandon(ReplicaNet.IPS, net.now);
    long began = net.now;
    List<Long> millis = new ArrayList<>();
    while (waking.tick(2, (_, _) -> millis.add((net.now - began) / ReplicaNet.MILLI), net.now)) {
      assertThat(resets(waking)).isEmpty();
      net.run(5);
    }
    assertThat(millis).containsExactly(0L, 0L, 5L, 1_005L, 1_005L, 1_010L);
  }
}
