package dev.starling.ipam.model;

/** The namespace and name of a Service. */
public record ServiceKey(String namespace, String name) implements Comparable<ServiceKey> {
  @Override
  public int compareTo(ServiceKey other) {
    int byNamespace = namespace.compareTo(other.namespace);
    return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }

  /** Returns the command that takes the IPs from this Service. */
  public String clearCommand() {
    return "kubectl -n %s patch service %s --subresource=status --type=merge"
            .formatted(namespace, name)
        + " -p '{\"status\":{\"loadBalancer\":null}}'";
  }

  /** Says how to release the IP that this Service keeps. */
  public String releaseAdvice() {
    return "To release the IP, run: " + clearCommand();
  }
}
