package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Password;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The section {@code bgp}, with the entries of all nodes.
 *
 * @param shared the single settings; it has no peers
 * @param profiles the BFD profiles, by name
 */
public record BgpSection(
    BgpSettings shared,
    FrrSettings frr,
    SortedMap<String, BfdProfile> profiles,
    List<PeerEntry> peers,
    List<StaticEntry> staticBfd,
    List<ClusterSettings.Discovery> discoveries) {
  /** A file without the section. */
  public static final BgpSection NONE =
      new BgpSection(
          BgpSettings.NONE, FrrSettings.DEFAULT, new TreeMap<>(), List.of(), List.of(), List.of());

  public BgpSection {
    profiles = Collections.unmodifiableSortedMap(new TreeMap<>(profiles));
    peers = List.copyOf(peers);
    staticBfd = List.copyOf(staticBfd);
    discoveries = List.copyOf(discoveries);
  }

  /** Returns the BGP peers of one node. */
  public List<PeerEntry> peersOf(String node) {
    return peers.stream().filter(peer -> peer.appliesTo(node)).toList();
  }

  /** Returns the section as it applies to one node. */
  public BgpSettings settingsOf(String node) {
    return new BgpSettings(
        shared.enabled(),
        shared.localAs(),
        shared.routerId(),
        shared.listenPort(),
        shared.fastWithdrawal(),
        shared.announceDelay(),
        peersOf(node).stream()
            .filter(peer -> peer.selector().isEmpty())
            .map(PeerEntry::candidate)
            .toList(),
        staticBfd.stream().filter(entry -> entry.appliesTo(node)).map(StaticEntry::peer).toList());
  }

  /** Returns what only the cluster can resolve for one node. */
  public ClusterSettings clusterOf(String node, Map<String, ClusterSettings.Pool> pools) {
    return new ClusterSettings(
        peersOf(node).stream()
            .filter(peer -> !peer.selector().isEmpty())
            .map(peer -> new ClusterSettings.SelectedPeer(peer.selector(), peer.candidate()))
            .toList(),
        pools,
        discoveries);
  }

  /** Returns the section with the contents of password files, by {@link PeerEntry#passwordFile}. */
  public BgpSection withPasswords(Map<String, Password> passwords) {
    List<PeerEntry> secured =
        peers.stream()
            .map(
                peer ->
                    peer.passwordFile() == null
                        ? peer
                        : peer.with(passwords.get(peer.passwordFile())))
            .toList();
    return new BgpSection(shared, frr, profiles, secured, staticBfd, discoveries);
  }
}
