package dev.starling.kube.write.frrk8s.rules;

/** The FRRConfiguration of one node, in the namespace of frr-k8s. */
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
