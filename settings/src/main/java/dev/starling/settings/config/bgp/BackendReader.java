package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.assign.AssignReader;
import org.jspecify.annotations.Nullable;

/** Reads {@code bgp.backend}, and refuses the settings that frr-k8s cannot express. */
final class BackendReader {
  private static final String REMEDY = "remove it, or use backend: frr";

  private BackendReader() {}

  /**
   * Returns the settings for frr-k8s, or null if the speaker runs its own FRR.
   *
   * @param metallbNamespace null on a host
   * @param ownContainer whether the Pod has Starling's container for FRR
   */
  static @Nullable FrrSettings read(
      Section bgp, BgpSettings shared, @Nullable String metallbNamespace, boolean ownContainer) {
    Value backend = bgp.get(BgpTable.BACKEND);
    String word = backend.choice("frr", "frr-k8s");
    Section fields = bgp.confidential("frrK8s", "{namespace: frr-k8s-system}");
    if (!"frr-k8s".equals(word)) {
      if (fields != null && (word != null || !backend.isPresent())) {
        fields.refuseWithout("backend: frr-k8s", BgpTable.FRR_K8S_NAMESPACE);
      }
      return null;
    }
    if (metallbNamespace == null) {
      backend.refuse("needs the section kubernetes", "remove it on a host");
    } else if (ownContainer) {
      backend.refuse(
          "contradicts " + FrrSettings.SOCKETS_VARIABLE + ", which is for Starling's own FRR",
          "use the kustomize component frr-k8s in place of bgp");
    }
    refuse(bgp, "listenPort", shared.listenPort() != 0, "frr-k8s chooses the port");
    refuse(bgp, "fastWithdrawal", shared.fastWithdrawal(), "an FRRConfiguration has no MED");
    refuse(bgp, "guardTimeout", bgp.has(BgpTable.GUARD_TIMEOUT), "it has no guard");
    refuse(
        bgp,
        "staticBfd",
        bgp.has(BgpTable.STATIC_BFD) && !bgp.get(BgpTable.STATIC_BFD).isEmpty(),
        "an FRRConfiguration has no BFD without BGP");
    refuse(bgp, "frr", bgp.raw("frr") != null, "frr-k8s runs the daemons");
    String namespace = fields == null ? null : namespace(fields.get(BgpTable.FRR_K8S_NAMESPACE));
    return new FrrSettings(
        FrrSettings.DEFAULT.programs(),
        /* sockets= */ null,
        /* external= */ true,
        /* guardTimeout= */ null,
        namespace == null ? metallbNamespace : namespace);
  }

  private static void refuse(Section bgp, String key, boolean given, String why) {
    if (given) {
      bgp.fault(key, "does not work with the backend frr-k8s, because " + why, REMEDY);
    }
  }

  private static @Nullable String namespace(Value value) {
    String name = value.text("a namespace");
    if (name != null && !AssignReader.isNamespace(name)) {
      value.refuse("is not a namespace name", "use lower-case letters, digits and '-'");
    }
    return name;
  }
}
