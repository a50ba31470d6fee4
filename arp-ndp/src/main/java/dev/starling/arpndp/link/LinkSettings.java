package dev.starling.arpndp.link;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.wire.IpAddresses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Changes the sysctls of links, and records their former values. For one thread.
 *
 * <p>A record is a throw route in {@link RouteTable#RECORD_TABLE}: 127.0.0.0 plus the link's index,
 * with the metric 256 times the setting plus its former value. Unlike a file, it outlasts a Pod,
 * belongs to the network namespace, and ends with the boot as the change does.
 */
public final class LinkSettings {
  /** The setting that stands for the qdisc {@code clsact}. The others are a {@link Sysctl#id}. */
  public static final int QDISC = 255;

  private static final int LINK_BITS = 0xff_ffff;

  /** The value that a setting of the link with this index had before a speaker changed it. */
  public record Former(int link, int setting, int value) {}

  private final Netlink netlink;
  private final RouteTable routes;
  private Set<Former> seen = Set.of();

  public LinkSettings(Netlink netlink) {
    this.netlink = netlink;
    routes = new NetlinkRoutes(netlink);
  }

  /** Raises a sysctl to the speaker's value, unless the link has vanished. */
  public void raise(int link, Sysctl sysctl) throws IOException {
    Integer now = sysctlsOf(link).get(sysctl);
    if (now != null && now < sysctl.wanted) {
      // Another program has set this value since any earlier record.
      for (int value = 0; value < sysctl.wanted; value++) {
        forget(new Former(link, sysctl.id, value));
      }
      record(new Former(link, sysctl.id, now));
      write(link, sysctl, sysctl.wanted);
    }
  }

  /** Sets a sysctl back, unless another program has changed it since. */
  public void restore(Former former, Sysctl sysctl) throws IOException {
    if (isInForce(former)) {
      write(former.link, sysctl, former.value);
    }
    forget(former);
  }

  public List<Former> list() throws IOException {
    return routes.list(false).stream()
        .filter(it -> it.table() == RouteTable.RECORD_TABLE)
        .map(
            it ->
                new Former(
                    ByteBuffer.wrap(it.to().getAddress()).getInt() & LINK_BITS,
                    (int) it.metric() >> Byte.SIZE,
                    (int) it.metric() & 0xff))
        .toList();
  }

  public void record(Former former) throws IOException {
    if (former.link <= LINK_BITS) {
      routes.add(routeOf(former), RouteTable.FOREVER);
    }
  }

  public void forget(Former former) throws IOException {
    routes.remove(routeOf(former));
  }

  /**
   * Restores the records that have vanished since the last call, as a network manager deletes
   * foreign routes. Removes those of vanished links.
   */
  public void repair() throws IOException {
    Set<Former> present = new HashSet<>(list());
    for (Former each : seen) {
      if (!present.contains(each)
          && isInForce(each)
          && present.stream().noneMatch(it -> it.link == each.link && it.setting == each.setting)) {
        record(each);
        present.add(each);
      }
    }
    Set<Integer> links = new HashSet<>();
    if (!present.isEmpty()) {
      netlink.devices().forEach(it -> links.add(it.index()));
    }
    for (Former each : present) {
      if (!links.contains(each.link)) {
        forget(each);
      }
    }
    seen = present;
  }

  private boolean isInForce(Former former) throws IOException {
    return sysctlsOf(former.link).entrySet().stream()
        .anyMatch(
            it ->
                former.setting == QDISC
                    || (it.getKey().id == former.setting && it.getKey().wanted == it.getValue()));
  }

  /** Returns none for a link that has vanished. */
  private Map<Sysctl, Integer> sysctlsOf(int link) throws IOException {
    return netlink.change(NetlinkRequests.link(link), NetlinkException.ENODEV).sysctls;
  }

  private void write(int link, Sysctl sysctl, int value) throws IOException {
    netlink.change(NetlinkRequests.setSysctl(link, sysctl.id, value), NetlinkException.ENODEV);
  }

  private static RouteTable.Entry routeOf(Former former) {
    byte[] to = ByteBuffer.allocate(Integer.BYTES).putInt((127 << 24) | former.link).array();
    int metric = (former.setting << Byte.SIZE) | (former.value & 0xff);
    return new RouteTable.Entry(
        IpAddresses.ipv4(to, 0),
        32,
        metric,
        RouteTable.RECORD_TABLE,
        null,
        0,
        null,
        /* onLink= */ false);
  }
}
