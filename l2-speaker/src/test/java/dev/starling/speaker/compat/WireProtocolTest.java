package dev.starling.speaker.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Description;
import dev.starling.core.PeerMessage;
import dev.starling.core.announce.provider.ProviderRoutes;
import dev.starling.core.connections.balance.OfferField;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.core.step.wire.ProtocolBits;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.membership.MemberId;
import dev.starling.membership.ViewId;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The messages of wire protocol 1. The membership's tests pin the layers below them. */
class WireProtocolTest {
  @Test
  void messagesKeepTheirBytes() {
    MemberId n1 = MemberId.of("n1", 0x1112131415161718L);
    MemberId n2 = MemberId.of("n2", 0x2122232425262728L);
    var lost =
        List.of(
            new Subnet(ServiceIp.of("192.0.2.0"), 24), new Subnet(ServiceIp.of("2001:db8::"), 64));
    var described =
        new PeerMessage.Described(
            7,
            new ViewId(n1, 9),
            new Description(true, true, Examples.set("eth0", "eth1"), new TreeSet<>(lost)),
            true,
            new TreeSet<>(List.of(new MacAddress(0x020000000001L))),
            ProtocolBits.NONE);
    Map<String, PeerMessage> messages =
        Map.of(
            "described", described,
            "extended",
                new PeerMessage.Extended(
                    described, new TreeMap<>(Map.of(200, List.of((byte) 1, (byte) 2)))),
            "silence-question", new PeerMessage.SilenceQuestion(7, n1),
            "silence-confirmed", new PeerMessage.SilenceConfirmed(7, n1),
            "applied", new PeerMessage.Applied(7),
            "relayed", new PeerMessage.Relayed(n1, n2, described));

    Baseline.assertKept(
        "wire-protocol.txt",
        messages.entrySet().stream()
            .map(
                each ->
                    each.getKey()
                        + " "
                        + HexFormat.of().formatHex(PeerMessageCodec.encode(each.getValue())))
            .toList());
    messages.forEach(
        (name, message) ->
            assertThat(PeerMessageCodec.parse(PeerMessageCodec.encode(message)))
                .as(name)
                .isEqualTo(message));
  }

  @Test
  void fieldsKeepTheirTypes() {
    List<String> lines = new ArrayList<>();
    lines.add("field " + FieldCodec.LINK_REPORTS + " has the link reports");
    lines.add("field " + FieldCodec.SERVICE_LIST + " has the service list");
    lines.add("field " + FieldCodec.STANDING + " has the standing");
    lines.add("field " + FieldCodec.ROUTES + " has the routes");
    lines.add("field " + FieldCodec.RESTART + " has the restart grace");
    lines.add("field " + FieldCodec.HEALTH_CHALLENGES + " has the health challenges");
    lines.add("field " + FieldCodec.STALL + " has the stall grace");
    lines.add("field " + FieldCodec.SOURCE + " has the state of the plan source");
    lines.add("field " + FieldCodec.CONNECTIONS + " has the holders of connections");
    lines.add("field " + FieldCodec.SENIORITY + " has the seniority of holds");
    lines.add("field " + FieldCodec.DAMPING + " has the failback delays");
    lines.add("field " + FieldCodec.CUT_OFF + " says that the sender was cut off");
    lines.add("field " + FieldCodec.PATHS + " has the token of the path probes");
    lines.add("field " + OfferField.TYPE + " has the offers to serve balanced IPs");
    lines.add("field " + ProviderRoutes.FIELD_TYPE + " has the calls to a provider");
    lines.add("field " + FieldCodec.NOT_SERVING + " has the absent nodes that do not serve");
    lines.add("field " + FieldCodec.VOTE_ONLY + " marks a member that only votes");
    lines.add("field " + FieldCodec.HELD_IPS + " has the primaries");
    lines.add("field " + FieldCodec.PRIMARIES + " has the roles, terms and votes");
    lines.add("field " + FieldCodec.EARLY_CLAIMS + " has the wrong early claims");
    lines.add("field " + FieldCodec.MOVES + " has the moved services");
    Baseline.assertKept("wire-extensions.txt", lines);
  }

  @Test
  void noTwoFieldsHaveTheSameType() throws IllegalAccessException {
    Map<String, Integer> types = new TreeMap<>();
    for (Field constant : FieldCodec.class.getFields()) {
      types.put(constant.getName(), constant.getInt(null));
    }

    types.put("the offers", OfferField.TYPE);
    types.put("the calls to a provider", ProviderRoutes.FIELD_TYPE);

    assertThat(types).containsEntry("LINK_REPORTS", FieldCodec.LINK_REPORTS);
    assertThat(types.values()).as("the types %s", types).doesNotHaveDuplicates();
  }
}
