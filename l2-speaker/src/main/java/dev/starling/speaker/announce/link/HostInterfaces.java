package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.Interfaces;
import dev.starling.core.announce.l2.LinkPlan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Looks up the network interfaces of this host. */
public final class HostInterfaces implements LinkPlan.Interfaces {
  @Override
  public @Nullable String withAddress(InetAddress address) {
    try {
      NetworkInterface found = NetworkInterface.getByInetAddress(address);
      return found == null ? null : found.getName();
    } catch (SocketException e) {
      return null;
    }
  }

  @Override
  public SortedSet<String> names() {
    return Interfaces.ethernet();
  }

  @Override
  public List<String> likeliestFirst(SortedSet<String> names) {
    return Interfaces.likeliestFirst(names);
  }

  @Override
  public boolean forwardsIpv6(String name) {
    try (var sysctl =
        Files.newInputStream(Path.of("/proc/sys/net/ipv6/conf", name, "forwarding"))) {
      return sysctl.read() > '0';
    } catch (IOException _) {
      // The interface is absent, or has no IPv6.
      return false;
    }
  }
}
