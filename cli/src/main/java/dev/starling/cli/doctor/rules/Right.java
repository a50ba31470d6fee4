package dev.starling.cli.doctor.rules;

import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.marks.DeadNodeMode;
import dev.starling.settings.config.marks.MarkSettings;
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

  /** Returns what a speaker with these settings asks of the API server. */
  public static List<Right> neededBy(
      SpeakerSettings config, KubernetesSection kube, String daemonSet) {
    String home = kube.namespace();
    String metallb = kube.metallbNamespace();
    List<Right> rights = new ArrayList<>();
    rights.add(new Right(READ, "", "services", "", "", "the service IPs", true));
    rights.add(new Right(READ, "", "nodes", "", "", "the candidates", true));
    rights.add(new Right(READ, "discovery.k8s.io", "endpointslices", "", "", "endpoints", true));
    rights.add(new Right(READ, "", "pods", home, "", "the peers", true));
    for (String kind : List.of("ipaddresspools", "l2advertisements")) {
      rights.add(new Right(READ, METALLB, kind, metallb, "", "MetalLB's objects", true));
    }
    if (kube.events()) {
      rights.add(new Right(List.of("create"), "", "events", "", "", "kubernetes.events", false));
    }
    if (config.restartGrace().isPositive()) {
      rights.add(new Right(READ, "apps", "daemonsets", home, daemonSet, "restartGrace", false));
    }
    if (kube.status()) {
      rights.addAll(statuses("servicel2statuses", home));
    }
    if (!kube.secret().isEmpty()) {
      List<String> watch = List.of("get", "watch");
      rights.add(new Right(watch, "", "secrets", home, kube.secret(), "kubernetes.secret", false));
      if (kube.autoRotate() != null || config.generatesKey()) {
        String purpose = kube.autoRotate() == null ? "generateKey" : "autoRotate";
        rights.add(
            new Right(PATCH, "", "secrets", home, kube.secret(), "kubernetes." + purpose, false));
      }
    }
    rights.add(
        new Right(
            List.of("get", "create", "patch"),
            "coordination.k8s.io",
            "leases",
            home,
            "starling-accepted",
            "keeping IPs through a restart",
            false));
    if (config.bgp().enabled()) {
      for (String kind : List.of("bgppeers", "bgpadvertisements", "bfdprofiles", "communities")) {
        rights.add(new Right(READ, METALLB, kind, metallb, "", "BGP", true));
      }
      rights.addAll(kube.status() ? statuses("servicebgpstatuses", home) : List.of());
    }
    String frrK8s = config.frr().frrK8sNamespace();
    rights.addAll(frrK8s == null ? List.of() : frrK8s(frrK8s));
    rights.addAll(config.assigns() ? assignment(home, metallb) : List.of());
    if (MarkSettings.of(kube).mode() == DeadNodeMode.MARK && MarkSettings.of(kube).allServices()) {
      rights.add(toMarkPods(""));
    }
    return rights;
  }

  /** Returns the right that marking needs in a namespace, or with an empty one in all. */
  public static Right toMarkPods(String namespace) {
    return new Right(PATCH, "", "pods/status", namespace, "", "kubernetes.deadNodes", false);
  }

  private static List<Right> statuses(String kind, String home) {
    List<String> verbs = List.of("list", "watch", "create", "patch", "delete");
    return List.of(
        new Right(verbs, METALLB, kind, home, "", "kubernetes.status", false),
        new Right(PATCH, METALLB, kind + "/status", home, "", "kubernetes.status", false));
  }

  private static List<Right> frrK8s(String namespace) {
    String group = "frrk8s.metallb.io";
    String why = "bgp.backend";
    List<String> verbs = List.of("list", "watch", "create", "patch", "delete");
    return List.of(
        new Right(verbs, group, "frrconfigurations", namespace, "", why, true),
        new Right(READ, group, "bgpsessionstates", namespace, "", why, true),
        new Right(READ, group, "frrnodestates", "", "", why, true));
  }

  private static List<Right> assignment(String home, String metallb) {
    String why = "kubernetes.assign";
    List<String> leases = List.of("get", "list", "create", "patch", "delete");
    return List.of(
        new Right(List.of("get"), "", "services", "", "", why, true),
        new Right(PATCH, "", "services/status", "", "", why, true),
        new Right(List.of("get", "list", "watch"), "", "namespaces", "", "", why, true),
        new Right(leases, "coordination.k8s.io", "leases", home, "", why, true),
        new Right(PATCH, METALLB, "ipaddresspools/status", metallb, "", why, false));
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
