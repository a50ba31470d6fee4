package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MemberId;
import dev.starling.membership.detect.Signal;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jgroups.Message;
import org.jgroups.protocols.TpHeader;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.Util;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class SignalEnvelopeTest {
  private static final MemberId ONE = MemberId.of("one", 0x0102_0304_0506_0708L);
  private static final MemberId TWO = MemberId.of("two", -2);
  private static final Signal PROBE = new Signal.Probe(7, 6, true, 5, false, true);

  @BeforeAll
  static void register() {
    WireIds.chooseLists();
    WireIds.register();
  }

  @Test
  void writesAndReadsTheBytesOfJGroups() throws IOException {
    for (SignalHeader header :
        List.of(
            SignalHeader.of(PROBE),
            SignalHeader.of(new Signal.Ack(3)),
            SignalHeader.of(new Signal.Hint(TWO)),
            SignalHeader.goodbye())) {
      byte[] data = serialize(ONE, TWO, header);

      assertThat(envelope(ONE, "lab").write(TWO, header)).isEqualTo(data);
      assertThat(envelope(TWO, "lab").read(data))
          .isNotNull()
          .satisfies(
              received -> {
                assertThat(received.from()).isEqualTo(ONE);
                assertThat(received.header().signal()).isEqualTo(header.signal());
              });
    }
  }

  @Test
  void leavesAnotherMembersOrClustersMessageToJGroups() throws IOException {
    byte[] data = serialize(ONE, TWO, SignalHeader.of(PROBE));

    assertThat(envelope(MemberId.of("two", -3), "lab").read(data)).isNull();
    assertThat(envelope(TWO, "lap").read(data)).isNull();
  }

  @Test
  void aCutMessageIsRefusedAndAChangedOneIsNeverTakenForTheOriginal() throws IOException {
    byte[] data = serialize(ONE, TWO, SignalHeader.of(new Signal.Ack(3)));
    SignalEnvelope envelope = envelope(TWO, "lab");

    for (int length = 0; length < data.length; length++) {
      assertThat(envelope.read(Arrays.copyOf(data, length))).isNull();
    }
    for (int bit = 0; bit < data.length * Byte.SIZE; bit++) {
      byte[] flipped = data.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      SignalEnvelope.Received received = envelope.read(flipped);
      if (received != null) {
        assertThat(serialize(received.from(), TWO, received.header())).isEqualTo(flipped);
      }
    }
  }

  /** The bytes alone, and in place of a header: a header that is read is sent on unchanged. */
  static void checkAnyBytes(byte[] bytes) {
    register();
    SignalEnvelope envelope = envelope(TWO, "lab");
    byte[] goodbye = envelope(ONE, "lab").write(TWO, SignalHeader.goodbye());
    byte[] other = envelope(ONE, "lab").write(TWO, SignalHeader.keysChanged());
    int at = Arrays.mismatch(goodbye, other);
    ByteBuffer wrapped = ByteBuffer.allocate(goodbye.length - 1 + bytes.length);
    wrapped.put(goodbye, 0, at).put(bytes).put(goodbye, at + 1, goodbye.length - at - 1);
    var _ = envelope.read(bytes);
    SignalEnvelope.Received first = envelope.read(wrapped.array());
    if (first != null && first.header().signal().isPresent()) {
      assertThat(first.from()).isEqualTo(ONE);
      assertThat(envelope.read(envelope(ONE, "lab").write(TWO, first.header())))
          .extracting(second -> second.header().signal())
          .isEqualTo(first.header().signal());
    }
  }

  private static SignalEnvelope envelope(MemberId self, String cluster) {
    return new SignalEnvelope(self, new TpHeader(cluster));
  }

  private static byte[] serialize(MemberId from, MemberId to, SignalHeader header)
      throws IOException {
    Message message = SignalEnvelope.message(to, header).setSrc(JGroupsAddresses.address(from));
    var out = new ByteArrayDataOutputStream();
    Util.writeMessage(message.putHeader(WireIds.TRANSPORT, new TpHeader("lab")), out, false);
    WireVersion.stamp(out.buffer(), 0);
    return Arrays.copyOf(out.buffer(), out.position());
  }
}
