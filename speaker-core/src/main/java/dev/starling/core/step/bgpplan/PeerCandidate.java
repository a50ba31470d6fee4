package dev.starling.core.step.bgpplan;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Router;
import java.util.Collections;
import java.util.Set;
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
    SortedMap<String, String> sources,
    References references) {
  /**
   * The objects that a BGPPeer names. frr-k8s merges two definitions of a session only if they
   * spell these alike.
   *
   * @param bfdProfile empty for none
   * @param bfdFields the fields that the BFDProfile has
   * @param secret the Secret with the password; empty for none
   */
  public record References(
      String namespace, String bfdProfile, Set<String> bfdFields, String secret) {
    public static final References NONE = new References("", "", Set.of(), "");
  }

  /** A peer that is no BGPPeer. */
  public PeerCandidate(
      Neighbor neighbor,
      long routerAs,
      @Nullable ServiceIp routerId,
      String origin,
      SortedMap<String, String> sources) {
    this(neighbor, routerAs, routerId, origin, sources, References.NONE);
  }

  public PeerCandidate {
    if (routerId != null) {
      Router.checkId(routerId);
    }
    sources = Collections.unmodifiableSortedMap(new TreeMap<>(sources));
  }
}
