package dev.starling.netfilter;

import dev.starling.arpndp.link.Netlink;
import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One kind of change that speakers make to a host. {@code footprint.Footprint} lists them all. */
public interface HostChange {
  /**
   * What is looked for.
   *
   * @param cluster null for the changes of all clusters
   * @param serviceIps as far as they are known
   */
  record Scope(
      Netlink host, NetlinkChannel tables, @Nullable String cluster, Set<ServiceIp> serviceIps) {}

  /** Undoes one change. */
  interface Removal {
    void run() throws IOException;
  }

  /** A change that is in force, with the line that reports its removal. */
  record Found(String report, Removal removal) {}

  /** Returns the changes in force that no other change needs, in the order of their removal. */
  List<Found> list(Scope scope) throws IOException;
}
