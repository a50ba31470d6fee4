package dev.starling.core.cluster;

import static dev.starling.core.Cast.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Effect;
import dev.starling.core.PeerMessage;
import dev.starling.core.step.StepEffects;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DescriptionExchangeTest {
  private static final View VIEW = Cast.view(1, "a", "b", "c", "d", "e");
  private static final PeerMessage.Described SAID = Cast.said(1, VIEW, Cast.GOOD);

  private final MemberTable memberTable = new MemberTable(member("a"), "a");
  private final LocalMemberState own = new LocalMemberState();
  private final DescriptionExchange exchange =
      new DescriptionExchange(member("a"), memberTable, own);
  private final StepEffects out = new StepEffects();

  @BeforeEach
  void join() {
    memberTable.install(VIEW);
    own.restartAcknowledgements(memberTable.others(), 0);
  }

  @Test
  void eachWhoHasConfirmedIsTriedAsTheWayToEachWhoHasNot() {
    own.acknowledged(member("b"), own.sequence());
    own.acknowledged(member("c"), own.sequence());
    exchange.repeat(SAID, out);
    exchange.repeat(SAID, out);
    assertThat(out.all())
        .containsExactlyInAnyOrder(
            new Effect.Broadcast(SAID),
            new Effect.Broadcast(SAID),
            send("b", relayed("a", "d", SAID)),
            send("c", relayed("a", "d", SAID)),
            send("b", relayed("a", "e", SAID)),
            send("c", relayed("a", "e", SAID)));
  }

  @Test
  void aCrowdGetsFourRepetitionsAtATimeInTurn() {
    memberTable.install(Cast.view(2, "a", "b", "c", "d", "e", "f", "g", "h", "i"));
    own.restartAcknowledgements(memberTable.others(), 0);
    exchange.repeat(SAID, out);
    assertThat(out.all()).hasSize(4);
    exchange.repeat(SAID, out);
    assertThat(out.all())
        .containsExactlyInAnyOrderElementsOf(
            memberTable.others().stream().map(it -> new Effect.Send(it, SAID)).toList());
  }

  @Test
  void aCrowdThatKeepsAcknowledgingGetsNoRepetition() {
    memberTable.install(Cast.view(2, "a", "b", "c", "d", "e", "f"));
    own.restartAcknowledgements(memberTable.others(), 0);

    exchange.received(member("b"), new PeerMessage.Applied(own.sequence()), 200_000_000, out);

    assertThat(own.startRepeatIfDue(449_000_000)).isFalse();
    assertThat(own.startRepeatIfDue(450_000_000)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"6, true", "5, false"})
  void inALargeViewAJoinerGetsFieldsAtOnce(int size, boolean expected) {
    List<MemberId> members = new ArrayList<>(List.of(member("a")));
    for (int i = 1; i < size; i++) {
      members.add(member("n" + i));
    }
    memberTable.install(new View(Cast.view(2, "a").id(), members, List.of()));

    PeerMessage sent = exchange.withFields(SAID, new TreeMap<>(Map.of(1, List.of((byte) 1))));

    assertThat(sent instanceof PeerMessage.Extended).isEqualTo(expected);
  }

  @Test
  void confirmationGoesBackTheWayTheDescriptionCame() {
    exchange.received(member("b"), relayed("c", "a", SAID), 0, out);
    assertThat(memberTable.descriptionOf(member("c"))).isEqualTo(Cast.GOOD);
    assertThat(out.all()).containsExactly(send("b", relayed("a", "c", new PeerMessage.Applied(1))));
  }

  @ParameterizedTest
  @CsvSource({"b, b, c, 1", "b, d, c, 0", "b, b, x, 0", "x, x, c, 0", "b, x, a, 0", "b, a, a, 0"})
  void onlyTheFirstHopBetweenMembersIsPassedOn(String hop, String origin, String to, int sent) {
    exchange.received(member(hop), relayed(origin, to, SAID), 0, out);
    assertThat(out.all()).hasSize(sent).allMatch(send(to, relayed(origin, to, SAID))::equals);
    assertThat(memberTable.knows(member(origin))).isFalse();
  }

  private static PeerMessage relayed(String origin, String destination, PeerMessage message) {
    return new PeerMessage.Relayed(member(origin), member(destination), message);
  }

  private static Effect send(String to, PeerMessage message) {
    return new Effect.Send(member(to), message);
  }
}
