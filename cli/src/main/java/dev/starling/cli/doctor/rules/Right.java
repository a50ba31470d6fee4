package dev.starling.cli.doctor.rules;

import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * Verbs on one resource of the API server, which the settings need.
 *
 * @param resource with its subresource, as in {@code services/status}
 * @param namespace empty for all namespaces
 * @param name empty for all objects
 * @param purpose the setting that needs it, or what the speaker does with it
 * @param essential whether IPs go unannounced or unassigned without it
 */
public record Right(
    List<String> verbs,
    String group,
    String resource,
    String namespace,
    String name,
    String purpose,
    boolean essential) {
  private static final String METALLB = "metallb.io";
  private static final List<String> READ = List.of("list", "watch");
  private static final List<String> PATCH = List.of("patch");

  /** Returns what a speaker with these settings asks of the API server, apart from its features. */
  public static List<Right> neededBy(
      SpeakerSettings config, KubernetesSection kube, String daemonSet) {
    String home = kube.namespace();
    String metallb = kube.metallbNamespace();
    List<Right> rights = new ArrayList<>();
    rights.add(essential(READ, "", "services", "", "", "the service IPs"));
    rights.add(essential(READ, "", "nodes", "", "", "the candidates"));
    rights.add(essential(READ, "discovery.k8s.io", "endpointslices", "", "", "endpoints"));
    rights.add(essential(READ, "", "pods", home, "", "the peers"));
    for (String kind : List.of("ipaddresspools", "l2advertisements")) {
      rights.add(essential(READ, METALLB, kind, metallb, "", "MetalLB's objects"));
    }
    if (kube.events()) {
      rights.add(optional(List.of("create"), "", "events", "", "", "kubernetes.events"));
    }
    if (config.restartGrace().isPositive()) {
      rights.add(optional(READ, "apps", "daemonsets", home, daemonSet, "restartGrace"));
    }
    if (kube.status()) {
      rights.addAll(statuses("servicel2statuses", home));
    }
    if (!kube.secret().isEmpty()) {
      List<String> watch = List.of("get", "watch");
      rights.add(optional(watch, "", "secrets", home, kube.secret(), "kubernetes.secret"));
      if (kube.autoRotate() != null || config.generatesKey()) {
        String purpose = kube.autoRotate() == null ? "generateKey" : "autoRotate";
        rights.add(optional(PATCH, "", "secrets", home, kube.secret(), "kubernetes." + purpose));
      }
    }
    rights.add(
        optional(
            List.of("get", "create", "patch"),
            "coordination.k8s.io",
            "leases",
            home,
            "starling-accepted",
            "keeping IPs through a restart"));
    if (config.bgp().enabled()) {
      for (String kind : List.of("bgppeers", "bgpadvertisements", "bfdprofiles", "communities")) {
        rights.add(essential(READ, METALLB, kind, metallb, "", "BGP"));
      }
      rights.addAll(kube.status() ? statuses("servicebgpstatuses", home) : List.of());
    }
    String frrK8s = config.frr().frrK8sNamespace();
    rights.addAll(frrK8s == null ? List.of() : frrK8s(frrK8s));
    rights.addAll(config.assigns() ? assignment(home, metallb) : List.of());
    return rights;
  }

  private static Right essential(
      List<String> verbs,
      String group,
      String resource,
      String namespace,
      String name,
      String purpose) {
    return new Right(verbs, group, resource, namespace, name, purpose, /* essential= */ true);
  }

  /** Returns a right without which the IPs are still assigned and announced. */
  public static Right optional(
      List<String> verbs,
      String group,
      String resource,
      String namespace,
      String name,
      String purpose) {
    return new Right(verbs, group, resource, namespace, name, purpose, /* essential= */ false);
  }

  private static List<Right> statuses(String kind, String home) {
    List<String> verbs = List.of("list", "watch", "create", "patch", "delete");
    return List.of(
        optional(verbs, METALLB, kind, home, "", "kubernetes.status"),
        optional(PATCH, METALLB, kind + "/status", home, "", "kubernetes.status"));
  }

  private static List<Right> frrK8s(String namespace) {
    String group = "frrk8s.metallb.io";
    String why = "bgp.backend";
    List<String> verbs = List.of("list", "watch", "create", "patch", "delete");
    return List.of(
        essential(verbs, group, "frrconfigurations", namespace, "", why),
        essential(READ, group, "bgpsessionstates", namespace, "", why),
        essential(READ, group, "frrnodestates", "", "", why));
  }

  private static List<Right> assignment(String home, String metallb) {
    String why = "kubernetes.assign";
    List<String> leases = List.of("get", "list", "create", "patch", "delete");
    return List.of(
        essential(List.of("get"), "", "services", "", "", why),
        essential(PATCH, "", "services/status", "", "", why),
        essential(List.of("get", "list", "watch"), "", "namespaces", "", "", why),
        essential(leases, "coordination.k8s.io", "leases", home, "", why),
        optional(PATCH, METALLB, "ipaddresspools/status", metallb, "", why));
  }

  /** Returns the resource without its subresource. */
  public String kind() {
    int slash = resource.indexOf('/');
    return slash < 0 ? resource : resource.substring(0, slash);
  }

  /** Returns the subresource; empty if there is none. */
  public String subresource() {
    return resource.substring(Math.min(resource.length(), kind().length() + 1));
  }

  /** Returns the resource as kubectl spells it. */
  String spelled() {
    return kind() + (group.isEmpty() ? "" : "." + group) + resource.substring(kind().length());
  }
}
