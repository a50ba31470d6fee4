package dev.starling.core.step.wire;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A part that adds fields to this speaker's description. All fields share one message. */
public interface FieldSource {
  /** Passes each field with its type, a constant of {@link FieldCodec}. A null is not sent. */
  void fields(BiConsumer<Integer, @Nullable List<Byte>> sink);

  /** Returns the bytes that this part needs before any other may {@link #fit} a field. */
  default int reservedBytes() {
    int[] bytes = {0};
    fields((_, field) -> bytes[0] += field == null ? 0 : field.size());
    return bytes[0];
  }

  /** Shortens the fields that list IPs to fit into {@code room} bytes, and returns the rest. */
  default int fit(int room) {
    return room;
  }
}
