package dev.starling.kube.write.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a registrar writes about Services and keys. */
class RegistrarTest extends RegistrarCase {
  @Test
  void theOwnerWritesItsStatusAndOneEvent() {
    begin();
    owners("web", World.owned(new Owner.Node("n1", "death", "n2")), "dns", World.owned("n2"));
    assertThat(written()).isEmpty();
    pass(250);
    List<Write> writes = written();
    assertThat(writes).hasSize(2).contains(apply("web"));
    assertThat(events(writes))
        .containsExactly(
            "nodeAssigned: announcing from node \"n1\" with protocol \"layer2\""
                + " (192.0.2.1; death, before on \"n2\")");
    pass(3_600_000);
    owners("web", World.owned("n1"), "dns", World.owned("n2"));
    assertThat(written()).isEmpty();
  }

  @Test
  void aFailoverThatRevertsBeforeItIsWrittenIsNotWritten() {
    begin();
    owners("web", World.owned("n2"));
    pass(1_000);
    owners("web", World.owned("n1"));
    pass(200);
    owners("web", World.owned("n2"));
    pass(1_000);
    assertThat(written()).isEmpty();
    assertThat(registrar.status(nowNanos).dropped()).containsEntry("reverted", 2L);
  }

  @Test
  void theFormerOwnerRemovesItsOwnObjectOnly() {
    begin(World.seen("web", "n1", "u1", 5), World.seen("web", "n2", "u2", 6));
    owners("web", World.owned("n2"));
    pass(250);
    String name = apply("web").content().name();
    assertThat(all(new WriteOutcome.Deleted())).containsExactly(new Write.DeleteStatus(name, "u1"));
  }

  @Test
  void aDeletedObjectThatIsShownAgainByALateWatchIsNotDeletedTwice() {
    begin(World.seen("web", "n1", "u1", 5));
    owners("web", World.owned("n2"));
    pass(250);
    assertThat(all(new WriteOutcome.Deleted())).hasSize(1);
    registrar.statusSeen(World.seen("web", "n1", "u1", 4), nowNanos);
    pass(60_000);
    assertThat(all(new WriteOutcome.Deleted())).isEmpty();
  }

  @Test
  void aRestartedOwnerWritesNothing() {
    begin(World.seen("web", "n1", "u1", 5));
    owners("web", World.unowned("settling"));
    pass(5_000);
    owners("web", World.owned("n1"));
    pass(60_000);
    assertThat(written()).isEmpty();
    assertThat(registrar.status(nowNanos).dropped()).containsEntry("known", 1L);
  }

  @Test
  void anOwnerWithAnotherPodTakesItsOldObjectOver() {
    begin(World.seen("web", "n1", "u1", 5));
    OwnerPod pod = new OwnerPod("starling-speaker-x", "p2");
    registrar.pod(pod, nowNanos);
    owners("web", World.owned("n1"));
    pass(1_000);
    assertThat(written())
        .containsExactly(
            new Write.ApplyStatus(
                new StatusContent(World.service("web"), "n1", World.names("eth0"), pod)));
  }

  @Test
  void theLeaderRemovesWhatTheDeadHaveLeftAndLeavesWhatComesBack() {
    begin(World.seen("web", "n3", "u3", 5), World.seen("dns", "n2", "u2", 6));
    owners("web", World.owned("n2"));
    pass(14_999);
    assertThat(all(new WriteOutcome.Deleted())).isEmpty();
    pass(1);
    String name = World.seen("web", "n3", "u3", 5).name();
    assertThat(all(new WriteOutcome.Deleted())).containsExactly(new Write.DeleteStatus(name, "u3"));
    assertThat(registrar.takeNotes()).containsExactly(new WriteNote.OrphansSwept("n3", 1, 15_000));
    registrar.statusSeen(World.seen("web", "n3", "u4", 9), nowNanos);
    pass(599_000);
    assertThat(all(new WriteOutcome.Deleted())).isEmpty();
    pass(1_000);
    assertThat(all(new WriteOutcome.Deleted())).hasSize(1);
  }

