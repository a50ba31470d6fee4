package dev.starling.speaker.core.bgp.plan;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Router;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A peer that one source gives this node.
 *
 * @param routerAs the AS that the source gives the node
 * @param routerId null if the source gives none
 * @param origin such as {@code settings}, {@code BGPPeer metallb-system/tor} or {@code Node n1}
 * @param sources where each field comes from, by its name in the settings; a field with its default
 *     is missing
 */
public record PeerCandidate(
    Neighbor neighbor,
    long routerAs,
    @Nullable ServiceIp routerId,
    String origin,
    SortedMap<String, String> sources) {
  public PeerCandidate {
    if (routerId != null) {
      Router.checkId(routerId);
    }
    sources = Collections.unmodifiableSortedMap(new TreeMap<>(sources));
  }
}
