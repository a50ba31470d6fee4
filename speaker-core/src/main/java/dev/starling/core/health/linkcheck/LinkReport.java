package dev.starling.core.health.linkcheck;

import dev.starling.core.PeerMessage;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.wire.FieldCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a member tells its peers of one service link.
 *
 * <p>On the wire a field has the number of reports (1 byte), and for each the name, the number of
 * addresses (1 byte), each address with its prefix length (1 byte), the reach (1 byte), {@code
 * everAnswered} (1 byte), and the three counters (8 bytes each). A name or address follows its
 * length (1 byte).
 *
 * @param addresses one for each subnet, which the peers probe
 * @param everAnswered whether a probe on this link was ever answered
 * @param challenge above 0 while the link is silent and the member asks whether its peers' links
 *     are too; higher than every counter that the member has seen
 * @param peerProof the highest challenge after which a peer's host has answered this member
 * @param witnessProof the highest challenge after which a witness has answered this member
 */
record LinkReport(
    String name,
    List<LinkAddress> addresses,
    Reach reach,
    boolean everAnswered,
    long challenge,
    long peerProof,
    long witnessProof) {
  static final int LINKS_MAX = 16;
  static final int ADDRESSES_MAX = 4;
  private static final int BYTES_MAX = 43 + 18 * ADDRESSES_MAX;
  private static final List<Reach> WIRE_ORDER = List.of(Reach.NONE, Reach.PEER, Reach.WITNESS);

  LinkReport {
    addresses = List.copyOf(addresses);
  }

  long highestCounter() {
    return Math.max(challenge, Math.max(peerProof, witnessProof));
  }

  static List<Byte> encode(List<LinkReport> reports) {
    ByteBuffer out = ByteBuffer.allocate(1 + BYTES_MAX * reports.size());
    out.put((byte) reports.size());
    for (LinkReport report : reports) {
      FieldCodec.putBytes(out, report.name.getBytes(StandardCharsets.UTF_8));
      out.put((byte) report.addresses.size());
      for (LinkAddress address : report.addresses) {
        FieldCodec.putIp(out, address.ip());
        out.put((byte) address.subnet().length());
      }
      out.put((byte) WIRE_ORDER.indexOf(report.reach)).put((byte) (report.everAnswered ? 1 : 0));
      out.putLong(report.challenge).putLong(report.peerProof).putLong(report.witnessProof);
    }
    return FieldCodec.written(out);
  }

  /** Returns the reports in a field, or null if it is malformed. */
  static @Nullable List<LinkReport> parse(List<Byte> field) {
    return FieldCodec.read(
        field, in -> Stream.generate(() -> read(in)).limit(upTo(LINKS_MAX, in)).toList());
  }

  private static LinkReport read(ByteBuffer in) {
    String name = new String(FieldCodec.getBytes(in), StandardCharsets.UTF_8);
    if (!PeerMessage.isLinkName(name)) {
      throw new IllegalArgumentException("not the name of a link");
    }
    List<LinkAddress> addresses = new ArrayList<>();
    for (int left = upTo(ADDRESSES_MAX, in); left > 0; left--) {
      addresses.add(new LinkAddress(FieldCodec.getIp(in), Byte.toUnsignedInt(in.get())));
    }
    Reach reach = WIRE_ORDER.get(upTo(WIRE_ORDER.size() - 1, in));
    return new LinkReport(
        name, addresses, reach, upTo(1, in) == 1, in.getLong(), in.getLong(), in.getLong());
  }

  private static int upTo(int max, ByteBuffer in) {
    int value = Byte.toUnsignedInt(in.get());
    if (value > max) {
      throw new IllegalArgumentException(value + " exceeds " + max);
    }
    return value;
  }
}
