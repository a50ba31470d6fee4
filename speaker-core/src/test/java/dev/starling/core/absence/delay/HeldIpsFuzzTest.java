package dev.starling.core.absence.delay;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.stream.IntStream;

class HeldIpsFuzzTest {
  @FuzzTest
  void anAcceptedFieldSurvivesItsEncoding(byte[] bytes) {
    // A longer field may list more IPs than a speaker writes.
    int length = Math.min(bytes.length, 400);
    List<Byte> field = IntStream.range(0, length).mapToObj(i -> bytes[i]).toList();

    HeldIps read = HeldIps.parse(field);

    if (read != null) {
      assertThat(HeldIps.parse(read.encode())).isEqualTo(read);
    } else {
      assertThat(length < 2 || bytes[1] != 0).as("a field without groups is refused").isTrue();
    }
  }
}
