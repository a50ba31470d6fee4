package dev.starling.core.ownership.damping;

import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a member declares about its own failures and those of its peers, as a field of its
 * description. It affects no election.
 *
 * <p>Suppose that n1 crashes again and again. Each new speaker starts without a count, and would
 * take its IPs back at once. So its successor n2 counts the failures, and reports them to n1 in
 * this field. The field also has the sender's own delays, so that the status of any node can show
 * them.
 *
 * <p>On the wire: the sender's own {@link Count}; the number of delays (1 byte) and each as an IP
 * behind its length, the failures (1 byte) and {@code leftMillis} (4 bytes); the number of reports
 * (1 byte) and each as a node's hash (8 bytes) and a count. A count is its serial number (4 bytes),
 * the failures (1 byte) and a byte of flags (1 waiting).
 */
record DampingField(Count own, List<Delay> delays, List<Report> reports) {
  /** The limit of each list. */
  static final int ENTRIES_MAX = 32;

  /** What a member declares by sending nothing. */
  static final DampingField NONE = new DampingField(Count.NONE, List.of(), List.of());

  private static final int BYTES_MAX = 8 + ENTRIES_MAX * (22 + 14);
  private static final int WAITING = 1;

  /**
   * The failures of a node as a whole.
   *
   * @param serial grows with each failure and outlasts forgetting, so the higher one is newer and a
   *     failure that several nodes report counts once
   * @param waiting whether the node has yet to serve its delay
   */
  record Count(int serial, int failures, boolean waiting) {
    static final Count NONE = new Count(0, 0, false);

    Count next() {
      return new Count(
          Math.min(serial, Integer.MAX_VALUE - 1) + 1,
          Math.min(failures + 1, FailbackBackoff.FAILURES_MAX),
          true);
    }
  }

  /**
   * A delay of the sender.
   *
   * @param ip an IP of the service; null for the whole node
   * @param leftMillis when the field was written; {@link #UNFIT} before the delay begins
   */
  record Delay(@Nullable ServiceIp ip, int failures, int leftMillis) {
    static final int UNFIT = -1;
  }

  /** The count of another node, by the hash of its name. */
  record Report(long node, Count count) {}

  /** Cuts the lists to their limit. */
  DampingField {
    delays = delays.stream().limit(ENTRIES_MAX).toList();
    reports = reports.stream().limit(ENTRIES_MAX).toList();
  }

  /** Reads a field; a malformed one declares nothing. */
  static DampingField parse(List<Byte> field) {
    return Objects.requireNonNullElse(FieldCodec.read(field, DampingField::read), NONE);
  }

  private static DampingField read(ByteBuffer in) {
    Count own = count(in);
    List<Delay> delays = new ArrayList<>();
    for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
      byte[] ip = FieldCodec.getBytes(in);
      int failures = Byte.toUnsignedInt(in.get());
      int leftMillis = Math.clamp(in.getInt(), Delay.UNFIT, (int) FailbackBackoff.DELAY_MILLIS_MAX);
      delays.add(new Delay(ip.length == 0 ? null : FieldCodec.ip(ip), failures, leftMillis));
    }
    List<Report> reports = new ArrayList<>();
    for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
      reports.add(new Report(in.getLong(), count(in)));
    }
    return new DampingField(own, delays, reports);
  }

  private static Count count(ByteBuffer in) {
    return new Count(
        Math.max(0, in.getInt()), Byte.toUnsignedInt(in.get()), (in.get() & WAITING) != 0);
  }

  List<Byte> encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
    put(out, own).put((byte) delays.size());
    for (Delay delay : delays) {
      ServiceIp ip = delay.ip();
      FieldCodec.putBytes(out, ip == null ? new byte[0] : ip.address().getAddress());
      out.put((byte) delay.failures()).putInt(delay.leftMillis());
    }
    out.put((byte) reports.size());
    reports.forEach(report -> put(out.putLong(report.node()), report.count()));
    return FieldCodec.written(out);
  }

  private static ByteBuffer put(ByteBuffer out, Count count) {
    return out.putInt(count.serial())
        .put((byte) count.failures())
        .put((byte) (count.waiting() ? WAITING : 0));
  }
}
