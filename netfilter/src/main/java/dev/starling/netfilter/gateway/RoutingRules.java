package dev.starling.netfilter.gateway;

import dev.starling.arpndp.link.RouteTable;
import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.netlink.NetlinkSocket;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.netfilter.Family;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entries of {@code ip rule} that have Starling's protocol number. For one thread. */
public final class RoutingRules implements AutoCloseable {
  public static final int MAIN_TABLE = 254;
  public static final int SUPPRESS_NONE = -1;

  private static final int RTM_NEWRULE = 32;
  private static final int RTM_DELRULE = 33;
  private static final int RTM_GETRULE = 34;
  private static final int HEADER_BYTES = 12;
  private static final byte FR_ACT_TO_TBL = 1;
  private static final int FRA_DST = 1;
  private static final int FRA_SRC = 2;
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_SUPPRESS_PREFIXLEN = 14;
  private static final int FRA_TABLE = 15;
  private static final int FRA_FWMASK = 16;
  private static final int FRA_PROTOCOL = 21;

  /**
   * A rule that looks a table up.
   *
   * @param mark one of {@link ReplyMarks}, or 0 for any
   * @param suppress the rule ignores a route whose prefix has at most this length
   */
  public record Entry(
      int priority,
      @Nullable ServiceIp from,
      int mark,
      @Nullable Subnet to,
      int table,
      int suppress) {}

  private final NetlinkChannel kernel = NetlinkChannel.small(NetlinkSocket::route);

  /** Returns the rules by ascending priority number. Needs no capability. */
  public List<Entry> list(Family family) throws IOException {
    List<Entry> rules = new ArrayList<>();
    ByteBuffer header = NetlinkRequestWriter.struct(HEADER_BYTES).put((byte) family.number);
    // A kernel without rules for the family reports an error, and has none.
    kernel.attempt(
        new NetlinkRequestWriter().message(RTM_GETRULE, NetlinkRequestWriter.DUMP, header),
        in ->
            in.number(in.findAfter(HEADER_BYTES, FRA_PROTOCOL)) != RouteTable.PROTOCOL
                || rules.add(read(in)));
    return rules;
  }

  private static Entry read(NetlinkReplyReader in) throws IOException {
    ServiceIp to = address(in, FRA_DST);
    return new Entry(
        in.hostIntOr(in.findAfter(HEADER_BYTES, FRA_PRIORITY), 0),
        address(in, FRA_SRC),
        in.hostIntOr(in.findAfter(HEADER_BYTES, FRA_FWMARK), 0),
        to == null ? null : new Subnet(to, in.u8(NetlinkReplyReader.BODY, 1)),
        in.hostIntOr(in.findAfter(HEADER_BYTES, FRA_TABLE), 0),
        in.hostIntOr(in.findAfter(HEADER_BYTES, FRA_SUPPRESS_PREFIXLEN), SUPPRESS_NONE));
  }

  private static @Nullable ServiceIp address(NetlinkReplyReader in, int type) throws IOException {
    int attribute = in.findAfter(HEADER_BYTES, type);
    return attribute == NetlinkReplyReader.ABSENT ? null : ServiceIp.ofBytes(in.address(attribute));
  }

  public void add(Family family, Entry rule) throws IOException {
    // With EXCLUSIVE, some kernels take a rule for the duplicate of one with more selectors.
    kernel.send(request(RTM_NEWRULE, NetlinkRequestWriter.CREATE, family, rule));
  }

  /** Removes a listed rule, if it is still there. */
  public void remove(Family family, Entry rule) throws IOException {
    kernel.ifPresent(request(RTM_DELRULE, 0, family, rule), _ -> true);
  }

  private static NetlinkRequestWriter request(int type, int flags, Family family, Entry rule) {
    ByteBuffer header = NetlinkRequestWriter.struct(HEADER_BYTES).put((byte) family.number);
    header.put((byte) (rule.to == null ? 0 : rule.to.length()));
    header.put((byte) (rule.from == null ? 0 : Byte.SIZE * family.addressBytes));
    NetlinkRequestWriter out =
        new NetlinkRequestWriter().message(type, flags, header.put(7, FR_ACT_TO_TBL));
    if (rule.to != null) {
      out.address(FRA_DST, rule.to.first().address());
    }
    if (rule.from != null) {
      out.address(FRA_SRC, rule.from.address());
    }
    if (rule.mark != 0) {
      out.hostInt(FRA_FWMARK, rule.mark)
          .hostInt(FRA_FWMASK, (rule.mark & ReplyMarks.REQUEST) == 0 ? ReplyMarks.MASK : -1);
    }
    return out.hostInt(FRA_PRIORITY, rule.priority)
        .hostInt(FRA_TABLE, rule.table)
        .hostInt(FRA_SUPPRESS_PREFIXLEN, rule.suppress)
        .bytes(FRA_PROTOCOL, (byte) RouteTable.PROTOCOL);
  }

  @Override
  public void close() {
    kernel.close();
  }
}
