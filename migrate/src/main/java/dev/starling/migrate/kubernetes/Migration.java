package dev.starling.migrate.kubernetes;

import dev.starling.kube.client.json.JsonTree;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a switch to Starling needs, and what it would do.
 *
 * @param origins the objects of the load balancers that were found
 * @param guides the names of their pages in docs/guides
 * @param values the Helm values, as YAML
 * @param passwords where each entry of {@link #PASSWORD_SECRET} comes from
 * @param notes differences that cost no IP
 * @param risks what may silence an address, or makes the outcomes unreliable
 * @param cleanup the arguments of each kubectl command that removes leftovers
 */
public record Migration(
    Set<String> origins,
    Set<String> guides,
    String namespace,
    String values,
    Map<String, String> passwords,
    List<ServiceOutcome> outcomes,
    Set<String> notes,
    Set<String> risks,
    List<List<String>> cleanup) {
  public static final String PASSWORD_SECRET = Draft.PASSWORD_SECRET;

  /** Examines a cluster. {@code namespace} is that for the speakers, or empty for the default. */
  public static Migration of(ClusterReader reader, String namespace) {
    var draft = new Draft(Inventory.read(reader));
    if (!namespace.isEmpty()) {
      draft.namespace = namespace;
    }
    KubeVip.convert(draft);
    Cilium.convert(draft);
    MetalLb.convert(draft, namespace);
    draft.cluster.nodes().stream()
        .filter(node -> !Inventory.isReady(node))
        .forEach(
            node -> draft.note(node, "it is not Ready, and the outcomes assume that it will be"));
    JsonTree values = draft.values();
    List<ServiceOutcome> outcomes =
        draft.origins.isEmpty() ? List.of() : new Prediction(draft, values).outcomes();
    return new Migration(
        draft.origins,
        draft.guides,
        draft.namespace,
        Trees.yaml(values),
        draft.passwords,
        outcomes,
        draft.notes,
        draft.risks,
        Cleanup.commands(draft));
  }

  public boolean isSafe() {
    return risks.isEmpty() && outcomes.stream().noneMatch(ServiceOutcome::isLoss);
  }
}
