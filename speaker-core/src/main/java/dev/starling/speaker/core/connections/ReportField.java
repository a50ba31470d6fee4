package dev.starling.speaker.core.connections;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** This speaker's {@link HolderReport} as a field of its description, encoded once per change. */
final class ReportField {
  private @Nullable HolderReport report;
  private @Nullable List<Byte> field;
  private int keysMax;

  void set(@Nullable HolderReport next) {
    field = Objects.equals(next, report) ? field : null;
    report = next;
  }

  /** Fits the field into half of {@code room} bytes, and returns the room that remains. */
  int fit(int room) {
    int max = (room / 2 - HolderReport.HEAD_BYTES) / 4;
    if (field == null || max != keysMax) {
      keysMax = max;
      field = report == null || max < 0 ? null : report.encode(max);
    }
    return room - (field == null ? 0 : field.size());
  }

  @Nullable List<Byte> bytes() {
    return field;
  }

  int keysMax() {
    return keysMax;
  }
}
