package dev.starling.core.connections.pathtest;

import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a member that drains connections tells its peers, so that they can test a move to it.
 *
 * <p>n1 can probe the path to n2 only with n2's token, because n2's rules return no other probe.
 * And if n2's settings lack the drain of one IP, a move of that IP breaks its connections although
 * every probe passes. The keys let n1 warn of that ({@code
 * PathSimTest.aPeerThatLacksTheDrainOfOneIpIsAProblemAndCountsItsConnections}).
 *
 * <p>On the wire: the token (8 bytes), {@code drained} (1), the number of keys (1), and the keys (4
 * each).
 *
 * @param token makes its rules return a probe; 0 until the kernel has these rules
 * @param drained whether the keys are those of its IPs with a drain, or of those without. It sends
 *     the shorter list, which seldom changes
 * @param keys the lowest {@link HolderReport#key}s, in order
 */
record PathField(long token, boolean drained, List<Integer> keys) {
  static final int KEYS_MAX = 128;

  static PathField of(Set<ServiceIp> drained, Set<ServiceIp> others) {
    boolean fewer = drained.size() < others.size();
    Stream<Integer> keys = (fewer ? drained : others).stream().map(HolderReport::key);
    return new PathField(0, fewer, keys.sorted().limit(KEYS_MAX).toList());
  }

  PathField withToken(long next) {
    return new PathField(next, drained, keys);
  }

  boolean listsTheSame(PathField other) {
    return drained == other.drained && keys.equals(other.keys);
  }

  /** Whether the member is known not to drain the IP. */
  boolean lacks(ServiceIp ip) {
    int key = HolderReport.key(ip);
    boolean known = keys.size() < KEYS_MAX || key <= keys.getLast();
    return known && keys.contains(key) != drained;
  }

  List<Byte> encode() {
    ByteBuffer out = ByteBuffer.allocate(10 + 4 * keys.size());
    out.putLong(token).put((byte) (drained ? 1 : 0)).put((byte) keys.size());
    keys.forEach(out::putInt);
    return FieldCodec.written(out);
  }

  /** Returns null for a malformed field. */
  static @Nullable PathField decode(List<Byte> field) {
    return FieldCodec.read(
        field,
        in ->
            new PathField(
                in.getLong(),
                (in.get() & 1) != 0,
                Stream.generate(in::getInt).limit(Byte.toUnsignedInt(in.get())).toList()));
  }
}
