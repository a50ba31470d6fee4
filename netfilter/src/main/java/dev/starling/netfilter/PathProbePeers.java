package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.Map;

/**
 * The map by which a {@link PathProbeChain} finds the peer of a probe. A rule could read the
 * address from the packet, but nft 1.1 cannot load such a rule from a saved ruleset. For one
 * thread.
 */
public final class PathProbePeers implements AutoCloseable {
  static final String NAME = "probed";

  private static final int SET_FLAGS = 3;
  private static final int SET_KEY_TYPE = 4;
  private static final int SET_KEY_LENGTH = 5;
  private static final int SET_DATA_TYPE = 6;
  private static final int SET_DATA_LENGTH = 7;
  private static final int SET_ID = 10;
  private static final int FLAG_MAP = 0x8;
  private static final int TYPE_IPV4_ADDR = 7;
  private static final int TYPE_IPV6_ADDR = 8;
  private static final int TYPE_PORT = 13;
  private static final int ELEMENTS = 3;
  private static final int ELEMENT_KEY = 1;
  private static final int ELEMENT_DATA = 2;

  private final NetlinkChannel netlink = NetlinkChannel.netfilter();
  private final String table;

  public PathProbePeers(String table) {
    this.table = table;
  }

  /** Creates the map, or leaves it as it is. */
  static void addMap(Batch batch, Family family) {
    batch
        .add(Batch.NEW_SET, family)
        .text(Batch.SET_NAME, NAME)
        .u32(SET_ID, 0)
        .u32(SET_FLAGS, FLAG_MAP)
        .u32(SET_KEY_TYPE, TYPE_PORT)
        .u32(SET_KEY_LENGTH, Short.BYTES)
        .u32(SET_DATA_TYPE, family == Family.IPV4 ? TYPE_IPV4_ADDR : TYPE_IPV6_ADDR)
        .u32(SET_DATA_LENGTH, family.addressBytes);
  }

  /** Replaces the peers of a family, by the source ports of their probes; at most 1,000. */
  public void set(Family family, Map<Integer, ServiceIp> peers) throws IOException {
    var batch = new Batch(netlink, table);
    batch.delete(Batch.DELETE_ELEMENTS, family).text(Batch.SET_NAME, NAME);
    if (!peers.isEmpty()) {
      NetlinkRequestWriter out =
          batch.add(Batch.NEW_ELEMENTS, family).text(Batch.SET_NAME, NAME).nest(ELEMENTS);
      peers.forEach(
          (port, peer) -> {
            out.nest(Batch.LIST_ELEMENT).nest(ELEMENT_KEY).u16(Batch.DATA_VALUE, port).end();
            out.nest(ELEMENT_DATA).bytes(Batch.DATA_VALUE, peer.address().getAddress()).end().end();
          });
      out.end();
    }
    batch.commit();
  }

  @Override
  public void close() {
    netlink.close();
  }
}
