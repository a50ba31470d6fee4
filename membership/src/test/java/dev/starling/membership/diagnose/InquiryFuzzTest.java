package dev.starling.membership.diagnose;

import com.code_intelligence.jazzer.junit.FuzzTest;

final class InquiryFuzzTest {
  @FuzzTest
  void anyBytesAreAnInquiryANoticeOrNeither(byte[] bytes) {
    InquiryCheck.check(bytes);
  }
}
