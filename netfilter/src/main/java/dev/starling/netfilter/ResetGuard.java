package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkSocket;
import dev.starling.arpndp.netlink.Request;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a host from resetting other hosts' connections while its {@link ForwardingTable} is
 * missing. For one thread.
 *
 * <p>The kernel's RST for an unknown connection has the window 0. The table changes that to 1, and
 * a tc filter drops each one that still has 0. {@code flush ruleset} does not reach tc, and a saved
 * ruleset does not contain it.
 */
public final class ResetGuard implements AutoCloseable {
  static final String CHAIN = "approve";

  /** After a source NAT. */
  private static final int HOOK_PRIORITY = 300;

  private static final int FILTER_PRIORITY = 946;
  private static final int NEW_QDISC = 36;
  private static final int NEW_FILTER = 44;
  private static final int DELETE_FILTER = 45;
  private static final int TCMSG_BYTES = 20;
  private static final int CLSACT_HANDLE = 0xffff_0000;
  private static final int CLSACT_PARENT = 0xffff_fff1;
  private static final int EGRESS = 0xffff_fff3;
  private static final int TCA_KIND = 1;
  private static final int TCA_OPTIONS = 2;
  private static final int BPF_LENGTH = 4;
  private static final int BPF_PROGRAM = 5;
  private static final int BPF_FLAGS = 8;
  private static final int DIRECT_ACTION = 1;
  private static final int ALL_HANDLES = 0;

  private final NetlinkChannel netlink = NetlinkChannel.large(NetlinkSocket::route);
  private final Map<Integer, Set<ServiceIp>> guarded = new HashMap<>();
  private final Set<Integer> refused = new HashSet<>();
  private final int handle;

  public ResetGuard(String cluster) {
    this(cluster.hashCode() << 1 | 1);
  }

  private ResetGuard(int handle) {
    this.handle = handle;
  }

  /** Adds the chain that lets the RSTs from the set {@code ips} pass the filter. */
  static void approve(Batch batch, Family family, String ips) {
    batch.emptyHook(family, CHAIN, Batch.POSTROUTING, HOOK_PRIORITY);
    new Rule(batch, family, CHAIN)
        .resetOfUnknownConnection()
        .sourceIn(ips)
        .leavesHost()
        .setWindow(1)
        .proceed();
  }

  /**
   * Guards these IPs on the links with these indexes, and nothing else. A link that fails is tried
   * again when the IPs change.
   */
  public void set(Set<Integer> links, Set<ServiceIp> ips) throws IOException {
    for (int link : Set.copyOf(guarded.keySet())) {
      if (!links.contains(link)) {
        guarded.remove(link);
        refused.remove(link);
        write(link, Set.of());
      }
    }
    for (int link : links) {
      if (!ips.equals(guarded.put(link, ips))) {
        refused.add(link);
        // A new qdisc pauses the link for an instant, so it does not wait for the first move.
        netlink.send(
            message(NEW_QDISC, link, CLSACT_HANDLE, CLSACT_PARENT, 0).text(TCA_KIND, "clsact"));
        write(link, ips);
        refused.remove(link);
      }
    }
  }

  /** Whether all of these IPs are guarded. */
  public boolean covers(Set<ServiceIp> ips) {
    return !ips.isEmpty()
        && ips.size() <= ResetFilter.IPS_MAX
        && refused.isEmpty()
        && guarded.containsValue(ips);
  }

  private void write(int link, Set<ServiceIp> ips) throws IOException {
    for (Family family : Family.values()) {
      List<ServiceIp> own = ips.stream().filter(ip -> Family.of(ip) == family).sorted().toList();
      if (own.isEmpty()) {
        // The link, its qdisc or the filter may be missing.
        var _ = netlink.attempt(filter(DELETE_FILTER, link, family), _ -> true);
      } else {
        byte[] program = ResetFilter.of(family, own);
        byte[] length = new byte[2];
        Request.struct(2).putShort((short) (program.length / Long.BYTES)).get(0, length);
        Request out = filter(NEW_FILTER, link, family).nest(TCA_OPTIONS).bytes(BPF_LENGTH, length);
        netlink.send(out.bytes(BPF_PROGRAM, program).hostInt(BPF_FLAGS, DIRECT_ACTION).end());
      }
    }
  }

  private Request filter(int type, int link, Family family) {
    boolean ipv6 = family == Family.IPV6;
    char protocol =
        Request.struct(2).put(HexFormat.of().parseHex(ipv6 ? "86dd" : "0800")).getChar(0);
    int priority = FILTER_PRIORITY + (ipv6 ? 1 : 0);
    return message(type, link, handle, EGRESS, priority << 16 | protocol).text(TCA_KIND, "bpf");
  }

  private static Request message(int type, int link, int handle, int parent, int info) {
    ByteBuffer header = Request.struct(TCMSG_BYTES).putInt(0).putInt(link).putInt(handle);
    return new Request()
        .message(
            type, type == DELETE_FILTER ? 0 : Request.CREATE, header.putInt(parent).putInt(info));
  }

  /**
   * Removes the filters that a crashed speaker has left.
   *
   * @param cluster null for all clusters
   */
  public static void removeOf(@Nullable String cluster) throws IOException {
    try (var guard = cluster == null ? new ResetGuard(ALL_HANDLES) : new ResetGuard(cluster)) {
      for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
        guard.write(link.getIndex(), Set.of());
      }
    }
  }

  @Override
  public void close() {
    netlink.close();
  }
}
