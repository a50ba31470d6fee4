package dev.starling.arpndp.responder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The frames of link checks: unicast probes, their replies, and probes that are not answered. */
class LinkProbeTest {
  private static final MacAddress PEER = ReferenceTable.ASKER;

  private final List<String> replies = new ArrayList<>();
  private final List<MacAddress> claims = new ArrayList<>();
  private long nanos;
  private final Responder responder =
      new Responder(
          () -> nanos,
          () -> Long.MAX_VALUE,
          new Radar() {
            @Override
            public void foreignClaim(InetAddress ip, MacAddress claimant, boolean states) {
              claims.add(claimant);
            }

            @Override
            public void witnessHeard(InetAddress witness) {}

            @Override
            public void probeAnswered(InetAddress neighbour, MacAddress mac) {
              replies.add(neighbour.getHostAddress() + " at " + mac);
            }
          },
          Responder.answerLimit());

  LinkProbeTest() {
    List<InetAddress> ips = List.of(ReferenceTable.V4, ReferenceTable.V6);
    responder.publish(AnswerTable.of(ReferenceTable.OWN, ips, List.of()).withOwned(ips));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAReplyToThisLinkFromAProbedNeighbourIsReported(boolean ipv6) {
    InetAddress neighbour = sourceOf(ipv6);
    respond(FramesToUs.answer(neighbour, PEER));
    responder.expectReply(neighbour);
    Announcements.frames(neighbour, PEER, /* router= */ false).forEach(this::respond);
    assertThat(replies).isEmpty();

    respond(FramesToUs.answer(neighbour, PEER));
    assertThat(replies).containsExactly(neighbour.getHostAddress() + " at " + PEER);

    IntStream.range(0, 1_000).forEach(_ -> respond(FramesToUs.answer(neighbour, PEER)));
    assertThat(replies).as("a flood").hasSize(LinkProbeReplies.REPLIES_PER_PROBE);

    for (int probe = 0; probe < 1_000; probe++) {
      responder.expectReply(neighbour);
      respond(FramesToUs.answer(neighbour, PEER));
    }
    assertThat(replies).as("a flood among many probes").hasSize(LinkProbeReplies.TARGETS_MAX);
  }

  @Test
  void theRepliesToShortTimersLeaveRoomForThoseOfTheGateway() {
    InetAddress owner = sourceOf(/* ipv6= */ false);
    InetAddress gateway = InetAddress.ofLiteral("192.0.2.254");
    responder.expectReply(owner);
    for (int probe = 1; probe <= 500; probe++) {
      nanos += 2_000_000;
      respond(FramesToUs.answer(owner, PEER));
      if (probe % 25 == 0) {
        responder.expectReply(gateway);
        respond(FramesToUs.answer(gateway, ReferenceTable.STRANGER));
      }
    }

    assertThat(replies).filteredOn(it -> it.startsWith("192.0.2.254 ")).hasSize(20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAReplyToASurveyIsNoClaim(boolean ipv6) {
    InetAddress ip = targetOf(ipv6);
    responder.surveying(true);
    respond(FramesToUs.answer(ip, PEER));
    assertThat(claims).isEmpty();
    respond(Announcements.frames(ip, PEER, /* router= */ false).getFirst());
    assertThat(claims).as("an announcement").hasSize(1);

    nanos += 1_000_000_000L;
    respond(FramesToUs.answer(ip, PEER));
    assertThat(claims).as("a late reply").hasSize(2);

    nanos += 1_000_000_000L;
    responder.surveying(true);
    responder.surveying(false);
    respond(FramesToUs.answer(ip, PEER));
    assertThat(claims).as("a reply to a duplicate address probe").hasSize(3);
    assertThat(replies).containsExactly(ip.getHostAddress() + " at " + PEER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPortOfTheBondCountsAsTheLinkItself(boolean ipv6) {
    MacAddress port = ReferenceTable.STRANGER;
    responder.bondPorts(Set.of(port));

    for (byte[] frame : Announcements.frames(targetOf(ipv6), port, /* router= */ false)) {
      assertThat(responder.respond(frame, frame.length, new byte[Responder.LONGEST_ANSWER]))
          .isEqualTo(FrameDropReason.OWN_FRAME.verdict());
    }
    var refresh = WitnessProbe.unicastFrame(targetOf(ipv6), port, PEER, List.of(sourceOf(ipv6)));
    assertThat(respond(refresh.orElseThrow())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aUnicastProbeIsAnsweredByItsTargetOnly(boolean ipv6) {
    List<InetAddress> own = List.of(sourceOf(ipv6));

    assertThat(
            respond(
                WitnessProbe.unicastFrame(targetOf(ipv6), ReferenceTable.OWN, PEER, own)
                    .orElseThrow()))
        .isTrue();
    assertThat(
            respond(
                WitnessProbe.unicastFrame(targetOf(ipv6), ReferenceTable.STRANGER, PEER, own)
                    .orElseThrow()))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeferredIpIsAnsweredForAllButPeersWithAnAddress(boolean ipv6) {
    InetAddress ip = targetOf(ipv6);
    List<InetAddress> routable = List.of(sourceOf(ipv6));
    responder.defer(new Deferral(Set.of(ip), Set.of(PEER), Set.of()));

    assertThat(asks(ip, PEER, routable)).isFalse();
    assertThat(asks(ip, PEER, List.of(IpAddresses.linkLocal(PEER)))).isTrue();
    assertThat(asks(ip, ReferenceTable.STRANGER, routable)).isTrue();
    assertThat(asks(targetOf(!ipv6), PEER, List.of(sourceOf(!ipv6)))).isTrue();

    responder.defer(new Deferral(Set.of(ip), Set.of(), Set.copyOf(routable)));
    assertThat(asks(ip, ReferenceTable.STRANGER, routable)).isFalse();

    responder.defer(Deferral.NONE);
    assertThat(asks(ip, PEER, routable)).isTrue();
  }

  private static InetAddress targetOf(boolean ipv6) {
    return ipv6 ? ReferenceTable.V6 : ReferenceTable.V4;
  }

  private static InetAddress sourceOf(boolean ipv6) {
    return ipv6 ? ReferenceTable.V6_ASKER : ReferenceTable.V4_ASKER;
  }

  private boolean asks(InetAddress ip, MacAddress from, List<InetAddress> sources) {
    return respond(WitnessProbe.frame(ip, from, sources).orElseThrow());
  }

  private boolean respond(byte[] frame) {
    return responder.respond(frame, frame.length, new byte[Responder.LONGEST_ANSWER]) > 0;
  }
}
