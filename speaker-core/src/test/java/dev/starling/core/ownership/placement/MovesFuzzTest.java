package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.stream.IntStream;

class MovesFuzzTest {
  @FuzzTest
  void aFieldIsRefusedOrHasAsManyMovesAsItSays(byte[] bytes) {
    List<Moves.Move> moves =
        Moves.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (moves != null) {
      assertThat(moves).hasSize(Byte.toUnsignedInt(bytes[0]));
      assertThat(bytes).hasSizeGreaterThan(20 * moves.size());
    }
  }
}
