package dev.starling.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardTest {
  @Test
  void eachItemIsInOneShard() {
    List<String> all = List.of("a", "b", "c", "d", "e");

    assertThat(Shard.parse("1/1").of(all)).isEqualTo(all);
    assertThat(Shard.parse("1/2").of(all)).containsExactly("a", "c", "e");
    assertThat(Shard.parse("2/2").of(all)).containsExactly("b", "d");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2", "0/2", "3/2", "1/0", "a/b"})
  void aWrongShardIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Shard.parse(text))
        .withMessageContaining("K from 1 to N");
  }
}
