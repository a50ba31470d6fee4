package dev.starling.membership.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InquiryTest {
  private static final String INQUIRY = "ffff061f0a026e31026e32";
  private static final String NOTICE = "00534c431f0a16477688";

  @Test
  void theBytesAreStable() {
    Inquiry inquiry = new Inquiry(false, true, true, 7946, "n1", "n2");
    assertThat(inquiry.encode()).asHexString().isEqualToIgnoringCase(INQUIRY);
    assertThat(Inquiry.decode(HexFormat.of().parseHex(INQUIRY + "99"))).contains(inquiry);
    assertThat(ClusterNotice.of(7946, "blue").encode()).asHexString().isEqualToIgnoringCase(NOTICE);
  }

  @ParameterizedTest
  @ValueSource(strings = {INQUIRY, NOTICE})
  void everyPrefixAndEveryFlippedBitIsReadRightOrRefused(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    for (int length = 0; length <= bytes.length; length++) {
      InquiryCheck.check(Arrays.copyOf(bytes, length));
    }
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      InquiryCheck.check(flipped);
    }
  }
}
