package dev.starling.core;

import static dev.starling.core.Cast.GOOD;
import static dev.starling.core.Cast.MACS;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.cluster.DescriptionExchange;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.core.step.wire.Protocol;
import dev.starling.core.step.wire.ProtocolBits;
import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The speaker is a. */
class ProtocolTest {
  private static final View VIEW = Cast.view(1, "a", "b", "c");
  private static final ServiceIp IP = Cast.ipOf("b", "a", "c");

  private final Hand hand =
      Hand.settled(Cast.plan(setOf("a", "b", "c"), Cast.service(false, IP)), "a", "b", "c");

  @Test
  void theProtocolOfThisBuildIsOneMulticastAddress() {
    assertThat(
            HexFormat.ofDelimiter(":").formatHex(PeerMessageCodec.encode(Cast.said(1, VIEW, GOOD))))
        .endsWith("02:" + Cast.MEMBERS_MAC + ":53:00:78:f1:65:bf");
    assertThat(MacAddress.parse("53:00:78:f1:65:bf").orElseThrow().isUnicast()).isFalse();
  }

  @Test
  void aFullListOfAddressesMakesRoom() {
    SortedSet<MacAddress> full = new TreeSet<>();
    for (int i = 0; i < PeerMessage.LINKS_MAX; i++) {
      full.add(new MacAddress(0xfe00_0000_0000L + i));
    }

    var message = PeerMessage.Described.ofThisRelease(1, VIEW.id(), GOOD, true, full);

    assertThat(PeerMessageCodec.parse(PeerMessageCodec.encode(message))).isEqualTo(message);
    assertThat(Protocol.of(message.protocol())).isEqualTo(Protocol.CURRENT);
  }

  @ParameterizedTest
  @CsvSource({
    "53:00:38:f1:65:bf, V0_5",
    "53:00:78:f1:65:bf, V0_6",
    "53:ff:ff:ff:ff:ff, V0_6",
    "53:00:18:f1:65:bf, EARLIER",
    "53:ff:ff:ff:ff:fe, EARLIER",
    "52:00:38:f1:65:bf, EARLIER"
  })
  void aReleaseHasAllOfItsBits(String mac, Protocol expected) {
    byte[] bytes = PeerMessageCodec.encode(Cast.said(1, VIEW, GOOD));
    byte[] last = HexFormat.ofDelimiter(":").parseHex(mac);
    System.arraycopy(last, 0, bytes, bytes.length - last.length, last.length);

    var message = (PeerMessage.Described) Objects.requireNonNull(PeerMessageCodec.parse(bytes));

    assertThat(Protocol.of(message.protocol())).isEqualTo(expected);
    assertThat(PeerMessageCodec.encode(message)).as("what a relay passes on").isEqualTo(bytes);
  }

  @Test
  void aDescriptionWithUnknownFieldsIsAppliedAndAcknowledged() {
    var draining = new Description(true, true, GOOD.usableLinks());
    var fields = new TreeMap<>(Map.of(200, List.of((byte) 1)));

    hand.receive(member("b"), new PeerMessage.Extended(Cast.said(2, VIEW, draining), fields));

    assertThat(hand.answered()).containsExactly(IP);
    assertThat(hand.effects(Effect.Send.class))
        .containsExactly(new Effect.Send(member("b"), new PeerMessage.Applied(2)));
    assertThat(hand.notes(Note.BadMessage.class)).isEmpty();
  }

  @Test
  void aMemberSpeaksWhatItHasDeclaredAlsoThroughAMerge() {
    var members = new MemberTable(member("a"), "a");
    members.expect(setOf("a", "b", "c"));
    members.install(VIEW);
    var exchange = new DescriptionExchange(member("a"), members, new LocalMemberState());
    exchange.received(member("b"), described(1, Protocol.V0_6.bits()), 0, new StepEffects());
    assertThat(members.speaks(member("c"), Protocol.V0_5)).as("c is unknown").isFalse();
    assertThat(members.nodesBelow(Protocol.V0_6)).isEmpty();

    exchange.received(member("c"), described(1, Protocol.V0_5.bits()), 0, new StepEffects());
    members.install(
        Cast.viewOf(2, VIEW.members(), List.of(Cast.members("a", "b"), Cast.members("c"))));

    assertThat(members.knows(member("c"))).isFalse();
    assertThat(members.speaks(member("b"), Protocol.V0_6)).isTrue();
    assertThat(members.speaks(member("c"), Protocol.V0_5)).isTrue();
    assertThat(members.speaks(member("c"), Protocol.V0_6)).isFalse();
    assertThat(members.nodesBelow(Protocol.V0_6)).containsExactly("c");
  }

  @Test
  void aSpeakerReleasesAndDrainsBeforeItAcknowledgesAMemberThatIsTooOld() {
    ServiceIp own = Cast.ipOf("a", "b", "c");
    Hand owner =
        Hand.settled(Cast.plan(setOf("a", "b", "c"), Cast.service(false, own)), "a", "b", "c");
    assertThat(owner.answered()).containsExactly(own);

    owner.receive(member("b"), described(9, ProtocolBits.NONE));

    assertThat(owner.answered()).isEmpty();
    assertThat(owner.described().draining()).isTrue();
    assertThat(owner.last)
        .containsSubsequence(
            new Effect.Publish(new TreeMap<>()),
            owner.effects(Effect.Broadcast.class).getFirst(),
            new Effect.Send(member("b"), new PeerMessage.Applied(9)));
    assertThat(owner.effects(Effect.Broadcast.class))
        .allMatch(it -> it.message() instanceof PeerMessage.Described, "has no fields");
  }

  private static PeerMessage.Described described(long sequence, ProtocolBits protocol) {
    return new PeerMessage.Described(sequence, VIEW.id(), GOOD, true, MACS, protocol);
  }
}
