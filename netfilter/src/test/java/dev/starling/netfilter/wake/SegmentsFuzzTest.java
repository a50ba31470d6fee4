package dev.starling.netfilter.wake;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

class SegmentsFuzzTest {
  @FuzzTest
  void theRstForAnAcceptedSegmentMirrorsIt(byte[] in) {
    Segments.Received read = Segments.parse(in, in.length);
    if (read == null) {
      return;
    }
    byte[] out = Segments.toClient(read.ip(), read.flow(), Segments.RST, read.acknowledged());
    boolean ipv6 = (in[0] & 0xf0) == 0x60;
    int source = ipv6 ? 8 : 12;
    int width = ipv6 ? 16 : 4;
    int tcp = ipv6 ? 40 : 4 * (in[0] & 0xf);
    assertThat(in[tcp + 13] & 0x16).isEqualTo(read.syn() ? 0x02 : read.rst() ? 0x04 : 0x10);
    var mirrored =
        ByteBuffer.allocate(2 * width + 8)
            .put(in, source + width, width)
            .put(in, source, width)
            .put(in, tcp + 2, 2)
            .put(in, tcp, 2)
            .put(in, tcp + 8, 4);
    byte[] summed = Arrays.copyOfRange(out, source, out.length);
    assertThat(summed).startsWith(mirrored.array());
    // The pseudo-header adds the protocol and the length.
    assertThat(new BigInteger(1, summed).mod(BigInteger.valueOf(0xffff)))
        .isEqualTo(0xffff - 6 - 20);
  }
}
