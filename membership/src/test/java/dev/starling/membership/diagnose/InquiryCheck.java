package dev.starling.membership.diagnose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;

/** What must hold for any bytes that are read as an inquiry or a notice. */
final class InquiryCheck {
  private InquiryCheck() {}

  static void check(byte[] bytes) {
    assertThat(Inquiry.decode(bytes)).isEqualTo(expectedInquiry(bytes));
    Optional<ClusterNotice> notice = ClusterNotice.decode(bytes, 0, bytes.length);
    boolean marked =
        bytes.length == 10
            && bytes[0] == 0
            && bytes[1] == 'S'
            && bytes[2] == 'L'
            && bytes[3] == 'C';
    assertThat(notice.isPresent()).isEqualTo(marked);
    notice.ifPresent(read -> assertThat(read.encode()).isEqualTo(bytes));
  }

  private static Optional<Inquiry> expectedInquiry(byte[] bytes) {
    if (bytes.length < 7 || bytes[0] != -1 || bytes[1] != -1) {
      return Optional.empty();
    }
    int second = 6 + (bytes[5] & 0xff);
    if (second >= bytes.length || second + (bytes[second] & 0xff) >= bytes.length) {
      return Optional.empty();
    }
    return Optional.of(
        new Inquiry(
            (bytes[2] & 1) != 0,
            (bytes[2] & 2) != 0,
            (bytes[2] & 4) != 0,
            (bytes[3] & 0xff) << 8 | (bytes[4] & 0xff),
            new String(bytes, 6, second - 6, UTF_8),
            new String(bytes, second + 1, bytes[second] & 0xff, UTF_8)));
  }
}
