package dev.starling.netfilter;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.LinkSettings;
import dev.starling.arpndp.link.Netlink;
import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.netlink.NetlinkSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
  private static final int DELETE_QDISC = 37;
  private static final int NEW_FILTER = 44;
  private static final int DELETE_FILTER = 45;
  private static final int GET_FILTER = 46;
  private static final int TCMSG_BYTES = 20;
  private static final int CLSACT_HANDLE = 0xffff_0000;
  private static final int CLSACT_PARENT = 0xffff_fff1;
  private static final int INGRESS = 0xffff_fff2;
  private static final int EGRESS = 0xffff_fff3;
  private static final int TCA_KIND = 1;
  private static final int TCA_OPTIONS = 2;
  private static final int BPF_LENGTH = 4;
  private static final int BPF_PROGRAM = 5;
  private static final int BPF_FLAGS = 8;
  private static final int DIRECT_ACTION = 1;

  private final NetlinkChannel netlink = NetlinkChannel.large(NetlinkSocket::route);
  private final Map<Integer, Set<ServiceIp>> guarded = new HashMap<>();
  private final Set<Integer> refused = new HashSet<>();
  private final int handle;

  public ResetGuard(String cluster) {
    handle = handleOf(cluster);
  }

  private static int handleOf(String cluster) {
    return cluster.hashCode() << 1 | 1;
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
        if (netlink.attempt(
                qdisc(
                    NEW_QDISC, NetlinkRequestWriter.CREATE | NetlinkRequestWriter.EXCLUSIVE, link),
                _ -> true)
            == 0) {
          new LinkSettings(new Netlink())
              .record(new LinkSettings.Former(link, LinkSettings.QDISC, 0));
        }
        // This fails if another kind of qdisc has the place.
        netlink.send(qdisc(NEW_QDISC, NetlinkRequestWriter.CREATE, link));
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
        NetlinkRequestWriter.struct(2)
            .putShort((short) (program.length / Long.BYTES))
            .get(0, length);
        NetlinkRequestWriter out =
            filter(NEW_FILTER, link, family).nest(TCA_OPTIONS).bytes(BPF_LENGTH, length);
        netlink.send(out.bytes(BPF_PROGRAM, program).hostInt(BPF_FLAGS, DIRECT_ACTION).end());
      }
    }
  }

  private NetlinkRequestWriter filter(int type, int link, Family family) {
    boolean ipv6 = family == Family.IPV6;
    char protocol =
        NetlinkRequestWriter.struct(2)
            .put(HexFormat.of().parseHex(ipv6 ? "86dd" : "0800"))
            .getChar(0);
    int priority = FILTER_PRIORITY + (ipv6 ? 1 : 0);
    return message(
            type,
            type == DELETE_FILTER ? 0 : NetlinkRequestWriter.CREATE,
            link,
            handle,
            EGRESS,
            priority << 16 | protocol)
        .text(TCA_KIND, "bpf");
  }

  private static NetlinkRequestWriter qdisc(int type, int flags, int link) {
    return message(type, flags, link, CLSACT_HANDLE, CLSACT_PARENT, 0).text(TCA_KIND, "clsact");
  }

  private static NetlinkRequestWriter message(
      int type, int flags, int link, int handle, int parent, int info) {
    ByteBuffer header =
        NetlinkRequestWriter.struct(TCMSG_BYTES).putInt(0).putInt(link).putInt(handle);
    return new NetlinkRequestWriter().message(type, flags, header.putInt(parent).putInt(info));
  }

  public static List<HostChange.Found> filters(HostChange.Scope scope) throws IOException {
    String cluster = scope.cluster();
    List<HostChange.Found> found = new ArrayList<>();
    try (var kernel = NetlinkChannel.large(NetlinkSocket::route)) {
      for (HostNetwork.Device link : scope.host().devices()) {
        for (Filter each : list(kernel, link.index(), EGRESS)) {
          if (each.isGuard() && (cluster == null || each.handle == handleOf(cluster))) {
            NetlinkRequestWriter removal =
                message(DELETE_FILTER, 0, link.index(), each.handle, EGRESS, each.info);
            found.add(
                new HostChange.Found(
                    "removed the tc filter of " + link.name(),
                    () -> delete(removal.text(TCA_KIND, "bpf"))));
          }
        }
      }
    }
    return found;
  }

  /** A qdisc in which another program has a filter becomes that program's. */
  public static List<HostChange.Found> qdiscs(HostChange.Scope scope) throws IOException {
    var settings = new LinkSettings(scope.host());
    List<HostChange.Found> found = new ArrayList<>();
    try (var kernel = NetlinkChannel.large(NetlinkSocket::route)) {
      for (LinkSettings.Former each : settings.list()) {
        if (each.setting() == LinkSettings.QDISC) {
          boolean empty =
              list(kernel, each.link(), EGRESS).isEmpty()
                  && list(kernel, each.link(), INGRESS).isEmpty();
          found.add(
              new HostChange.Found(
                  empty ? "removed the qdisc clsact" : "left the qdisc clsact to another program",
                  () -> {
                    if (empty) {
                      delete(qdisc(DELETE_QDISC, 0, each.link()));
                    }
                    settings.forget(each);
                  }));
        }
      }
    }
    return found;
  }

  private record Filter(int handle, int info) {
    boolean isGuard() {
      return handle != 0 && List.of(FILTER_PRIORITY, FILTER_PRIORITY + 1).contains(info >>> 16);
    }
  }

  private static List<Filter> list(NetlinkChannel kernel, int link, int parent) throws IOException {
    List<Filter> all = new ArrayList<>();
    var _ =
        kernel.attempt(
            message(GET_FILTER, NetlinkRequestWriter.DUMP, link, 0, parent, 0),
            in ->
                all.add(
                    new Filter(
                        in.hostInt(NetlinkReplyReader.BODY, 8),
                        in.hostInt(NetlinkReplyReader.BODY, 16))));
    return all;
  }

  /* The link may have vanished. */
  private static void delete(NetlinkRequestWriter request) throws IOException {
    try (var kernel = NetlinkChannel.small(NetlinkSocket::route)) {
      var _ = kernel.attempt(request, _ -> true);
    }
  }

  @Override
  public void close() {
    netlink.close();
  }
}
