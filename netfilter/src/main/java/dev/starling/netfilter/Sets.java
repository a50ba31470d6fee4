package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;

/** Adds sets to a batch. Their elements expire. */
public final class Sets {
  public static final int FLAGS = 3;
  public static final int KEY_TYPE = 4;
  public static final int KEY_LENGTH = 5;
  private static final int SET_DESCRIPTION = 9;
  private static final int SET_ID = 10;
  private static final int SET_TIMEOUT = 11;
  private static final int DESCRIPTION_SIZE = 1;
  private static final int FLAG_TIMEOUT = 0x10;
  private static final int FLAG_DYNAMIC = 0x20;
  private static final int TYPE_IPV4_ADDR = 7;
  private static final int TYPE_IPV6_ADDR = 8;
  public static final int TYPE_PORT = 13;
  public static final int TYPE_BITS = 6;
  public static final int ELEMENTS = 3;
  public static final int ELEMENT_KEY = 1;

  /** An attribute has at most 64 KiB. */
  private static final int ELEMENTS_MAX = 1_024;

  private Sets() {}

  public static void addIps(
      Batch batch, Family family, String set, Set<ServiceIp> ips, Duration lifetime)
      throws IOException {
    add(batch, family, set, ips.size(), lifetime)
        .u32(FLAGS, FLAG_TIMEOUT)
        .u32(KEY_TYPE, addressType(family))
        .u32(KEY_LENGTH, family.addressBytes);
    for (List<byte[]> part : parts(ips.stream().map(ServiceIp::toBytes).toList())) {
      elements(batch.add(Batch.NEW_ELEMENTS, family), set, part);
      batch.commitIfLarge();
    }
  }

  /** Splits keys into the parts that fit one message. */
  public static List<List<byte[]>> parts(List<byte[]> keys) {
    return keys.stream().gather(Gatherers.windowFixed(ELEMENTS_MAX)).toList();
  }

  /** Completes a message that adds or deletes elements. */
  public static void elements(NetlinkRequestWriter out, String set, List<byte[]> keys) {
    out.text(Batch.SET_NAME, set).nest(ELEMENTS);
    keys.forEach(
        key ->
            out.nest(Batch.LIST_ELEMENT)
                .nest(ELEMENT_KEY)
                .bytes(Batch.DATA_VALUE, key)
                .end()
                .end());
    out.end();
  }

  /** Adds a set that {@link Rule#sourceExceeds} fills, unless it exists. */
  public static void addSources(
      Batch batch, Family family, String set, int size, Duration lifetime) {
    add(batch, family, set, size, lifetime)
        .u32(FLAGS, FLAG_TIMEOUT | FLAG_DYNAMIC)
        .u32(KEY_TYPE, addressType(family))
        .u32(KEY_LENGTH, family.addressBytes);
  }

  /** Adds a set that rules fill with {@link Rule#addresses}, unless it exists. */
  public static void addClients(
      Batch batch, Family family, String set, int size, Duration lifetime) {
    add(batch, family, set, size, lifetime)
        .u32(FLAGS, FLAG_TIMEOUT | FLAG_DYNAMIC)
        .u32(KEY_TYPE, addressType(family) << TYPE_BITS | addressType(family))
        .u32(KEY_LENGTH, 2 * family.addressBytes);
  }

  /** Adds a set that rules fill with {@link Rule#flow}s, unless it exists. */
  public static void addFlows(Batch batch, Family family, String set, int size, Duration lifetime) {
    int endpoint = addressType(family) << TYPE_BITS | TYPE_PORT;
    add(batch, family, set, size, lifetime)
        .u32(FLAGS, FLAG_TIMEOUT | FLAG_DYNAMIC)
        .u32(KEY_TYPE, endpoint << (2 * TYPE_BITS) | endpoint)
        .u32(KEY_LENGTH, 2 * (family.addressBytes + Integer.BYTES));
  }

  private static NetlinkRequestWriter add(
      Batch batch, Family family, String set, int size, Duration lifetime) {
    return add(batch, family, set, 0, size)
        .bytes(SET_TIMEOUT, ByteBuffer.allocate(Long.BYTES).putLong(lifetime.toMillis()).array());
  }

  /** Begins a set or a map of at most {@code size} elements. */
  public static NetlinkRequestWriter add(Batch batch, Family family, String set, int id, int size) {
    return batch
        .add(Batch.NEW_SET, family)
        .text(Batch.SET_NAME, set)
        .u32(SET_ID, id)
        .nest(SET_DESCRIPTION)
        .u32(DESCRIPTION_SIZE, size)
        .end();
  }

  public static int addressType(Family family) {
    return family == Family.IPV4 ? TYPE_IPV4_ADDR : TYPE_IPV6_ADDR;
  }
}
