package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.ObjectReader;
import java.nio.charset.StandardCharsets;

/** Reads broken texts in tests. */
final class ReadingFaults {
  private ReadingFaults() {}

  /** Whether the text is refused, or is nothing, or is no object at all. */
  static boolean brokenOff(ObjectReader<?> reader, String text) {
    return InputsCheck.object(reader, text.getBytes(StandardCharsets.UTF_8)) == null;
  }

  /** Reads the text with each of its bits changed: it is an object as it should be, or none. */
  static void flipEachBit(ObjectReader<?> reader, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    for (int bit = 0; bit < bytes.length * Byte.SIZE; bit++) {
      bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      InputsCheck.object(reader, bytes);
      bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    }
  }
}
