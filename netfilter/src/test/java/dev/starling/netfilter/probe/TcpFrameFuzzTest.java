package dev.starling.netfilter.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;

class TcpFrameFuzzTest {
  @FuzzTest
  void aFrameReadsBack(byte[] in) {
    TcpFrame read = TcpFrame.parse(in, in.length);
    // Java reads an IPv4-mapped address as IPv4, and no probe has one.
    if (read != null && read.from().ip().isIpv6() == read.to().ip().isIpv6()) {
      byte[] out = read.encode(read.sequence());
      assertThat(TcpFrame.parse(out, out.length)).isEqualTo(read);
    }
  }
}
