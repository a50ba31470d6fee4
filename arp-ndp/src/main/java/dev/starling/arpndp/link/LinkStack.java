package dev.starling.arpndp.link;

import static dev.starling.arpndp.link.NetlinkRequests.IFINFOMSG_BYTES;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.netlink.NetlinkSocket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads each link's parent and queueing discipline. Needs no capability. Not thread-safe. */
public final class LinkStack {
  private static final int RTM_GETQDISC = 38;
  private static final int TCMSG_BYTES = 20;
  private static final int TCA_KIND = 1;
  private static final int IFLA_LINK = 5;
  private static final int IFLA_LINK_NETNSID = 37;

  private final NetlinkChannel channel = NetlinkChannel.small(NetlinkSocket::route);

  /**
   * A link.
   *
   * @param parent the index of the link that it sends through, as a VLAN does; or 0
   * @param fq whether any of its queueing disciplines is {@code fq}
   */
  public record Layer(HostRouting.Card card, int parent, boolean fq) {}

  /** Returns all links of the calling thread's namespace. */
  public List<Layer> read() throws IOException {
    var links = new RoutingMessages();
    Map<Integer, Integer> parents = new HashMap<>();
    Set<Integer> fq = new HashSet<>();
    try (channel) {
      channel.exchange(
          NetlinkRequests.links(),
          in -> {
            links.take(in);
            if (in.findAfter(IFINFOMSG_BYTES, IFLA_LINK_NETNSID) == NetlinkReplyReader.ABSENT) {
              parents.put(
                  in.hostInt(NetlinkReplyReader.BODY, 4),
                  in.hostIntOr(in.findAfter(IFINFOMSG_BYTES, IFLA_LINK), 0));
            }
            return true;
          });
      // A kernel without queueing disciplines refuses this.
      channel.attempt(
          new NetlinkRequestWriter()
              .message(
                  RTM_GETQDISC,
                  NetlinkRequestWriter.DUMP,
                  NetlinkRequestWriter.struct(TCMSG_BYTES)),
          in -> {
            if (in.text(in.findAfter(TCMSG_BYTES, TCA_KIND)).equals("fq")) {
              fq.add(in.hostInt(NetlinkReplyReader.BODY, 4));
            }
            return true;
          });
    }
    List<Layer> layers = new ArrayList<>();
    links.cards.forEach(
        (index, card) -> {
          // For a veth, IFLA_LINK is its peer and not a parent.
          int parent = card.kind().equals("veth") ? 0 : parents.getOrDefault(index, 0);
          layers.add(new Layer(card, parent, fq.contains(index)));
        });
    return layers;
  }
}
