package dev.starling.core.absence.restart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestartFieldWireTest {
  /** A later build may append bytes. */
  @Test
  void theFieldKeepsItsReleasedBytes() {
    byte[] bytes = HexFormat.of().parseHex("00007530" + "01" + "01" + "0000000000000007" + "0000");
    List<Byte> released = IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList();

    RestartField field = RestartField.parse(released);

    assertThat(field.graceMillis()).isEqualTo(30_000);
    assertThat(field.restarting()).isTrue();
    assertThat(field.absent()).containsOnlyKeys(7L);
    assertThat(field.encode(RestartField.BYTES_MAX).subList(0, bytes.length)).isEqualTo(released);
  }
}
