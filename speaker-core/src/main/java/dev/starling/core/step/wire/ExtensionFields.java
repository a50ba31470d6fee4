package dev.starling.core.step.wire;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes the type-length-value fields of a {@code PeerMessage.Extended}. */
public final class ExtensionFields {
  /** The most fields in one message. */
  public static final int COUNT_MAX = 32;

  /** The most bytes in all values of one message. */
  public static final int BYTES_MAX = 16_384;

  private static final int HEADER_BYTES = 3;

  private ExtensionFields() {}

  public static SortedMap<Integer, List<Byte>> checkedCopy(SortedMap<Integer, List<Byte>> fields) {
    SortedMap<Integer, List<Byte>> copy = new TreeMap<>();
    fields.forEach((type, value) -> copy.put(type, List.copyOf(value)));
    if (copy.size() > COUNT_MAX || valueBytes(copy) > BYTES_MAX) {
      throw new IllegalArgumentException(
          copy.size() + " fields of " + valueBytes(copy) + " bytes exceed the limit");
    }
    if (!copy.isEmpty() && (copy.firstKey() < 0 || copy.lastKey() > 255)) {
      throw new IllegalArgumentException("a field type is not in 0..255: " + copy.keySet());
    }
    return Collections.unmodifiableSortedMap(copy);
  }

  public static byte[] encode(SortedMap<Integer, List<Byte>> fields) {
    ByteBuffer out = ByteBuffer.allocate(1 + HEADER_BYTES * fields.size() + valueBytes(fields));
    out.put((byte) fields.size());
    fields.forEach(
        (type, value) -> {
          out.put(type.byteValue()).putShort((short) value.size());
          value.forEach(out::put);
        });
    return out.array();
  }

  /** Reads the fields from a buffer that is not empty; null if they are cut short or too large. */
  public static @Nullable SortedMap<Integer, List<Byte>> read(ByteBuffer in) {
    int count = Byte.toUnsignedInt(in.get());
    if (count > COUNT_MAX) {
      return null;
    }
    SortedMap<Integer, List<Byte>> fields = new TreeMap<>();
    int budget = BYTES_MAX;
    for (int i = 0; i < count; i++) {
      if (in.remaining() < HEADER_BYTES) {
        return null;
      }
      int type = Byte.toUnsignedInt(in.get());
      int length = Short.toUnsignedInt(in.getShort());
      budget -= length;
      if (budget < 0 || length > in.remaining()) {
        return null;
      }
      fields.put(type, Stream.generate(in::get).limit(length).toList());
    }
    return fields;
  }

  private static int valueBytes(SortedMap<Integer, List<Byte>> fields) {
    return fields.values().stream().mapToInt(List::size).sum();
  }
}
