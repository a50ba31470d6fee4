package dev.starling.membership.jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.Peer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** To whom messages go, and to whom no more. */
final class AddresseesIT {
  /** Longer than any hello or probe, and shorter than a fragment. */
  private static final int LONG_BYTES = 1_000;

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aMessageIsNotRepeatedToWhoeverIsOutAndSilentButComesWhenItIsBack() {
    try (Cluster cluster = Cluster.of("silent", 3)) {
      Speaker sender = cluster.speakers.getFirst();
      Speaker gone = cluster.speakers.getLast();
      AtomicInteger copies = new AtomicInteger();
      sender.faults.recordSent(frame -> copies.addAndGet(frame.length > LONG_BYTES ? 1 : 0));
      gone.faults.part(cluster.without(gone));
      sender.membership.send(gone.membership.self(), new byte[LONG_BYTES]);
      cluster.awaitViewOf(cluster.without(gone));
      await().until(() -> copies.get() > 1);

      await().during(Duration.ofSeconds(1)).until(() -> copies.getAndSet(0) == 0);

      gone.faults.heal();
      cluster.awaitViewOf(cluster.speakers);
      await().until(() -> !gone.messages.isEmpty());
    }
  }

  @Test
  void aMemberThatJoinedWhileItsOldAddressWasListedIsReachedOnceTheListIsRight() {
    try (Cluster cluster = Cluster.expecting("moved", 3)) {
      cluster.start(1, Cluster.KEYS);
      cluster.awaitViewOf(cluster.speakers);
      Speaker behind = cluster.start(2, Cluster.KEYS);
      cluster.awaitViewOf(cluster.speakers);
      behind.membership.expect(withThirdElsewhere(cluster));
      Speaker moved = cluster.start(3, Cluster.KEYS);
      cluster.awaitViewOf(cluster.speakers);
      int views = behind.views.size();

      behind.membership.expect(cluster.peers);
      assertReaches(behind, moved);
      assertThat(behind.views).hasSize(views);
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aListThatIsAheadOfAMembersMoveDoesNotCutItOff() {
    try (Cluster cluster = Cluster.of("ahead", 3)) {
      cluster.speakers.forEach(each -> each.membership.expect(withThirdElsewhere(cluster)));
      Speaker first = cluster.speakers.getFirst();

      await().during(Duration.ofSeconds(2)).until(() -> first.viewSize() == 3);
      assertReaches(first, cluster.speakers.getLast());
    }
  }

  private static List<Peer> withThirdElsewhere(Cluster cluster) {
    Peer third = new Peer(Speaker.name(3), Speaker.address(cluster.port, 99));
    return List.of(cluster.peers.get(0), cluster.peers.get(1), third);
  }

  private static void assertReaches(Speaker from, Speaker to) {
    from.membership.send(to.membership.self(), "there".getBytes(UTF_8));
    await().until(() -> to.messages.contains(new Speaker.Said(from.membership.self(), "there")));
  }
}