  @Test
  void othersRemoveWhatTheDeadHaveLeftIfTheLeaderDoesNot() {
    begin(World.seen("web", "n3", "u3", 5), World.seen("dns", "n3", "u4", 6));
    registrar.members(World.members(false, "n1", "n2"), nowNanos);
    owners("web", World.owned("n2"));
    pass(314_999);
    assertThat(all(new WriteOutcome.Deleted())).isEmpty();
    pass(1);
    assertThat(all(new WriteOutcome.Unreachable("away"))).hasSize(1);
    pass(299_999);
    assertThat(all(new WriteOutcome.Deleted())).as("all were away").isEmpty();
    assertThat(registrar.takeNotes()).isEmpty();
    pass(1);
    assertThat(all(new WriteOutcome.Deleted())).hasSize(2);
    assertThat(registrar.takeNotes()).containsExactly(new WriteNote.OrphansSwept("n3", 2, 615_000));
  }

  @Test
  void othersLeaveItToALeaderWhoDoes() {
    SeenStatus web = World.seen("web", "n3", "u3", 5);
    begin(web, World.seen("dns", "n3", "u4", 6));
    registrar.members(World.members(false, "n1", "n2"), nowNanos);
    owners("web", World.owned("n2"));
    pass(15_000);
    registrar.statusGone(web.name(), "u3", nowNanos);
    pass(10_000);
    registrar.statusSeen(World.seen("web", "n3", "u5", 9), nowNanos);
    pass(24 * 3_600_000);
    assertThat(written()).isEmpty();
  }

  @Test
  void whatAnotherProgramKeepsRemovingIsMendedLessAndLessOften() {
    begin();
    owners("web", World.owned("n1"));
    int mended = 0;
    for (int i = 0; i < 1_800; i++) {
      pass(1_000);
      for (Write write : all(new WriteOutcome.Written("u" + i, "100"))) {
        if (write instanceof Write.ApplyStatus(StatusContent content)) {
          mended++;
          registrar.statusGone(content.name(), "u" + i, nowNanos);
        }
      }
    }
    assertThat(mended).isBetween(9, 13);
    assertThat(registrar.takeNotes())
        .contains(new WriteNote.StatusDisturbed(World.service("web"), 3));
  }

  @Test
  void theEndOfALaterObjectIsTheEndOfTheKnownOne() {
    begin(World.seen("web", "n1", "u1", 5));
    owners("web", World.owned("n1"));
    pass(1_000);
    assertThat(written()).isEmpty();
    // The end of u1 and the beginning of u2 were overtaken by this.
    registrar.statusGone(apply("web").content().name(), "u2", nowNanos);
    pass(1_000);
    assertThat(written()).containsExactly(apply("web"));
  }

  @Test
  void theEndOfAnEarlierObjectIsNotTheEndOfTheOneJustWritten() {
    begin(World.seen("web", "n1", "u1", 5));
    owners("web", World.owned("n2"));
    pass(1_000);
    assertThat(all(new WriteOutcome.Deleted())).hasSize(1);
    owners("web", World.owned("n1"));
    pass(1_000);
    assertThat(all(new WriteOutcome.Written("u2", "9"))).contains(apply("web"));
    registrar.statusGone(apply("web").content().name(), "u1", nowNanos);
    pass(60_000);
    assertThat(written()).isEmpty();
    registrar.statusSeen(World.seen("web", "n1", "u2", 9), nowNanos);
    registrar.statusGone(apply("web").content().name(), "u3", nowNanos);
    pass(60_000);
    assertThat(written()).containsExactly(apply("web"));
  }

  @Test
  void aListCountsThoughItsVersionsHaveBegunAnew() {
    begin(World.seen("web", "n1", "u1", 5_000));
    owners("web", World.owned("n1"));
    pass(1_000);
    assertThat(written()).isEmpty();
    SeenStatus of = World.seen("web", "n1", "u1", 70);
    SeenStatus.Told before =
        new SeenStatus.Told(of.told().service(), of.told().node(), World.names("eth7"));
    SeenStatus restored =
        new SeenStatus(of.name(), "u1", "70", of.service(), of.nodeLabel(), before, of.podUids());
    registrar.statusSeen(restored, nowNanos);
    pass(60_000);
    assertThat(written()).isEmpty();
    registrar.statusesListed(nowNanos);
    pass(60_000);
    assertThat(all(new WriteOutcome.Written("u1", "80"))).containsExactly(apply("web"));
    registrar.statusSeen(restored, nowNanos);
    registrar.statusSeen(World.seen("web", "n1", "u1", 80), nowNanos);
    registrar.statusesListed(nowNanos);
    pass(60_000);
    assertThat(written()).isEmpty();
  }

