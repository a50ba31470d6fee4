package dev.starling.migrate.kubernetes;

import dev.starling.ipam.model.Leftovers;
import dev.starling.kube.client.json.JsonTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The arguments of the kubectl commands that remove leftovers. Each may run twice. */
final class Cleanup {
  private Cleanup() {}

  static List<List<String>> commands(Draft draft) {
    List<List<String>> commands = new ArrayList<>();
    for (JsonTree service : draft.cluster.services()) {
      if (draft.misfits.contains(service.key()) && draft.served.containsKey(service.key())) {
        draft.note(
            service, "the cleanup skips it, because its leftovers keep it from being renumbered");
      } else if (draft.classes.contains(Inventory.classOf(service))) {
        add(service, draft.hasKubeVipProvider && draft.served.containsKey(service.key()), commands);
      }
    }
    draft.leases.forEach(
        (namespace, names) ->
            commands.add(
                Stream.concat(
                        Stream.of("--namespace=" + namespace, "delete", "--ignore-not-found"),
                        names.stream().map(name -> "lease/" + name))
                    .toList()));
    return commands;
  }

  private static void add(JsonTree service, boolean provided, List<List<String>> commands) {
    boolean labelled = Leftovers.hasLabel(service.labels());
    // Otherwise the finalizer may belong to another cloud provider.
    boolean finalized =
        (labelled || provided)
            && service.texts("metadata", "finalizers").contains(Leftovers.FINALIZER);
    JsonTree metadata =
        JsonTree.of(
            "labels",
                labelled
                    ? removal(service, "labels", Set.of("implementation", "ipam-address"))
                    : null,
            "annotations", removal(service, "annotations", Leftovers.ANNOTATIONS),
            "$deleteFromPrimitiveList/finalizers", finalized ? List.of(Leftovers.FINALIZER) : null);
    if (!metadata.isEmpty()) {
      commands.add(patch(service, "-p", Trees.json(JsonTree.of("metadata", metadata))));
    }
    List<JsonTree> conditions =
        service.items("status", "conditions").stream()
            .map(it -> it.text("type"))
            .filter(Leftovers.CONDITIONS::contains)
            .map(type -> JsonTree.of("type", type, "$patch", "delete"))
            .toList();
    if (!conditions.isEmpty()) {
      commands.add(
          patch(
              service,
              "--subresource=status",
              "-p",
              Trees.json(JsonTree.of("status", JsonTree.of("conditions", conditions)))));
    }
  }

  private static Map<String, JsonTree> removal(JsonTree service, String field, Set<String> names) {
    Map<String, JsonTree> present = service.fields("metadata", field);
    present.keySet().retainAll(names);
    present.replaceAll((_, _) -> JsonTree.NONE);
    return present;
  }

  private static List<String> patch(JsonTree service, String... rest) {
    return Stream.concat(
            Stream.of("--namespace=" + service.namespace(), "patch", "service/" + service.name()),
            Stream.of(rest))
        .toList();
  }
}
