package dev.starling.settings.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What a file says about the speakers.
 *
 * @param bind null if the file has no good one
 * @param byAddress the name of each speaker, this node included
 * @param names null where the file does not name all nodes
 */
public record Speakers(
    String node,
    @Nullable InetAddress bind,
    Map<InetAddress, String> byAddress,
    @Nullable SortedSet<String> names) {
  /** Returns this node and its peers. */
  public static Speakers of(
      String node,
      @Nullable InetAddress bind,
      List<SpeakerSettings.Peer> peers,
      @Nullable SortedSet<String> names) {
    Map<InetAddress, String> byAddress = new HashMap<>();
    peers.forEach(peer -> byAddress.put(peer.address().getAddress(), peer.name()));
    if (bind != null) {
      byAddress.put(bind, node);
    }
    return new Speakers(node, bind, byAddress, names);
  }

  /** Only there the file does not name the nodes. */
  boolean onKubernetes() {
    return names == null;
  }

  /** Returns the node that has an address. Speakers on one host share the loopback addresses. */
  @Nullable String at(ServiceIp ip) {
    return ip.address().isLoopbackAddress() ? null : byAddress.get(ip.address());
  }
}
