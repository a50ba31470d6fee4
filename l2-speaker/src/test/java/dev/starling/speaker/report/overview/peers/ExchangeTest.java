package dev.starling.speaker.report.overview.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.FlightRecord;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.membership.jgroups.JGroupsMembership;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.PeerReport;
import dev.starling.status.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pure parts of the exchange, with a network that the test drives. */
class ExchangeTest {
  private static final long MILLI = 1_000_000;

  private final List<Node> members = new ArrayList<>();
  private long now = 1_000 * MILLI;
  private int sent;
  private long views;

  private final class Node {
    final MemberId id;
    final PacedOutbox outbox = new PacedOutbox();
    final ReportSubscriptions subscriptions = new ReportSubscriptions(outbox);
    final FailoverHistory history;
    List<Node> view = members;
    String state = "ACTIVE";
    long clockMillis;
    String epoch = "";
    boolean deaf;
    final String name;

    Node(String name) {
      this.name = name;
      id = MemberId.of(name, now);
      history = new FailoverHistory(id, "a", outbox);
    }

    List<MemberId> ids() {
      return view.stream().map(each -> each.id).toList();
    }

    long wall() {
      return now / MILLI + clockMillis;
    }

    void turn() {
      if (Instants.hasCome(
          Instants.earlier(subscriptions.deadlineNanos(), history.deadlineNanos()), now)) {
        history.tick(ids(), now);
        subscriptions.tick(
            ids().stream().filter(each -> !each.equals(id)).toList(),
            () -> Json.convert(Map.of("state", state), NodeReport.class),
            now,
            wall());
      }
      for (PacedOutbox.Letter letter : outbox.take(now)) {
        sent++;
        assertThat(letter.message().encode()).hasSizeLessThan(JGroupsMembership.PAYLOAD_LENGTH_MAX);
        OverviewMessage message =
            Objects.requireNonNull(OverviewMessage.parse(letter.message().encode()));
        view.stream()
            .filter(each -> each.id.equals(letter.to()))
            .forEach(to -> to.receive(id, message));
      }
    }

    void receive(MemberId from, OverviewMessage message) {
      if (deaf) {
        return;
      }
      switch (message.kind()) {
        case OverviewMessage.INDEX -> history.compare(from, message, now);
        case OverviewMessage.WATCH -> subscriptions.watchedBy(from, message.number(), now);
        case OverviewMessage.REPORT -> subscriptions.reported(from, message, now, wall());
        default -> history.received(message, now);
      }
    }

    PeerReport reportOf(Node other) {
      return Objects.requireNonNull(subscriptions.reports(now).get(other.id));
    }

    void takeOver(String from) {
      takeOver(from, List.of("web"));
    }

    void takeOver(String from, List<String> services) {
      history.tookOver(
          new FlightRecord(
              FlightRecord.Cause.DEATH,
              from,
              name,
              epoch,
              List.of("192.0.2.1"),
              1,
              services,
              now - 200 * MILLI,
              now - MILLI,
              now,
              now,
              now),
          now);
    }

    List<String> failoversFrom() {
      return history.at(now).stream().map(each -> each.course().from()).toList();
    }
  }

  private Node join(String name) {
    Node node = new Node(name);
    members.add(node);
    installView();
    return node;
  }

  private void installView() {
    views++;
    for (Node each : members) {
      var view = new View(new ViewId(each.ids().getFirst(), views), each.ids(), List.of());
      each.epoch = view.id().toString();
      each.history.viewInstalled(view, now);
    }
  }

  private void runMillis(int millis) {
    for (int i = 0; i < millis; i += 5) {
      now += 5 * MILLI;
      members.forEach(Node::turn);
    }
  }

  @Test
  void reportsFlowOnlyWhileAClientAsks() {
    Node asked = join("n1");
    Node peer = join("n2");
    runMillis(5_000);
    assertThat(sent).as("the comparison of the histories").isLessThanOrEqualTo(4);
    sent = 0;
    runMillis(10_000);
    assertThat(sent).isZero();

    asked.subscriptions.want(now);
    runMillis(20);
    assertThat(asked.reportOf(peer).sent().report().state()).isEqualTo("ACTIVE");
    peer.state = "DRAINING";
    runMillis(260);
    assertThat(asked.reportOf(peer).sent().report().state()).isEqualTo("DRAINING");

    runMillis(13_000);
    assertThat(sent).isLessThan(10);
    assertThat(asked.subscriptions.reports(now)).isEmpty();
    assertThat(members).allMatch(each -> each.subscriptions.deadlineNanos() == Instants.NEVER);
  }

  @Test
  void aReplyShowsTheClockOffsetAndALateReportReplacesNoNewerOne() {
    Node asked = join("n1");
    Node peer = join("n2");
    peer.clockMillis = -30_000;
    asked.subscriptions.want(now);
    runMillis(20);

    asked.receive(peer.id, new OverviewMessage(OverviewMessage.REPORT, 0, "{\"sequence\":0}"));

    assertThat(asked.reportOf(peer).clockOffsetMillis()).isBetween(-30_010L, -29_990L);
    assertThat(asked.reportOf(peer).sent().report().state()).isEqualTo("ACTIVE");
  }

