package dev.starling.core.announce.provider;

import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a member declares about one IP. On the wire the IP precedes a byte of flags and the count.
 *
 * @param calls how many of its calls have ended, modulo 65,536
 */
record CallReport(int flags, int calls) {
  static final int OWNS = 1;
  static final int CALLING = 2;

  /** The last call has failed, so the provider may yet execute it. */
  static final int FAILED = 4;

  /** The member has the address, and the last known route leads there. */
  static final int SERVES = 8;

  /** The owner's call has succeeded, and followed every other known call. */
  static final int CONFIRMED = 16;

  /** The owner knows of no member that serves the IP. */
  static final int UNSERVED = 32;

  static final CallReport NONE = new CallReport(0, 0);

  private static final int ENTRY_BYTES_MAX = 20;

  boolean has(int wanted) {
    return (flags & wanted) == wanted;
  }

  static @Nullable List<Byte> encode(SortedMap<ServiceIp, CallReport> reports) {
    ByteBuffer out = ByteBuffer.allocate(1 + reports.size() * ENTRY_BYTES_MAX);
    out.put((byte) reports.size());
    reports.forEach(
        (ip, report) -> {
          FieldCodec.putIp(out, ip);
          out.put((byte) report.flags).putShort((short) report.calls);
        });
    return reports.isEmpty() ? null : FieldCodec.written(out);
  }

  /** Reads a field; returns null if it is malformed. */
  static @Nullable SortedMap<ServiceIp, CallReport> parse(List<Byte> field) {
    return FieldCodec.read(
        field,
        in -> {
          SortedMap<ServiceIp, CallReport> reports = new TreeMap<>();
          for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            reports.put(
                FieldCodec.getIp(in),
                new CallReport(Byte.toUnsignedInt(in.get()), Short.toUnsignedInt(in.getShort())));
          }
          return reports;
        });
  }
}
