package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A {@code vrrp_instance} of one host.
 *
 * @param group the name of its sync group
 * @param master whether its initial state is MASTER
 * @param failback in milliseconds, or {@link #NEVER}
 * @param source its own address, if the file names it
 * @param trackers the first member of a sync group also has the group's trackers and notifications
 * @param link its own interface, if a failure of that is a fault
 * @param scripts what each tracker and notification runs, by its line
 */
record Instance(
    Directive block,
    String routerId,
    @Nullable String group,
    int priority,
    boolean master,
    long failback,
    List<Vip> vips,
    @Nullable ServiceIp source,
    List<Peer> peers,
    List<Tracker> trackers,
    List<Notification> notifications,
    @Nullable String link,
    Map<Directive, ScriptText> scripts) {
  static final long NEVER = Long.MAX_VALUE;

  /** A virtual address. {@code ip} is null if it is not usable, {@code link} if none is named. */
  record Vip(Directive entry, @Nullable ServiceIp ip, @Nullable String link) {
    /** The slash and the prefix length, or the empty string if the line has only the address. */
    String prefix() {
      String length = entry.keyword().replaceFirst("^[^/]*", "");
      return length.equals(ip != null && ip.isIpv6() ? "/128" : "/32") ? "" : length;
    }

    /** Whether {@code address} is of the same family, and outside the prefix that the line has. */
    boolean excludes(ServiceIp address) {
      String length = prefix();
      if (ip == null || ip.isIpv6() != address.isIpv6() || !length.matches("/[0-9]{1,3}")) {
        return false;
      }
      byte[] own = ip.address().getAddress();
      int hostBits = 8 * own.length - Integer.parseInt(length.substring(1));
      BigInteger other = new BigInteger(1, address.address().getAddress());
      return hostBits > 0 && new BigInteger(1, own).xor(other).bitLength() > hostBits;
    }
  }

  /** An entry of {@code unicast_peer}; {@code address} is null if a speaker cannot use it. */
  record Peer(Directive entry, @Nullable ServiceIp address) {}

  /**
   * A {@code notify} script.
   *
   * @param state MASTER, BACKUP, FAULT or STOP; null for the script that runs in all of them
   * @param type INSTANCE or GROUP
   * @param name of the instance or the group
   */
  record Notification(
      Directive directive,
      Script script,
      @Nullable String state,
      String type,
      String name,
      int priority) {}

  String name() {
    return block.value();
  }
}
