package dev.starling.core.absence.restart;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.stream.IntStream;

class GraceServiceProbesFuzzTest {
  @FuzzTest
  void anAcceptedFieldIsWrittenBack(byte[] bytes) {
    List<Byte> field = IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList();
    List<MemberId> read = GraceServiceProbes.parse(field);
    if (read != null) {
      assertThat(field).startsWith(GraceServiceProbes.encode(read).toArray(Byte[]::new));
    }
  }
}
