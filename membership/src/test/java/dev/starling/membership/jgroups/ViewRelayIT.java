package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.detect.DetectorSettings;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Message;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.util.MergeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The path between the coordinator and one member is broken. */
class ViewRelayIT {
  /** Long enough that a busy machine changes no view. */
  private static final DetectorSettings PATIENT =
      DetectorSettings.of(Duration.ofMillis(50), Duration.ofSeconds(1), 4);

  @Test
  void theMemberLearnsOfACrashAJoinAndALeaveAndGoesOnWhenThePathHeals() {
    try (Cluster cluster = Cluster.of("relayed", 4, PATIENT)) {
      Speaker coordinator = cluster.speakers.getFirst();
      Speaker cut = cluster.speakers.get(1);
      Speaker crashed = cluster.speakers.getLast();
      List<Speaker> staying = cluster.without(crashed);
      int known = cut.views.size();
      cut.faults.part(List.of(coordinator));

      crashed.crash();
      cluster.awaitViewOf(staying);
      Speaker newcomer = cluster.start(4, Cluster.KEYS);
      cluster.awaitViewOf(cluster.without(crashed));
      awaitBroadcast(newcomer, cut);
      newcomer.close();
      cluster.awaitViewOf(staying);

      cut.faults.heal();
      awaitBroadcast(coordinator, cut);
      staying.getLast().close();
      cluster.awaitViewOf(List.of(coordinator, cut));
      assertThat(cut.views.stream().skip(known).map(seen -> seen.view().members().size()))
          .containsExactly(3, 4, 3, 2);
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void theMemberIsInTheViewAfterAMerge() {
    try (Cluster cluster = Cluster.of("relayed-merge", 4)) {
      Speaker away = cluster.speakers.getLast();
      away.faults.part(cluster.without(away));
      cluster.awaitViewOf(cluster.without(away));
      cluster.awaitViewOf(List.of(away));
      cluster.speakers.get(1).faults.part(List.of(cluster.speakers.getFirst()));

      away.faults.heal();
      await().atMost(Duration.ofSeconds(30)).until(() -> Cluster.hasViewOf(cluster.speakers));
    }
  }

  @Test
  void aMergedViewReachesTheOtherSideAlthoughTheLeaderDoesNotSendIt() {
    try (Cluster cluster = Cluster.of("relayed-across", 3, PATIENT)) {
      // The lowest address leads a merge.
      Speaker away =
          Collections.max(
              cluster.speakers,
              Comparator.comparing(it -> JGroupsAddresses.address(it.membership.self())));
      List<Speaker> others = cluster.without(away);
      away.faults.part(others);
      cluster.awaitViewOf(others);
      cluster.awaitViewOf(List.of(away));
      var lost = new AtomicInteger();
      others.forEach(
          it -> it.faults.lose(message -> installsAMerge(message) && lost.incrementAndGet() > 0));
      int known = others.getFirst().views.size();
      away.faults.heal();
      cluster.awaitViewOf(cluster.speakers);
      assertThat(lost).hasPositiveValue();
      assertThat(others.getFirst().views).hasSize(known + 1);
    }
  }

  @Test
  void aCoordinatorThatDiesInAMergeIsReplacedBeforeThatTimesOut() {
    try (Cluster cluster = Cluster.of("dies-merging", 3, PATIENT)) {
      Speaker coordinator = cluster.speakers.getFirst();
      MergeId merge = MergeId.create(JGroupsAddresses.address(coordinator.membership.self()));
      for (Speaker member : cluster.without(coordinator)) {
        GMS gms = member.protocol(GMS.class);
        gms.setMergeTimeout(Duration.ofHours(1).toMillis());
        assertThat(gms.getMerger().setMergeId(null, merge)).isTrue();
      }
      coordinator.crash();
      cluster.awaitViewOf(cluster.without(coordinator));
    }
  }

  private static boolean installsAMerge(Message message) {
    return message.getHeaders().values().stream()
        .anyMatch(
            it ->
                it instanceof GMS.GmsHeader header
                    && header.getType() == GMS.GmsHeader.INSTALL_MERGE_VIEW);
  }

  private static void awaitBroadcast(Speaker from, Speaker to) {
    from.membership.broadcast(new byte[] {'x'});
    await().until(() -> to.messages.contains(new Speaker.Said(from.membership.self(), "x")));
  }
}
