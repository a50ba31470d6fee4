package dev.starling.core.step.bgpplan;

import dev.starling.frr.model.BfdProfile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings for BGP that need Kubernetes to be resolved.
 *
 * @param peers those of {@code bgp.peers} that have a node selector
 * @param pools those of {@code kubernetes.pools} that routers reach, by name
 */
public record ClusterSettings(
    List<SelectedPeer> peers, Map<String, Pool> pools, List<Discovery> discoveries) {
  public static final ClusterSettings NONE = new ClusterSettings(List.of(), Map.of(), List.of());

  public ClusterSettings {
    peers = List.copyOf(peers);
    pools = Map.copyOf(pools);
    discoveries = List.copyOf(discoveries);
  }

  /** Returns the keys of the annotations that a Node may give a peer in. */
  public Set<String> annotations() {
    return discoveries.stream()
        .flatMap(each -> each.fromAnnotations().values().stream())
        .collect(Collectors.toSet());
  }

  /**
   * One term of a node selector; all terms must hold.
   *
   * @param value null if only the presence of the label counts
   */
  public record LabelTerm(String key, @Nullable String value, boolean negated) {}

  /** A peer of the nodes that have these labels. */
  public record SelectedPeer(List<LabelTerm> nodes, PeerCandidate peer) {}

  /**
   * How the IPs of a pool are announced.
   *
   * @param advertisement null if routers have static routes only
   */
  public record Pool(
      boolean layer2,
      @Nullable Advertisement advertisement,
      boolean ownerOnly,
      List<LabelTerm> nodes) {}

  /**
   * One entry of {@code bgp.autodiscovery}. Its maps are keyed by the name of a peer's setting.
   *
   * @param name of its peers; null for each one's address
   * @param defaults valid values, written as an annotation would have them
   */
  public record Discovery(
      @Nullable String name,
      Map<String, String> fromLabels,
      Map<String, String> fromAnnotations,
      Map<String, String> defaults,
      @Nullable String passwordSecret,
      boolean multihop,
      boolean gracefulRestart,
      boolean dualStack,
      @Nullable BfdProfile bfd) {
    /** Returns the names of the options that differ from their defaults. */
    public List<String> optionsGiven() {
      return Stream.of(
              multihop ? "multihop" : "",
              gracefulRestart ? "gracefulRestart" : "",
              dualStack ? "dualStack" : "",
              bfd != null ? "bfd" : "")
          .filter(option -> !option.isEmpty())
          .toList();
    }
  }
}
