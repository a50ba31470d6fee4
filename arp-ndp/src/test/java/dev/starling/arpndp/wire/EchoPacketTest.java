package dev.starling.arpndp.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EchoPacketTest {
  private static final long TOKEN = 0x0102030405060708L;
  private static final String REST = "0708" + "0009" + "0102030405060708" + "0000000000000009";
  private static final String ADDRESSES = "0000000040010000" + "c0000202" + "c0000201";
  private static final String REPLY = "4500002c" + ADDRESSES + "0000e8d1" + REST;
  private static final String WITH_OPTIONS = "46000030" + ADDRESSES + "010101000000e8d1" + REST;
  private static final String REPLY6 = "8100abcd" + REST;

  @Test
  void aRequestHasTheseBytes() {
    assertThat(new EchoPacket(false, TOKEN).request(9)).isEqualTo(bytes("0800e0d1" + REST));
    assertThat(new EchoPacket(true, TOKEN).request(9)).isEqualTo(bytes("80000000" + REST));
  }

  @ParameterizedTest
  @ValueSource(strings = {REPLY, WITH_OPTIONS, REPLY6})
  void aReplyGivesItsNumberOnlyWholeAndToItsSender(String hex) {
    boolean ipv6 = hex.equals(REPLY6);
    byte[] reply = bytes(hex);
    byte[] buffer = Arrays.copyOf(reply, 128);

    assertThat(new EchoPacket(ipv6, TOKEN).repliedNumber(buffer, reply.length)).hasValue(9);
    assertThat(new EchoPacket(ipv6, TOKEN).repliedNumber(buffer, reply.length - 1)).isEmpty();
    assertThat(new EchoPacket(ipv6, TOKEN + 1).repliedNumber(buffer, reply.length)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {REPLY, WITH_OPTIONS, REPLY6})
  void everyFlippedBitAndEveryLengthIsReadAsTheCheckReadsIt(String hex) {
    for (int bit = 0; bit < 4 * hex.length(); bit++) {
      byte[] flipped = bytes(hex);
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));
      EchoCheck.check(flipped);
    }
    for (int length = 0; length <= 128; length++) {
      EchoCheck.check(Arrays.copyOf(bytes(hex), length));
    }
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }
}
