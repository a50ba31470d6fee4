package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.HolderReport;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * This speaker's {@link HolderReport} as a field of its description, the one message in which it
 * tells its peers all about itself.
 *
 * <p>That message has a limit, and the report grows with the number of IPs. If n1 held very many,
 * an uncut report would crowd out the other parts' fields, or exceed the limit. So the report gets
 * half of the free room, and leaves out the IPs that do not fit. {@link #keysMax} tells how many
 * do, so that the status can warn of the rest. The bytes are kept until the report or the room
 * changes, because encoding 1,000 IPs for each description would slow every step. See {@code
 * HolderReportTest.theRanksTakeNoRoomFromAThousandKeys}.
 */
public final class ReportField {
  private @Nullable HolderReport report;
  private @Nullable List<Byte> field;
  private int keysMax;
  private int bytesMax;

  public void set(@Nullable HolderReport next) {
    field = Objects.equals(next, report) ? field : null;
    report = next;
  }

  /** Fits the field into half of {@code room} bytes, and returns the room that remains. */
  public int fit(int room) {
    if (field == null || room / 2 != bytesMax) {
      bytesMax = room / 2;
      field = report == null ? null : encode(report);
    }
    return room - (field == null ? 0 : field.size());
  }

  /* A key takes four bytes, and one for its rank. Many absent nodes need the fixed reserve. */
  private @Nullable List<Byte> encode(HolderReport whole) {
    int surely = (bytesMax - HolderReport.HEAD_BYTES) / 4;
    keysMax = Math.max(surely, (bytesMax - HolderReport.HEAD_BYTES / 4) / 5);
    List<Byte> bytes = surely < 0 ? null : whole.encode(keysMax);
    if (bytes == null || bytes.size() <= bytesMax) {
      return bytes;
    }
    keysMax = surely;
    return whole.encode(surely);
  }

  public @Nullable List<Byte> bytes() {
    return field;
  }

  public int keysMax() {
    return keysMax;
  }
}