  @Test
  void aListThatIsOlderThanAWriteOfOursDoesNotUndoIt() {
    begin();
    owners("web", World.owned("n1"));
    pass(1_000);
    assertThat(all(new WriteOutcome.Written("u1", "9"))).contains(apply("web"));
    SeenStatus of = World.seen("web", "n1", "u1", 8);
    SeenStatus.Told nothing = new SeenStatus.Told(World.service("web"), "", World.NONE);
    registrar.statusSeen(
        new SeenStatus(of.name(), "u1", "8", of.service(), of.nodeLabel(), nothing, of.podUids()),
        nowNanos);
    registrar.statusesListed(nowNanos);
    pass(60_000);
    assertThat(written()).isEmpty();
  }

  @Test
  void metalLbsOwnObjectsAreLeftAlone() {
    SeenStatus ours = World.seen("web", "n1", "u1", 5);
    SeenStatus theirs =
        new SeenStatus("l2-x7k2p", "u9", "7", ours.service(), "n1", ours.told(), ours.podUids());
    SeenStatus dead =
        new SeenStatus("l2-b4cde", "u8", "7", ours.service(), "n9", ours.told(), ours.podUids());
    begin(theirs, dead);
    owners("web", World.owned("n2"));
    pass(3_600_000);
    assertThat(written()).isEmpty();
  }

  @Test
  void aServerThatWasAwayGetsTheLastStateOnly() {
    begin();
    String[] nodes = {"n1", "n2"};
    for (int i = 0; i < 100; i++) {
      owners("web", World.owned(nodes[i % 2]), "dns", World.owned(nodes[(i + 1) % 2]));
      pass(60_000);
      all(new WriteOutcome.Unreachable("away"));
    }
    pass(60_000);
    List<Write> writes = written();
    assertThat(writes).hasSize(2).contains(apply("dns"));
    assertThat(events(writes)).hasSize(1);
    assertThat(registrar.takeNotes().getFirst()).isEqualTo(new WriteNote.WritesFailing("away"));
  }

  @Test
  void aKeyIsRotatedWhenItIsDue() {
    registrar = registrar(false, false, Duration.ofHours(24));
    begin();
    registrar.secret(new KeySecret("7", WALL.minus(Duration.ofHours(25)), null), nowNanos);
    registrar.keysSettled(true, nowNanos);
    assertThat(written()).isEmpty();
    pass(60_000);
    assertThat(written()).containsExactly(new Write.RotateKey("7"));
    assertThat(registrar.takeNotes()).containsExactly(new WriteNote.KeyRotated("100"));
    pass(60_000);
    assertThat(written()).isEmpty();
  }

  @Test
  void whoEndsRemovesItsObjectsAtOnce() {
    begin();
    owners("web", World.owned("n1"), "dns", World.owned("n1"));
    pass(1_000);
    written();
    registrar.leave(nowNanos);
    assertThat(all(new WriteOutcome.Deleted())).hasSize(2);
    pass(60_000);
    assertThat(written()).isEmpty();
  }

  @Test
  void afterThirtyStatusesTwentyGoOutInASecondButAllAtTheEnd() {
    begin();
    owners(
        IntStream.range(0, 100)
            .boxed()
            .flatMap(i -> Stream.<Object>of("web" + i, World.owned("n1")))
            .toArray());
    pass(250);
    List<Write> first = written();
    assertThat(first).filteredOn(Write.ApplyStatus.class::isInstance).hasSize(30);
    assertThat(events(first)).as("not behind the statuses").hasSize(25);
    assertThat(registrar.dueNanos(nowNanos)).isEqualTo(nowNanos + World.nanos(50));
    pass(1_000);
    List<Write> next = written();
    assertThat(next).filteredOn(Write.ApplyStatus.class::isInstance).hasSize(20);
    assertThat(events(next)).hasSize(10);

    registrar.leave(nowNanos);

    assertThat(all(new WriteOutcome.Deleted()))
        .filteredOn(Write.DeleteStatus.class::isInstance)
        .hasSize(50);
  }
}
