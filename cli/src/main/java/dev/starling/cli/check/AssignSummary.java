package dev.starling.cli.check;

import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.assign.PoolOptions;
import dev.starling.settings.config.assign.PoolOptions.ServiceAllocation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What {@code starling check} prints about assigning IPs and about the key. */
final class AssignSummary {
  private AssignSummary() {}

  static List<String> lines(SpeakerSettings config) {
    KubernetesSection kubernetes = config.kubernetes();
    List<String> lines = new ArrayList<>();
    if (kubernetes != null && kubernetes.assign()) {
      lines.add(
          "assign: to Services %s, from the IPAddressPools in namespace %s%s"
              .formatted(
                  kubernetes.loadBalancerClasses().stream()
                      .map(name -> name.isEmpty() ? "without a class" : "of class " + name)
                      .collect(Collectors.joining(" or ")),
                  kubernetes.metallbNamespace(),
                  kubernetes.pools().isEmpty()
                      ? "; this file has no pool"
                      : ", or if there are none from:"));
      kubernetes.pools().forEach(pool -> lines.add(line(pool)));
    }
    if (kubernetes != null && kubernetes.generateKey()) {
      lines.add("key: generated if the Secret " + kubernetes.secret() + " has none");
    }
    return lines;
  }

  private static String line(KubernetesSection.Pool pool) {
    PoolOptions options = pool.options();
    List<String> parts = new ArrayList<>(List.of(String.join(", ", pool.addresses())));
    if (!options.autoAssign()) {
      parts.add("only on request");
    }
    if (options.avoidBuggyIps()) {
      parts.add("without .0 and .255");
    }
    ServiceAllocation allocation = options.serviceAllocation();
    if (allocation != null) {
      parts.add("priority " + allocation.priority());
      List<String> namespaces = new ArrayList<>(new TreeSet<>(allocation.namespaces()));
      if (!allocation.namespaceSelectors().isEmpty()) {
        namespaces.add("those that a selector matches");
      }
      if (!namespaces.isEmpty()) {
        parts.add("namespaces: " + String.join(", ", namespaces));
      }
      if (!allocation.serviceSelectors().isEmpty()) {
        parts.add("only Services that a selector matches");
      }
    }
    return "  pool " + pool.name() + ": " + String.join("; ", parts);
  }
}
