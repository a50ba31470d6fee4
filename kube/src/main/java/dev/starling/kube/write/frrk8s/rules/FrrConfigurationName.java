package dev.starling.kube.write.frrk8s.rules;

/**
 * Names the {@code FRRConfiguration} of one node, in the namespace of frr-k8s. The name depends
 * only on the node, so a restarted speaker finds its predecessor's object and takes over its
 * routes. A second object would keep announcing them after this speaker had withdrawn them.
 */
public record FrrConfigurationName(String namespace, String node) {
  public static final String API_VERSION = "frrk8s.metallb.io/v1beta1";

  public String name() {
    return "starling-" + node;
  }

  @Override
  public String toString() {
    return namespace + "/" + name();
  }
}
