package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

class ChallengeFieldFuzzTest {
  @FuzzTest
  void aCompleteFieldIsWrittenBackAndAnyOtherIsRefused(byte[] bytes) {
    List<Byte> field = IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList();
    int challenges = bytes.length == 0 ? 0 : Byte.toUnsignedInt(bytes[0]);
    int countAt = 1 + 20 * challenges;
    int answers = bytes.length <= countAt ? 0 : Byte.toUnsignedInt(bytes[countAt]);
    int end = countAt + 1 + 9 * answers;

    ChallengeField read = ChallengeField.parse(field);
    assertThat(read != null).isEqualTo(challenges <= 32 && answers <= 128 && end <= bytes.length);
    if (read == null) {
      return;
    }
    // Trailing bytes and unknown flags are left to later builds.
    List<Byte> expected = new ArrayList<>(field.subList(0, end));
    for (int flagsAt = countAt + 9; flagsAt < end; flagsAt += 9) {
      expected.set(flagsAt, (byte) (bytes[flagsAt] & 1));
    }
    assertThat(Objects.requireNonNullElse(read.encode(), List.of((byte) 0, (byte) 0)))
        .isEqualTo(expected);
  }
}
