package dev.starling.speaker.core;

import static dev.starling.speaker.core.Cast.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.View;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExchangeTest {
  private static final View VIEW = Cast.view(1, "a", "b", "c", "d", "e");
  private static final PeerMessage.Described SAID = Cast.said(1, VIEW, Cast.GOOD);

  private final Roster roster = new Roster(member("a"), "a");
  private final OwnDescription own = new OwnDescription();
  private final Exchange exchange = new Exchange(member("a"), roster, own);
  private final StepEffects out = new StepEffects();

  @BeforeEach
  void join() {
    roster.install(VIEW);
    own.tell(roster.others(), 0);
  }

  @Test
  void eachWhoHasConfirmedIsTriedAsTheWayToEachWhoHasNot() {
    own.confirmed(member("b"), own.sequence());
    own.confirmed(member("c"), own.sequence());
    exchange.sendAround(SAID, out);
    exchange.sendAround(SAID, out);
    assertThat(out.all())
        .containsExactlyInAnyOrder(
            send("b", relayed("a", "d", SAID)),
            send("c", relayed("a", "d", SAID)),
            send("b", relayed("a", "e", SAID)),
            send("c", relayed("a", "e", SAID)));
  }

  @Test
  void confirmationGoesBackTheWayTheDescriptionCame() {
    exchange.received(member("b"), relayed("c", "a", SAID), out);
    assertThat(roster.descriptionOf(member("c"))).isEqualTo(Cast.GOOD);
    assertThat(out.all()).containsExactly(send("b", relayed("a", "c", new PeerMessage.Applied(1))));
  }

  @ParameterizedTest
  @CsvSource({"b, b, c, 1", "b, d, c, 0", "b, b, x, 0", "x, x, c, 0", "b, x, a, 0", "b, a, a, 0"})
  void onlyTheFirstHopBetweenMembersIsPassedOn(String hop, String origin, String to, int sent) {
    exchange.received(member(hop), relayed(origin, to, SAID), out);
    assertThat(out.all()).hasSize(sent).allMatch(send(to, relayed(origin, to, SAID))::equals);
    assertThat(roster.knows(member(origin))).isFalse();
  }

  private static PeerMessage relayed(String origin, String destination, PeerMessage message) {
    return new PeerMessage.Relayed(member(origin), member(destination), message);
  }

  private static Effect send(String to, PeerMessage message) {
    return new Effect.Send(member(to), message);
  }
}
