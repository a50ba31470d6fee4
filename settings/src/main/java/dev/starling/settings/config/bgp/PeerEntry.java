package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * One element of {@code bgp.peers}.
 *
 * @param path such as {@code bgp.peers[2]}
 * @param nodes null for every node
 * @param selector the labels that a Node must have; empty for any
 * @param passwordFile as the file spells it
 */
public record PeerEntry(
    String path,
    PeerCandidate candidate,
    @Nullable SortedSet<String> nodes,
    List<ClusterSettings.LabelTerm> selector,
    @Nullable String passwordFile) {
  public Neighbor neighbor() {
    return candidate.neighbor();
  }

  public boolean appliesTo(String node) {
    return nodes == null || nodes.contains(node);
  }

  /** Whether the session is iBGP. */
  public boolean isInternal() {
    return neighbor().remoteAs().isInternalTo(neighbor().localAs());
  }

  PeerEntry with(@Nullable Password password) {
    Neighbor was = neighbor();
    var secured =
        new Neighbor(
            was.name(),
            was.address(),
            was.port(),
            was.remoteAs(),
            was.localAs(),
            was.source(),
            was.timers(),
            password,
            was.multihop(),
            was.gracefulRestart(),
            was.dualStack(),
            was.bfd());
    return new PeerEntry(
        path,
        new PeerCandidate(
            secured,
            candidate.routerAs(),
            candidate.routerId(),
            candidate.origin(),
            candidate.sources()),
        nodes,
        selector,
        passwordFile);
  }
}
