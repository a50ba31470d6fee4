package dev.starling.core.connections.reset;

import dev.starling.election.ServiceIp;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * A hash table of the flows of one service IP, each with a mark that its user defines. A
 * <i>flow</i> is one TCP connection: the client's address, the client's port and the service's
 * port, in network order.
 *
 * <p>A node lists up to 100,000 flows of its own, and keeps twice as many for its peers, so that
 * their clients can be woken after a death. A map would need several objects for each. Those would
 * lengthen every garbage collection, and a speaker that pauses for too long loses its lease and
 * stops answering. So the table is four arrays that change in place. The flows have the indices 0
 * to {@code size() - 1}.
 */
final class FlowTable {
  private static final int CAPACITY_MIN = 4;

  private final int width;
  private final long salt;
  private byte[] flows = new byte[0];
  private int[] marks = new int[0];
  private int[] buckets = new int[0];
  private int[] next = new int[0];
  private int size;

  /** The random {@code salt} keeps clients from choosing flows that collide. */
  FlowTable(ServiceIp ip, long salt) {
    this.salt = salt;
    width = width(ip);
    resize();
  }

  static int width(ServiceIp ip) {
    return ip.isIpv6() ? 20 : 8;
  }

  int size() {
    return size;
  }

  byte[] flow(int index) {
    return Arrays.copyOfRange(flows, index * width, (index + 1) * width);
  }

  int mark(int index) {
    return marks[index];
  }

  void setMark(int index, int mark) {
    marks[index] = mark;
  }

  /** Returns the flow's index, or -1. */
  int find(byte[] flow) {
    int index = buckets[bucket(flow, 0)];
    while (index >= 0
        && !Arrays.equals(flows, index * width, (index + 1) * width, flow, 0, width)) {
      index = next[index];
    }
    return index;
  }

  /** Adds a flow that the table lacks. */
  void add(byte[] flow, int mark) {
    if (size == marks.length) {
      resize();
    }
    System.arraycopy(flow, 0, flows, size * width, width);
    marks[size] = mark;
    link(size++);
  }

  /** Removes a flow; the last one takes its index. */
  void remove(int index) {
    unlink(index);
    size--;
    if (index < size) {
      unlink(size);
      System.arraycopy(flows, size * width, flows, index * width, width);
      marks[index] = marks[size];
      link(index);
    }
    if (size + CAPACITY_MIN < marks.length / 3) {
      resize();
    }
  }

  void removeMarked(IntPredicate test) {
    for (int index = size - 1; index >= 0; index--) {
      if (test.test(marks[index])) {
        remove(index);
      }
    }
  }

  private void resize() {
    int capacity = size + size / 2 + CAPACITY_MIN;
    flows = Arrays.copyOf(flows, capacity * width);
    marks = Arrays.copyOf(marks, capacity);
    next = new int[capacity];
    buckets = new int[capacity / 2];
    Arrays.fill(buckets, -1);
    for (int index = 0; index < size; index++) {
      link(index);
    }
  }

  private void link(int index) {
    int bucket = bucket(flows, index * width);
    next[index] = buckets[bucket];
    buckets[bucket] = index;
  }

  private void unlink(int index) {
    int[] links = buckets;
    int at = bucket(flows, index * width);
    while (links[at] != index) {
      at = links[at];
      links = next;
    }
    links[at] = next[index];
  }

  private int bucket(byte[] bytes, int offset) {
    long hash = salt;
    for (int i = offset; i < offset + width; i++) {
      hash = (hash ^ (hash >>> 29) ^ (bytes[i] & 0xff)) * 0x9e3779b97f4a7c15L;
    }
    return (int) (hash >>> 33) % buckets.length;
  }
}