  @Test
  void aHundredMembersAreAskedInBatchesWithinAFifthOfASecond() {
    IntStream.range(0, 100).forEach(i -> join("n" + i));
    members.getFirst().subscriptions.want(now);

    runMillis(20);
    assertThat(members.getFirst().subscriptions.reports(now)).hasSize(PacedOutbox.BATCH);
    runMillis(180);
    assertThat(members.getFirst().subscriptions.reports(now)).hasSize(99);
  }

  @Test
  void aFailoverOutlivesEverySpeakerThatSawIt() {
    join("n1");
    join("n2").takeOver("n3");
    runMillis(3_000);
    for (String name : List.of("n1", "n2")) {
      members.removeFirst();
      join(name);
      runMillis(3_000);
    }

    for (Node node : members) {
      assertThat(node.failoversFrom()).containsExactly("n3");
      assertThat(node.history.at(now).getFirst().agoMillis()).isBetween(9_150L, 9_250L);
    }
  }

  @Test
  void bothSidesOfAPartitionShareTheirFailoversAfterTheMerge() {
    List<Node> all = Stream.of("n1", "n2", "n3", "n4").map(this::join).toList();
    runMillis(3_000);
    all.forEach(each -> each.view = all.indexOf(each) < 2 ? all.subList(0, 2) : all.subList(2, 4));
    installView();
    all.get(1).takeOver("n4");
    runMillis(10);
    all.get(3).takeOver("n1");
    runMillis(3_000);

    all.forEach(each -> each.view = all);
    installView();
    runMillis(3_000);

    assertThat(all)
        .allSatisfy(each -> assertThat(each.failoversFrom()).containsExactly("n1", "n4"));
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 3_000, 20_000})
  void aMemberThatMissesMessagesAfterItsStartStillGetsTheHistory(int deafMillis) {
    join("n2").takeOver("n1");
    join("n3");
    runMillis(5_000);

    Node booted = join("n1");
    booted.deaf = true;
    runMillis(deafMillis);
    assertThat(booted.history.isCatchingUp()).isTrue();
    booted.deaf = false;
    runMillis(4_100);

    assertThat(booted.failoversFrom()).containsExactly("n1");
    assertThat(booted.history.isCatchingUp()).isFalse();
    runMillis(5_000);
    assertThat(members).allMatch(each -> each.history.deadlineNanos() == Instants.NEVER);
  }

  @Test
  void aRecordThatWasLostOnItsWayArrivesLater() {
    List<Node> all = Stream.of("n1", "n2", "n3").map(this::join).toList();
    runMillis(5_000);
    all.forEach(each -> each.deaf = true);
    all.getLast().takeOver("n4");
    runMillis(3_000);
    all.forEach(each -> each.deaf = false);
    runMillis(6_000);

    assertThat(all).allSatisfy(each -> assertThat(each.failoversFrom()).containsExactly("n4"));
  }

  @Test
  void aMemberThatNeverRepliesIsNotAskedForEver() {
    Node oldest = join("n1");
    oldest.takeOver("n3");
    runMillis(3_000);
    join("n2").deaf = true;
    runMillis(65_000);

    assertThat(oldest.history.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void aHistoryWithManyLongNamesFitsItsMessages() {
    Node first = join("n1");
    List<String> services = IntStream.range(0, 40).mapToObj(i -> "s".repeat(120) + i).toList();
    IntStream.range(0, 30).forEach(_ -> first.takeOver("n3", services));
    runMillis(3_000);
    Node second = join("n2");
    runMillis(3_000);

    assertThat(second.history.at(now))
        .hasSize(30)
        .extracting(it -> it.course().serviceCount())
        .containsOnly(40);
  }

  @Test
  void aNodeWhoseSpeakerReturnsWasOutOfContactAndOneWithANewSpeakerHasFailed() {
    List<Node> all = Stream.of("n1", "n2", "n3").map(this::join).toList();
    runMillis(3_000);
    all.forEach(each -> each.view = each.name.equals("n1") ? all.subList(0, 1) : all.subList(1, 3));
    installView();
    all.get(0).takeOver("n2");
    runMillis(10);
    all.get(1).takeOver("n1");
    runMillis(3_000);
    all.forEach(each -> each.view = members);
    installView();
    runMillis(5_000);
    members.removeLast();
    installView();
    all.get(1).takeOver("n3");
    runMillis(1_000);
    join("n3");
    runMillis(5_000);

    for (Node node : members) {
      assertThat(node.history.at(now))
          .extracting(it -> it.course().from() + ":" + it.outOfContact())
          .containsExactly("n3:", "n1:n1", "n2:n1");
    }
  }

  @Test
  void aFailoverIsRecordedOnlyAfterItsFirstClientsWereServed() {
    Node node = join("n1");
    node.takeOver("n2");

    runMillis(195);
    assertThat(node.failoversFrom()).isEmpty();
    runMillis(5);
    assertThat(node.failoversFrom()).containsExactly("n2");
  }

  @Test
  void theHistoryKeepsTheNewestRecords() {
    Node node = join("n1");
    for (int i = 0; i <= FailoverHistory.KEPT; i++) {
      node.takeOver("n" + i);
      runMillis(5);
    }
    runMillis(200);

    assertThat(node.failoversFrom())
        .hasSize(FailoverHistory.KEPT)
        .startsWith("n200")
        .endsWith("n1");
  }
}
