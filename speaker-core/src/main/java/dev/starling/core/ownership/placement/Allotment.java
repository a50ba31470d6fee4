package dev.starling.core.ownership.placement;

import dev.starling.election.ServiceIp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The IPs that a node's {@link Allotter} has chosen for it, as the node declares them to its peers.
 * Immutable.
 *
 * <p>Among nodes of equal health and preference, an allotment decides before the hash. Each IP has
 * a <i>generation</i>, and the highest one wins. Suppose that n2 wants to take an IP that n1
 * declares with generation 5. n2 declares it with 6, and all members move it, without any further
 * agreement. Generation 1 marks the standby, which thus wins as soon as the owner is gone. Without
 * allotments, only the hash could choose among equal nodes, however unevenly.
 *
 * <p>On the wire: a list of IPs, and the generation of each as a varint (LEB128).
 *
 * @param generations not copied
 */
public record Allotment(SortedMap<ServiceIp, Integer> generations) {
  /** The generation of an IP that the node takes if the owner fails. */
  public static final int STANDBY = 1;

  /** The lowest generation of an owner. */
  public static final int FIRST = 2;

  public static final Allotment EMPTY = new Allotment(Collections.emptySortedMap());

  private static final int MORE = 128;
  private static final int BITS = 7;

  /** Returns the generation of an IP; 0 if the allotment lacks it. */
  public int of(ServiceIp ip) {
    return generations.getOrDefault(ip, 0);
  }

  /** Whether the node owns the IP, or is about to take it. */
  public boolean has(ServiceIp ip) {
    return of(ip) >= FIRST;
  }

  /** Writes as much as fits. Standby IPs are left out first, and then the newest. */
  void write(ByteBuffer out) {
    int start = out.position();
    if (write(out, generations)) {
      return;
    }
    List<ServiceIp> ips = new ArrayList<>(generations.keySet());
    ips.sort(Comparator.comparingLong(ip -> has(ip) ? of(ip) : Long.MAX_VALUE));
    int fitting = 0;
    int tooMany = ips.size();
    while (tooMany - fitting > 1) {
      int count = (fitting + tooMany) >>> 1;
      if (write(out.position(start), only(ips.subList(0, count)))) {
        fitting = count;
      } else {
        tooMany = count;
      }
    }
    write(out.position(start), only(ips.subList(0, fitting)));
  }

  private static boolean write(ByteBuffer out, SortedMap<ServiceIp, Integer> all) {
    if (IpListCodec.write(out, all.keySet()) < all.size()) {
      return false;
    }
    for (int generation : all.values()) {
      for (int left = generation; left > 0; left >>>= BITS) {
        if (!out.hasRemaining()) {
          return false;
        }
        out.put((byte) (left < MORE ? left : left | MORE));
      }
    }
    return true;
  }

  private SortedMap<ServiceIp, Integer> only(List<ServiceIp> ips) {
    SortedMap<ServiceIp, Integer> part = new TreeMap<>(generations);
    part.keySet().retainAll(new HashSet<>(ips));
    return part;
  }

  /** Reads an allotment, and signals a malformed one as {@code FieldCodec.read} expects. */
  static Allotment read(ByteBuffer in) {
    SortedMap<ServiceIp, Integer> generations = new TreeMap<>();
    for (ServiceIp ip : IpListCodec.read(in)) {
      long generation = 0;
      int next = MORE;
      for (int shift = 0; next >= MORE && shift < Integer.SIZE; shift += BITS) {
        next = Byte.toUnsignedInt(in.get());
        generation |= (long) (next % MORE) << shift;
      }
      if (next >= MORE || generation < STANDBY || generation > Integer.MAX_VALUE) {
        throw new IllegalArgumentException("generation " + generation);
      }
      generations.put(ip, (int) generation);
    }
    return new Allotment(generations);
  }
}
